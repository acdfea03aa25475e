package dev.memdi.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ClassNamesTest {
  private static final List<Path> SOURCES =
      List.of(
          Path.of("src", "main", "java"),
          Path.of("src", "test", "java"),
          Path.of("multi-jvm-tests", "java"));

  /** A search for a name should find one class. */
  @Test
  void noTwoClassesHaveTheSameName() throws IOException {
    List<Path> all = new ArrayList<>();
    for (Path source : SOURCES) {
      try (Stream<Path> files = Files.walk(source)) {
        files
            .filter(file -> file.toString().endsWith(".java"))
            .filter(file -> !file.endsWith("package-info.java"))
            .forEach(all::add);
      }
    }
    Map<String, List<Path>> byName =
        all.stream().collect(Collectors.groupingBy(file -> file.getFileName().toString()));
    assertThat(byName).isNotEmpty();
    assertThat(byName.values()).allSatisfy(files -> assertThat(files).hasSize(1));
  }
}
