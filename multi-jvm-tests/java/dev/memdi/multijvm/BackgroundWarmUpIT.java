package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A node warms up while it serves. */
@Tag("long")
@Isolated("the warm-up begins only when the machine has spare CPU time")
class BackgroundWarmUpIT {
  @Test
  void nodeServesAndStopsDuringAWarmUpInTheBackground(@TempDir Path folder) throws Exception {
    Path temporary = Files.createDirectory(folder.resolve("temporary"));
    try (WarmingNode node = new WarmingNode(folder, temporary, "auto")) {
      node.awaitReadiness();
      Await.value("the warm-up", node::log, log -> log.contains("warming up while"));

      assertThat(node.get("/health/ready")).contains("\"ready\"");

      assertThat(node.stop()).isZero();
      assertThat(node.log()).doesNotContain("the warm-up failed", "memdi-scratch");
      assertThat(temporary).isDirectoryNotContaining("glob:**memdi-scratch*");
    }
  }
}
