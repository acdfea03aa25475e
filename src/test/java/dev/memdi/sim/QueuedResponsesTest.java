package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quorum reads of a large value, whose responses leave each replica slowly and in order. */
class QueuedResponsesTest {
  private static final Key KEY = Key.utf8("large");
  private static final int READS = 30;
  private static final Duration TRANSFER = Duration.ofMillis(100);

  private final Map<String, Integer> responses = new TreeMap<>();
  private final Map<String, Long> busyUntil = new TreeMap<>();

  /** Each replica loses its response with that number. */
  @ParameterizedTest
  @ValueSource(ints = {1, READS / 2, READS})
  void onlyALostResponseIsSentAgain(int lost) {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      World world = cluster.world();
      SimNode node = world.nodes().getFirst();
      world.run(Duration.ofSeconds(3));
      Operation set = Operation.Set.of(KEY, Bytes.wrap(new byte[100_000]));
      assertThat(cluster.ask(node, set, Ack.ALL)).isInstanceOf(Outcome.Done.class);
      cluster.sendBy((message, send) -> queue(world, message, send, lost));

      List<Outcome> outcomes = new ArrayList<>();
      var read =
          new Request(new Operation.Get(KEY), Ack.ONE, Consistency.ALL, Duration.ofSeconds(20));
      for (int i = 0; i < READS; i++) {
        cluster.submit(node, read, outcomes::add);
      }
      world.run(read.timeout());

      assertThat(outcomes).hasSize(READS).hasOnlyElementsOfType(Outcome.Done.class);
      assertThat(responses.values()).containsExactly(READS + 1, READS + 1);
    }
  }

  private void queue(World world, PartitionMessage message, Runnable send, int lost) {
    if (!message.isReadResponse()) {
      send.run();
    } else if (responses.merge(message.from(), 1, Integer::sum) != lost) {
      long begins = Math.max(world.nanos(), busyUntil.getOrDefault(message.from(), 0L));
      busyUntil.put(message.from(), begins + TRANSFER.toNanos());
      world.schedule(TRANSFER.plusNanos(begins - world.nanos()), send);
    }
  }
}
