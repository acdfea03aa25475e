package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The packages that {@code mvn package -Prelease} makes for others to install. */
final class Packages {
  private static final Path TARGET = Path.of("target");

  private static final Pattern LICENSED_JAR =
      Pattern.compile("(?m)^\\S+\\.jar(?=\n  Licence: \\w.*\n  Project: http.*\n  Texts: +\\d)");

  private Packages() {}

  static Path archive() {
    return find("memdi-%s.tar.gz");
  }

  static Path debian() {
    return find("memdi_%s_all.deb");
  }

  /** Asserts that the file has a complete entry for each jar in {@code lib}, and for no other. */
  static void assertLicensesEachJar(Path thirdParty, Path lib) throws IOException {
    List<String> jars;
    try (Stream<Path> files = Files.list(lib)) {
      jars =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".jar"))
              .toList();
    }
    assertThat(LICENSED_JAR.matcher(Files.readString(thirdParty)).results().map(MatchResult::group))
        .as("the jars in %s", thirdParty)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(jars);
  }

  /** Packages of other versions may be left from earlier builds. */
  private static Path find(String name) {
    Path file = TARGET.resolve(name.formatted(System.getProperty("test.version")));
    assertThat(file).as("a package that mvn package -Prelease makes").isRegularFile();
    return file.toAbsolutePath();
  }
}
