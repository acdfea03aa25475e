package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node warms up before it starts. */
@Tag("long")
class WarmUpIT {
  @TempDir private Path folder;

  @Test
  void trainingRunLeavesNoKeysNoFilesAndNoLogLines() throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("temporary"));
    try (WarmingNode node = new WarmingNode(folder, temporary)) {
      node.awaitReadiness();

      assertThat(node.log()).contains("warming up for 1000 ms", "warmed up after");
      assertThat(node.log()).doesNotContain("training-");
      assertThat(node.get("/kv")).doesNotContain("cache:", "page-");
      assertThat(temporary).isDirectoryNotContaining("glob:**memdi-training*");
    }
  }

  @Test
  void nodeStartsAlsoIfTheTrainingRunFails() throws Exception {
    try (WarmingNode node = new WarmingNode(folder, folder.resolve("missing"))) {
      node.awaitReadiness();

      assertThat(node.log()).contains("the warm-up failed");
    }
  }
}
