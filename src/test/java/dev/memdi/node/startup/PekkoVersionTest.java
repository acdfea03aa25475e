package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PekkoVersionTest {
  @Test
  void testedVersionFollowsThePom() throws IOException {
    assertThat(Files.readAllLines(Path.of("pom.xml")))
        .filteredOn(line -> line.contains("<pekko.version>"))
        .map(String::strip)
        .as("review the classes that PekkoInternals lists, then update PekkoVersion.TESTED")
        .containsExactly("<pekko.version>" + PekkoVersion.TESTED + "</pekko.version>");
  }

  @Test
  void versionOnTheClassPathCausesNoWarning() {
    assertThat(PekkoVersion.warning()).isEmpty();
  }

  @Test
  void onlyVersionsThatCannotWorkAreRefused() {
    assertThatThrownBy(() -> PekkoVersion.require("1.1.5")).hasMessageContaining("memdi-pekko");
    PekkoVersion.require("1.2.1");
    PekkoVersion.require("1.10.0");
  }

  @Test
  void warningNamesBothVersions() {
    assertThat(PekkoVersion.warning("1.1.5").orElseThrow())
        .contains("Pekko 1.1.5 is untested", "Use Pekko " + PekkoVersion.TESTED);
  }
}
