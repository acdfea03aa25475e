package dev.memdi.documents;

import static dev.memdi.documents.MarkdownPages.LINK;
import static dev.memdi.documents.MarkdownPages.files;
import static dev.memdi.documents.MarkdownPages.pages;
import static dev.memdi.documents.MarkdownPages.prose;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Pages and package pages name only classes, files and headings that exist. */
class DocumentationTest {
  private static final int COLUMNS = 100;

  /** Of the JDK, of libraries, and of the .proto files. */
  private static final Set<String> FOREIGN_CLASSES =
      Set.of(
          "AccessedExpiryPolicy",
          "AssertionError",
          "CacheManager",
          "CacheWriter",
          "CompletableFuture",
          "CompletionException",
          "CompletionStage",
          "DataAccessException",
          "FileChannel",
          "HashSet",
          "HttpResponse",
          "IdentityHashMap",
          "InitJoin",
          "KeyValue",
          "LoggingCacheErrorHandler",
          "MasterReplica",
          "RedisCache",
          "RocksDB",
          "RunCommand",
          "ThreadLocalRandom",
          "TouchedExpiryPolicy");

  private static final List<Path> SOURCES =
      List.of(Path.of("src/main/java"), Path.of("src/test/java"), Path.of("multi-jvm-tests/java"));

  private static final String CLASS_NAME = "[A-Z][a-z0-9]+(?:[A-Z][a-z0-9]*)+";

  private static final Pattern DECLARED =
      Pattern.compile("\\b(?:class|record|interface|enum) (\\w+)");

  private static final Pattern NAMED =
      Pattern.compile("`(?:[a-z][\\w.]*\\.)?(" + CLASS_NAME + ")(?:[.#(][^`]*)?`");

  private static Set<String> classes;

  @BeforeAll
  static void findClasses() throws IOException {
    classes = new TreeSet<>(FOREIGN_CLASSES);
    for (Path source : SOURCES) {
      for (Path file : files(source, ".java")) {
        all(DECLARED, Files.readString(file)).forEach(found -> classes.add(found.group(1)));
      }
    }
  }

  private static List<MatchResult> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }

  @Test
  void everyClassThatAPageNamesExists() throws IOException {
    Set<String> ghosts = new TreeSet<>();
    for (Path page : pages()) {
      for (MatchResult named : all(NAMED, String.join("\n", prose(page)))) {
        if (!classes.contains(named.group(1))) {
          ghosts.add(page + ": " + named.group(1));
        }
      }
    }
    assertThat(ghosts).isEmpty();
  }

  @Test
  void everyClassThatAPackagePageNamesExists() throws IOException {
    Pattern word = Pattern.compile("(?<![\\w.`\"-])" + CLASS_NAME + "\\b(?!-)");
    Set<String> ghosts = new TreeSet<>();
    for (Path page : files(Path.of("src/main/java"), "package-info.java")) {
      String text = Files.readString(page);
      for (MatchResult named : all(word, text.substring(0, text.indexOf("@NullMarked")))) {
        if (!classes.contains(named.group())) {
          ghosts.add(page + ": " + named.group());
        }
      }
    }
    assertThat(ghosts).isEmpty();
  }

  @Test
  void everyLinkLeadsToAPageAndItsHeading() throws IOException {
    Set<String> broken = new TreeSet<>();
    for (Path page : pages()) {
      for (MatchResult link : all(LINK, String.join("\n", prose(page)))) {
        Path target =
            link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1)).normalize();
        if (!Files.exists(target)
            || link.group(2) != null && !anchors(target).contains(link.group(2))) {
          broken.add(page + ": " + link.group());
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  /** The site has only the pages that links reach, and takes its navigation from the index. */
  @Test
  void indexNamesEveryPage() throws IOException {
    Path index = Path.of("docs", "README.md");
    List<Path> named = new ArrayList<>(List.of(index));
    for (MatchResult link : all(LINK, String.join("\n", prose(index)))) {
      named.add(index.resolveSibling(link.group(1)).normalize());
    }
    assertThat(files(Path.of("docs"), ".md"))
        .filteredOn(page -> !named.contains(page))
        .filteredOn(page -> page.getNameCount() == 2 || !named.contains(page.getParent()))
        .as("pages that %s names neither themselves nor by their folder", index)
        .isEmpty();
  }

  /** Of a page's headings, as GitHub makes them. */
  private static List<String> anchors(Path page) throws IOException {
    return prose(page).stream()
        .filter(line -> line.startsWith("#"))
        .map(line ->
            line.replaceFirst("^#+ ", "")
                .replaceAll("\\]\\([^)]*\\)", "")
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-'))
        .toList();
  }

  @Test
  void proseIsWrapped() throws IOException {
    List<String> tooLong = new ArrayList<>();
    for (Path page : pages()) {
      List<String> lines = prose(page);
      for (int i = 0; i < lines.size(); i++) {
        String line = lines.get(i);
        boolean canBeWrapped = !line.startsWith("|") && !line.contains("](");
        if (canBeWrapped && line.codePointCount(0, line.length()) > COLUMNS) {
          tooLong.add(page + ":" + (i + 1));
        }
      }
    }
    assertThat(tooLong).isEmpty();
  }
}
