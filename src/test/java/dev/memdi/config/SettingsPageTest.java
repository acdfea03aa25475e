package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * docs/settings.md lists the settings that there are. With {@code -Ddocs.rewrite=true} they are
 * written there instead.
 */
class SettingsPageTest {
  private static final Path PAGE = Path.of("docs", "settings.md");
  private static final Path REFERENCE = Path.of("src/main/resources/reference.conf");
  private static final String GENERATED =
      "<!-- generated: from here on from reference.conf and the table of settings -->\n";

  @Test
  void pageListsAllSettings() throws IOException {
    String page = Files.readString(PAGE);
    String listed =
        page.substring(0, page.indexOf(GENERATED)) + GENERATED + SettingsPage.of(withIncludes());
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, listed);
    } else {
      assertThat(page).isEqualTo(listed);
    }
    List<String> keys =
        ConfigFactory.parseFile(REFERENCE.toFile())
            .resolve()
            .withoutPath("pekko")
            .entrySet()
            .stream()
            .map(entry -> "**`" + entry.getKey() + " = ")
            .toList();
    assertThat(listed).contains(keys);
  }

  private static List<String> withIncludes() throws IOException {
    String adapters = Files.readString(REFERENCE.resolveSibling("memdi-adapters.conf"));
    return Files.readString(REFERENCE)
        .replace("include \"memdi-adapters.conf\"", adapters)
        .lines()
        .toList();
  }
}
