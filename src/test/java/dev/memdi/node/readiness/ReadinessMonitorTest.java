package dev.memdi.node.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessMonitorTest {
  private final ReadinessMonitor monitor = new ReadinessMonitor();

  private static Status.Node node(boolean ready, String why) {
    return new Status.Node(new NodeId("a", 1), "1", Duration.ZERO, ready, why, List.of());
  }

  private String seen(boolean ready, String why) {
    return monitor.seen(node(ready, why)).orElse("");
  }

  @Test
  void aNodeThatWaitsForLongSaysForWhat() {
    assertThat(seen(false, "waiting for shard 0 to add this node")).isEmpty();
    assertThat(seen(false, "waiting for shard 0 to add this node"))
        .isEqualTo("can't serve: waiting for shard 0 to add this node");
    assertThat(seen(false, "waiting for shard 0 to add this node")).isEmpty();
    assertThat(seen(false, "catching up with shard 0"))
        .isEqualTo("can't serve: catching up with shard 0");
    assertThat(seen(true, "serving")).isEqualTo("this node can serve again");
    assertThat(seen(true, "serving")).isEmpty();
  }

  @Test
  void aShortPauseIsNotWorthALine() {
    assertThat(seen(true, "serving")).isEmpty();
    assertThat(seen(false, "shard 0 has no leader")).isEmpty();
    assertThat(seen(true, "serving")).isEmpty();
    assertThat(seen(false, "shard 0 has no leader")).isEmpty();
  }
}
