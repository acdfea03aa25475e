package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Submission;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many clients copy large keys at the same moment, and only some of the copies fit. */
class LargeWritesSimulationTest {
  private static final int CLIENTS = 20;
  private static final int LARGE = 100_000;
  private static final int MEMORY = 9 * LARGE;
  private static final List<String> TAGS = List.of("{a}", "{b}", "{c}", "{d}");
  private static final String SETTINGS =
      "memdi { limits.command-memory = 4MiB, node.client-memory = 1MiB }";

  private final World world = new World(1, RunTrace.ofHash());
  private final Map<String, Map<Integer, Long>> bytes = new HashMap<>(); // by node and shard
  private Cluster cluster;

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void copiesEndWhereTheMemoryIsFull() {
    Scenario scenario = Scenario.threeNodes();
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    watchers.checkOnly(new Meter());
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(SETTINGS));
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofMinutes(1))).isTrue();
    run(TAGS.stream().map(tag -> "RPUSH " + tag + " " + "x".repeat(LARGE)).toList());

    List<Outcome> outcomes =
        run(
            IntStream.range(0, CLIENTS)
                .mapToObj(i -> "COPY %1$s %1$s%2$d".formatted(TAGS.get(i % TAGS.size()), i))
                .toList());

    assertThat(bytes.get("n1").values().stream().filter(it -> it >= LARGE)).hasSizeGreaterThan(1);
    assertThat(bytes.keySet())
        .allSatisfy(
            node -> assertThat(bytesOn(node)).isBetween((long) MEMORY, MEMORY + 2L * LARGE));
    assertThat(outcomes)
        .filteredOn(outcome -> !(outcome instanceof Outcome.Done))
        .containsOnly(new Outcome.Refused(Refusal.Busy.FULL));
  }

  private List<Outcome> run(List<String> lines) {
    List<Outcome> outcomes = new ArrayList<>();
    for (String line : lines) {
      List<Bytes> arguments = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
      Operation write = DataCommands.operation(DataCommands.step(arguments, 0, 0, 1));
      Key key = write.keys().getFirst();
      cluster
          .lives()
          .iterator()
          .next()
          .router(key)
          .submit(
              new Submission(
                      new Request(
                          write, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5)),
                      outcome -> outcomes.add(DataCommands.outcome(outcome)))
                  .with(Pacing.WAIT));
    }
    assertThat(world.runUntil(() -> outcomes.size() == lines.size(), Duration.ofMinutes(1)))
        .isTrue();
    world.run(Duration.ofMillis(500));
    return outcomes;
  }

  private long bytesOn(String node) {
    return bytes.get(node).values().stream().mapToLong(Long::longValue).sum();
  }

  /** Counts the data as the status board of a real node does. */
  private final class Meter implements Invariant {
    @Override
    public void applied(int shard, String node, long index, StateMachine state) {
      bytes.computeIfAbsent(node, _ -> new HashMap<>());
      boolean wasFull = bytesOn(node) >= MEMORY;
      bytes.get(node).put(shard, state.footprint());
      for (SimNode machine : world.nodes()) {
        if (machine.name().equals(node) && !wasFull && bytesOn(node) >= MEMORY) {
          cluster.fillMemory(machine, Duration.ofHours(1));
        }
      }
    }
  }
}
