package dev.memdi.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.documents.ShellPage;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

/**
 * What pages for programmers show of a file stands in that file. With {@code -Ddocs.rewrite=true}
 * what is shown is replaced by the file, from its imports on.
 */
class EmbeddingPageTest {
  private static final Path PAGE = Path.of("docs", "embedding.md");
  private static final Pattern SHOWN =
      Pattern.compile("<!-- (\\S+/\\S+) -->\n```(\\w+)\n(.*?)```\n", Pattern.DOTALL);

  /** The tags of memdi's own build mean nothing to a reader. */
  private static final String TAGS = "(?m)^(import org.junit.jupiter.api.Tag;|@Tag\\(.*)\n";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "embedding.md",
        "internals/custom-engines.md",
        "frameworks.md",
        "java-client.md",
        "java-api.md",
        "testing.md"
      })
  void thePageShowsTheExampleAsItIsTested(String name) throws IOException {
    Path file = Path.of("docs", name);
    String page = Files.readString(file);
    List<MatchResult> shown = SHOWN.matcher(page).results().toList();
    assertThat(shown).isNotEmpty();
    String now =
        SHOWN
            .matcher(page)
            .replaceAll(match ->
                java.util.regex.Matcher.quoteReplacement(
                    "<!-- %s -->\n```%s\n%s```\n"
                        .formatted(match.group(1), match.group(2), body(match.group(1)))));
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(file, now);
    }
    assertThat(page).isEqualTo(now);
  }

  @Test
  void readmeShowsTheTestKitAsItIsTested() throws IOException {
    String shown = ShellPage.example(Path.of("README.md"), "java");

    assertThat(body("src/test/java/dev/memdi/example/PartitionedCounterTest.java"))
        .containsIgnoringWhitespaces("class PartitionedCounterTest {" + shown + "}");
  }

  /** What somebody starts with who copies it works with this build. */
  @Test
  void thePomHasTheVersionsOfMemdis() throws Exception {
    String own = Files.readString(Path.of("pom.xml"));
    String shown = block("xml");
    Document pom =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(new InputSource(new StringReader(shown)));

    assertThat(pom.getDocumentElement().getTagName()).isEqualTo("project");
    assertThat(first(shown, "<maven.compiler.release>")).isEqualTo(first(own, "<java.release>"));
    assertThat(version(shown, "memdi")).isEqualTo(version(own, "memdi"));
    assertThat(version(shown, "junit-jupiter")).isEqualTo(first(own, "<junit.version>"));
    assertThat(version(shown, "assertj-core")).isEqualTo(first(own, "<assertj.version>"));
    assertThat(version(shown, "jedis")).isEqualTo(first(own, "<jedis.version>"));
    assertThat(version(shown, "maven-compiler-plugin"))
        .isEqualTo(first(own, "<maven-compiler-plugin.version>"));
    assertThat(version(shown, "maven-surefire-plugin")).isEqualTo(first(own, "<surefire.version>"));
  }

  @Test
  void theShopHasTheVersionsOfMemdis() throws IOException {
    String own = Files.readString(Path.of("pom.xml"));
    String shop = Files.readString(Path.of("examples", "shop", "pom.xml"));
    String pekko = first(own, "<pekko.version>");

    assertThat(first(shop, "<memdi.version>")).isEqualTo(version(own, "memdi"));
    assertThat(first(shop, "<pekko.version>")).isEqualTo(pekko);
    assertThat(Files.readString(PAGE)).contains("Pekko version, " + pekko);
  }

  @Test
  void theClientsPageHasItsVersion() throws IOException {
    String own = Files.readString(Path.of("client", "pom.xml"));
    String page = Files.readString(Path.of("docs", "java-client.md"));
    assertThat(version(page, "memdi-client")).isEqualTo(version(own, "memdi-client"));
  }

  @Test
  void theSmallArtifactHasTheVersionAndTheSettingsOfMemdi() throws IOException {
    String own = Files.readString(Path.of("pekko", "pom.xml"));
    String page = Files.readString(Path.of("docs", "persistence.md"));

    assertThat(version(page, "memdi-pekko"))
        .isEqualTo(version(own, "memdi-pekko"))
        .isEqualTo(version(Files.readString(Path.of("pom.xml")), "memdi"));
    assertThat(Path.of("src/main/resources/reference.conf"))
        .content()
        .contains(Files.readString(Path.of("pekko/src/main/resources/reference.conf")));
  }

  @Test
  void theEnginesPageHasTheVersionOfRocksDb() throws IOException {
    assertThat(version(Files.readString(Path.of("docs", "engines.md")), "rocksdbjni"))
        .isEqualTo(first(Files.readString(Path.of("pom.xml")), "<rocksdb.version>"));
  }

  @Test
  void theConfigurationIsValid() throws IOException {
    Settings settings = Settings.from(ConfigFactory.parseString(block("hocon")).resolve());

    assertThat(settings.cluster().seeds()).hasSize(settings.cluster().expect());
  }

  /** The first of that language. */
  private static String block(String language) throws IOException {
    return ShellPage.example(PAGE, language);
  }

  private static String version(String pom, String artifact) {
    return first(pom.substring(pom.indexOf("<artifactId>" + artifact + "<")), "<version>");
  }

  private static String first(String xml, String tag) {
    int begin = xml.indexOf(tag) + tag.length();
    return xml.substring(begin, xml.indexOf('<', begin));
  }

  /** A file without the package of a class. */
  private static String body(String file) {
    try {
      String text = Files.readString(Path.of(file)).replaceAll(TAGS, "");
      return text.substring(text.indexOf("\nimport ") + 1); // all, if there is none
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
