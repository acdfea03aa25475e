package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostLoadTest {
  @Test
  void stolenTimeIsNotSpareButThatOfLowPriorityIs(@TempDir Path directory) throws Exception {
    Path stat = directory.resolve("stat");
    HostLoad load = new HostLoad(stat);
    assertThat(load.sample()).isNegative();
    Files.writeString(stat, "cpu  100 0 100 900 0 0 0 0 0 0\n");
    var _ = load.sample();

    Files.writeString(stat, "cpu  140 10 110 910 5 0 0 25 7 0\n");

    assertThat(load.sample()).isEqualTo(0.75);
  }
}
