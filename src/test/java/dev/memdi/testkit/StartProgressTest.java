package dev.memdi.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class StartProgressTest {
  private final StartProgress progress =
      new StartProgress(Duration.ofMinutes(1), Duration.ofSeconds(1));

  private int secondsUntilStuck(IntConsumer eachSecond) {
    int second = 0;
    for (; second < 1000; second++) {
      eachSecond.accept(second);
      if (progress.endRound()) {
        break;
      }
    }
    return second;
  }

  @Test
  void startGoesOnWhileNodesJoin() {
    int stuck =
        secondsUntilStuck(second -> progress.note("node-" + Math.min(second / 50, 2), "Up"));

    assertThat(stuck).isEqualTo(160);
  }

  @Test
  void electionsThatFailAreNoProgress() {
    assertThat(secondsUntilStuck(second -> progress.note(electing(second)))).isEqualTo(61);
  }

  private static Status.Node electing(int term) {
    Status.Role role = term % 2 == 0 ? Status.Role.CANDIDATE : Status.Role.FOLLOWER;
    var replica =
        new Status.Replica(
            0,
            role,
            Status.Recall.values()[0],
            term,
            Optional.empty(),
            Optional.empty(),
            0,
            0,
            0,
            0,
            List.of());
    return new Status.Node(
        new NodeId("a", 1),
        "1",
        Duration.ofSeconds(term),
        false,
        "no leader for " + term + " s",
        List.of(replica));
  }
}
