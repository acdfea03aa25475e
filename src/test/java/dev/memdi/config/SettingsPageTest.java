package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * docs/settings.md lists the settings for users. With {@code -Ddocs.rewrite=true} they are written
 * there instead.
 */
class SettingsPageTest {
  private static final Path PAGE = Path.of("docs", "settings.md");
  private static final Path REFERENCE = Path.of("src/main/resources/reference.conf");
  private static final String GENERATED =
      "<!-- generated: from here on from reference.conf and the table of settings -->\n";

  @Test
  void pageListsAllSettingsForUsers() throws IOException {
    String page = Files.readString(PAGE);
    List<String> forUsers = SettingsPage.withoutDeveloperSettings(withIncludes());
    String listed =
        page.substring(0, page.indexOf(GENERATED)) + GENERATED + SettingsPage.of(forUsers);
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, listed);
    } else {
      assertThat(page).isEqualTo(listed);
    }
    assertThat(listed).contains(keys(forUsers).map(key -> "**`" + key + " = ").toList());
  }

  @Test
  void manualNamesNoSettingForDevelopers() throws IOException {
    List<String> forUsers = keys(SettingsPage.withoutDeveloperSettings(withIncludes())).toList();
    List<String> hidden = keys(withIncludes()).filter(key -> !forUsers.contains(key)).toList();
    try (var pages = Files.newDirectoryStream(PAGE.getParent(), "*.md")) {
      for (Path page : pages) {
        assertThat(hidden).as("%s", page).isNotEmpty().noneMatch(Files.readString(page)::contains);
      }
    }
  }

  private static Stream<String> keys(List<String> lines) {
    Config config = ConfigFactory.parseString(String.join("\n", lines)).resolve();
    return config.withoutPath("pekko").entrySet().stream().map(Map.Entry::getKey);
  }

  private static List<String> withIncludes() throws IOException {
    String adapters = Files.readString(REFERENCE.resolveSibling("memdi-adapters.conf"));
    return Files.readString(REFERENCE)
        .replace("include \"memdi-adapters.conf\"", adapters)
        .lines()
        .toList();
  }
}
