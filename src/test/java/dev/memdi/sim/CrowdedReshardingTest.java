package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.sim.engine.LinkProfile;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Patient clients write more in a round trip than the one load that a copier has in flight. */
@Tag("long")
class CrowdedReshardingTest {
  private static final String SETTINGS =
      """
      pekko.remote.artery.advanced.maximum-frame-size = 4MiB
      memdi.raft {
        snapshot { log-entries = 5000, log-bytes = 64MiB }, batch-bytes = 128KiB, window-bytes = 4MiB
      }
      """;

  private static final int WRITERS = 27;
  private static final int VALUE_BYTES = 90_000;

  private final int[] acknowledged = new int[WRITERS];
  private final List<Outcome> failures = new ArrayList<>();
  private int writing = WRITERS;
  private boolean leaving;
  private long longestWait;

  @Test
  void writersThatOutrunTheCopyAreSlowedAndLoseNothing() {
    try (var run =
        new ReshardingRun(1, Scenario.threeNodes().withoutClients().ofOneShard(), SETTINGS)) {
      Duration delay = Duration.ofMillis(100);
      run.world.network().profile(LinkProfile.PERFECT.withDelay(delay, delay));
      List<Cluster.Life> nodes = List.copyOf(run.cluster.lives());
      IntStream.range(0, WRITERS).forEach(i -> write(run, nodes.get(i % nodes.size()), i));
      run.await("each key exists", () -> IntStream.of(acknowledged).allMatch(count -> count > 0));

      run.reshard(2);
      assertThat(
              run.world.runUntil(
                  () -> run.reshardings.live().shards() == 2, Duration.ofSeconds(40)))
          .as("the resharding ends: %s", run.reshardings.status(run.anyNode()))
          .isTrue();
      leaving = true;
      run.await("the writers leave", () -> writing == 0);

      assertThat(failures).isEmpty();
      assertThat(Duration.ofNanos(longestWait)).as("slowed").isGreaterThan(Duration.ofSeconds(2));
      for (int i = 0; i < WRITERS; i++) {
        var found = (Result.Found) run.call(new Operation.Get(keyOf(i)));
        assertThat(ByteBuffer.wrap(found.value().array()).getInt()).isEqualTo(acknowledged[i]);
      }
    }
  }

  @Test
  void copyBeginsWhenNodesTakeOverASecondToAnswer() {
    String patient = SETTINGS + "memdi.raft.suspect-after { min = 10s, max = 11s }";
    try (var run =
        new ReshardingRun(1, Scenario.threeNodes().withoutClients().ofOneShard(), patient)) {
      Duration delay = Duration.ofMillis(600);
      run.world.network().profile(LinkProfile.PERFECT.withDelay(delay, delay));

      run.reshard(2);
      run.runTo(ReshardingRun.Phase.READY);
    }
  }

  private void write(ReshardingRun run, Cluster.Life node, int writer) {
    byte[] value = new byte[VALUE_BYTES];
    Arrays.fill(value, (byte) 1); // a table does not store the zeros of a large string
    ByteBuffer.wrap(value).putInt(acknowledged[writer] + 1);
    var set = new Operation.Set(keyOf(writer), Bytes.wrap(value), Expiry.KEEP, Condition.ALWAYS);
    long begun = run.world.nanos();
    node.routers()
        .byDefault()
        .submit(
            TransactionClients.request(set).within(Duration.ofSeconds(5)).patiently(),
            outcome -> {
              longestWait = Math.max(longestWait, run.world.nanos() - begun);
              if (outcome instanceof Outcome.Done) {
                acknowledged[writer]++;
              } else {
                failures.add(outcome);
              }
              if (leaving) {
                writing--;
              } else {
                run.world.schedule(Duration.ofMillis(500), () -> write(run, node, writer));
              }
            });
  }

  private static Key keyOf(int writer) {
    return Key.utf8("{crowd}" + writer);
  }
}
