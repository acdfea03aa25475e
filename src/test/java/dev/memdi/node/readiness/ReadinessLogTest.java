package dev.memdi.node.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadinessLogTest {
  private static final String SERVING = "serving";

  private final List<String> lines = new ArrayList<>();
  private int second;
  private final ReadinessLog log =
      new ReadinessLog((level, text) -> lines.add(second + " " + level + " " + text));

  /** Reports a state once a second. */
  private void until(int end, String state) {
    for (; second < end; second++) {
      Duration uptime = Duration.ofSeconds(second);
      log.seen(
          new Status.Node(
              new NodeId("a", 1), "1", uptime, state.equals(SERVING), state, List.of()));
    }
  }

  @Test
  void slowStartIsLoggedAsProgress() {
    until(12, "waiting for 2 more nodes");
    until(15, "shard 0 has no leader");
    until(119, "catching up with shard 0");
    until(200, SERVING);

    assertThat(lines)
        .containsExactly(
            "10 INFO not ready yet: waiting for 2 more nodes",
            "20 INFO not ready yet: catching up with shard 0");
  }

  @Test
  void longLoadLogsALineEveryFiveSeconds() {
    while (second < 22) {
      until(second + 1, "loading: " + second + " %");
    }

    assertThat(lines)
        .containsExactly(
            "10 INFO not ready yet: loading: 10 %",
            "15 INFO not ready yet: loading: 15 %", "20 INFO not ready yet: loading: 20 %");
  }

  @Test
  void startThatDoesNotEndIsWarnedOfOnce() {
    until(1000, "waiting for 2 more nodes");

    assertThat(lines)
        .containsExactly(
            "10 INFO not ready yet: waiting for 2 more nodes",
            "120 WARN not ready yet: waiting for 2 more nodes");
  }

  @Test
  void outageIsLoggedWhenItLastsAndWhenItEnds() {
    until(200, SERVING);
    until(209, "shard 1 has no leader");
    until(300, SERVING);
    until(350, "shard 0 has no leader");
    until(400, SERVING);

    assertThat(lines)
        .containsExactly(
            "310 WARN can't serve: shard 0 has no leader", "350 INFO this node can serve again");
  }
}
