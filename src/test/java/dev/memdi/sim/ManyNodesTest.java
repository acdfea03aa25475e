package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Seats;
import dev.memdi.routing.Router;
import dev.memdi.sim.engine.PacketFate;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the messages between nodes and the tasks of actors in clusters of two sizes, and prints
 * them. They may grow with the shards or with the nodes, but not with the pairs of nodes.
 */
@Tag("long")
class ManyNodesTest {
  private static final Duration WITHIN = Duration.ofMinutes(1);
  private static final Duration SETTLED = Duration.ofSeconds(10);
  private static final int IDLE_SECONDS = 9;
  private static final int WRITES = 100;

  private record Work(double messages, double tasks) {
    Work minus(Work other) {
      return new Work(messages - other.messages, tasks - other.tasks);
    }

    Work times(double factor) {
      return new Work(messages * factor, tasks * factor);
    }

    @Override
    public String toString() {
      return "%.0f messages, %.0f tasks".formatted(messages, tasks);
    }
  }

  /** All but the first leave out the work of an idle cluster. */
  private record Costs(Work idleSecond, Work write, Work silence, Work join) {}

  @Test
  void workGrowsWithTheShardsOrTheNodesButNotWithPairsOfNodes() {
    Costs small = costs(6, 8);
    Costs large = costs(30, 128);

    double shards = 128.0 / 8;
    assertThat(large.idleSecond.messages).isLessThan(1.1 * shards * small.idleSecond.messages);
    assertThat(large.idleSecond.tasks).isLessThan(1.1 * shards * small.idleSecond.tasks);
    assertThat(large.write.messages).isLessThan(1.5 * small.write.messages);
    assertThat(large.silence.messages).as("messages after a change of the view").isLessThan(128);
    assertThat(large.join.messages).as("messages for a new node").isLessThan(2 * 30 * 128);
  }

  private static Costs costs(int nodes, int shards) {
    try (Run run = new Run(nodes, shards)) {
      Work idle = run.count(() -> run.runFor(IDLE_SECONDS)).times(1.0 / IDLE_SECONDS);
      Work join = run.beyond(idle, () -> run.cluster.start(run.cluster.addMachine("new")));
      Work silence = run.beyond(idle, () -> run.cluster.fallsSilent(run.world.node("new")));
      Costs costs = new Costs(idle, run.write(idle), silence, join);
      assertThat(run.written).isEqualTo(WRITES);
      System.out.printf("%d nodes, %d shards: %s%n", nodes, shards, costs);
      return costs;
    }
  }

  /** A cluster on disk whose replicas and leaders are spread evenly. */
  private static final class Run implements AutoCloseable {
    final World world = new World(2, RunTrace.ofHash()); // a seed with spread leaders
    final Cluster cluster;
    int written;

    Run(int nodes, int shards) {
      Scenario scenario = Scenario.threeNodes().onDisk().ofShards(shards);
      Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
      cluster = new Cluster(world, scenario, watchers);
      cluster.keepViewsInOrder();
      // Simulated nodes are never ready, so they would ask each other every second.
      var _ = world.withhold((_, actor, message) -> isTickOfAdministrator(actor, message));
      assertThat(world.runUntil(() -> cluster.isWhole(3), WITHIN)).isTrue();
      for (int node = 4; node <= nodes; node++) {
        cluster.start(cluster.addMachine("n" + node));
      }
      runFor(1);
      cluster.assign(assignments(nodes, shards));
      for (int second = 0; !cluster.matchesAssignments(); second++) {
        assertThat(second).isLessThan((int) WITHIN.toSeconds());
        runFor(1);
      }
      world.run(SETTLED);
    }

    private static boolean isTickOfAdministrator(String actor, Object message) {
      return actor.equals("administrator") && message.getClass().getSimpleName().equals("TimerMsg");
    }

    private static Map<Integer, Seats> assignments(int nodes, int shards) {
      Map<Integer, Seats> all = new TreeMap<>();
      for (int shard = 0; shard < shards; shard++) {
        TreeSet<String> names = new TreeSet<>();
        for (int replica = 0; replica < 3; replica++) {
          names.add("n" + (1 + (shard + replica) % nodes));
        }
        all.put(shard, new Seats(names, "n" + (1 + shard % nodes)));
      }
      return all;
    }

    void runFor(int seconds) {
      world.run(Duration.ofSeconds(seconds));
    }

    private Work done() {
      return new Work((double) world.network().count(PacketFate.SENT), (double) world.tasks());
    }

    Work count(Runnable work) {
      Work before = done();
      work.run();
      return done().minus(before);
    }

    Work beyond(Work idleSecond, Runnable event) {
      Work before = done();
      event.run();
      runFor(IDLE_SECONDS);
      return done().minus(before).minus(idleSecond.times(IDLE_SECONDS));
    }

    /** One of many writes in a row at a leader, none of which shares a log entry. */
    Work write(Work idleSecond) {
      Key key = Key.utf8("key");
      int shard = cluster.lives().iterator().next().shardOf(key);
      Router router = cluster.leaderOf(shard).flatMap(cluster::life).orElseThrow().router(key);
      return beyond(idleSecond, () -> write(router, key, WRITES)).times(1.0 / WRITES);
    }

    private void write(Router router, Key key, int left) {
      var set = Operation.Set.of(key, Bytes.utf8("v"));
      router.submit(
          new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, WITHIN),
          outcome -> {
            written += outcome instanceof Outcome.Done ? 1 : 0;
            if (left > 1) {
              world.schedule(Duration.ZERO, () -> write(router, key, left - 1));
            }
          });
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
