package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/** The packages that {@code mvn package -Prelease} makes for others to install. */
final class Packages {
  private static final Path TARGET = Path.of("target");

  private Packages() {}

  static Path archive() {
    return find("memdi-%s.tar.gz");
  }

  static Path debian() {
    return find("memdi_%s_all.deb");
  }

  /** Packages of other versions may be left from earlier builds. */
  private static Path find(String name) {
    Path file = TARGET.resolve(name.formatted(System.getProperty("test.version")));
    assertThat(file).as("a package that mvn package -Prelease makes").isRegularFile();
    return file.toAbsolutePath();
  }
}
