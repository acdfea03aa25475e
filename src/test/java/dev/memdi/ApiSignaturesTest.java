package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import dev.memdi.testkit.EngineContract;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * The public API is what the manual shows: the types that it names, and all that their signatures
 * reach. A program that follows the manual may break if a line of the file changes or goes, or if a
 * type gets another case, constant or abstract method.
 */
class ApiSignaturesTest {
  private static final Path FILE = Path.of("src/test/compat/api.txt");
  private static final Path MAIN = Path.of("src/main/java");

  /** The public types of all other packages are internal, unless the API reaches them. */
  private static final List<String> PACKAGES =
      List.of("", "/api", "/engine", "/jcache", "/pekko", "/testkit");

  /** What a storage engine needs beside its interface, and what a node throws if it can't start. */
  private static final List<Class<?>> IMPLIED =
      List.of(
          EngineContract.class,
          EngineOptions.class,
          EngineException.class,
          CannotStartException.class);

  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
  private static final Pattern FULL_NAME =
      Pattern.compile("dev\\.memdi\\.([a-z]\\w*\\.)*[A-Z]\\w*");
  private static final Pattern EXAMPLE = Pattern.compile("src/test/java/[\\w/]+\\.java");

  private static final List<Class<?>> publicTypes = new ArrayList<>();
  private static final Set<Class<?>> named = new HashSet<>(IMPLIED);

  @BeforeAll
  static void readManual() throws IOException {
    for (String folder : PACKAGES) {
      for (Path file : files(MAIN.resolve("dev/memdi" + folder), "[A-Z]*.java")) {
        String name = MAIN.relativize(file).toString().replace(".java", "").replace('/', '.');
        publicTypes.add(ApiSignatures.load(name));
      }
    }
    publicTypes.removeIf(type -> !Modifier.isPublic(type.getModifiers()));
    read(Path.of("README.md"));
    for (Path page : files(Path.of("docs"), "*.md")) {
      read(page);
    }
    try (Stream<Path> shop = Files.walk(Path.of("examples/shop/src"))) {
      for (Path source : shop.filter(file -> file.toString().endsWith(".java")).toList()) {
        addFullNames(Files.readString(source));
      }
    }
  }

  private static List<Path> files(Path folder, String glob) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
      found.forEach(files::add);
    }
    return files;
  }

  private static void read(Path page) throws IOException {
    String text = Files.readString(page);
    addFullNames(text);
    for (String example : matches(EXAMPLE, text).toList()) {
      addFullNames(Files.readString(Path.of(example)));
    }
    Set<String> words =
        matches(CODE, text)
            .flatMap(code -> Stream.of(code.split("\\W+")))
            .collect(Collectors.toSet());
    publicTypes.stream().filter(type -> words.contains(type.getSimpleName())).forEach(named::add);
  }

  private static void addFullNames(String text) {
    matches(FULL_NAME, text).map(ApiSignatures::load).forEach(named::add);
  }

  private static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }

  private static ApiSignatures api() {
    return new ApiSignatures(named.stream().filter(publicTypes::contains).toList());
  }

  @Test
  void fileListsWhatTheManualShows() throws IOException {
    String signatures = api().text();
    if (Boolean.getBoolean("api.rewrite")) {
      Files.writeString(FILE, signatures);
    }
    assertThat(FILE)
        .as("if the API should change, run: mvn test -Dtest=ApiSignaturesTest -Dapi.rewrite=true")
        .hasContent(signatures);
  }

  @Test
  void manualNamesNoInternalType() {
    ApiSignatures api = api();
    assertThat(named.stream().filter(type -> !api.has(type)).map(Class::getName)).isEmpty();
  }

  @Test
  void typesBesideTheApiAreMarkedAsInternal() {
    ApiSignatures api = api();
    assertThat(publicTypes)
        .filteredOn(type -> !api.has(type) && !ApiSignatures.isInternal(type))
        .isEmpty();
  }
}
