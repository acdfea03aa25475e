package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ReplyValue;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that wait for keys of several shards: {@code stream}, {@code high} and {@code low}. */
@Tag("long")
class WaitingOverShardsTest {
  private static final Scenario SCENARIO = Scenario.withSpares().ofShards(3);
  private static final List<String> KEYS = List.of("stream", "high", "low"); // by shard
  private static final Duration MOMENT = Duration.ofMillis(200);

  private final World world = new World(1, RunTrace.ofHash());
  private final Cluster cluster =
      new Cluster(world, SCENARIO, new Watchers(world, new Coverage(), SCENARIO.bug().lossRules()));
  private final QueueClients clients = new QueueClients(world);
  private final List<String> received = new ArrayList<>();
  private Cluster.Life node;

  private void start(boolean withData) {
    SimNode gateway = cluster.addWithoutData("gateway", true);
    cluster.start(gateway);
    cluster.remind();
    assertThat(
            world.runUntil(
                () -> cluster.lives().size() == 6 && cluster.isWhole(3), Duration.ofSeconds(30)))
        .isTrue();
    cluster.assign(0, new TreeSet<>(List.of("n1", "n2", "n3")));
    cluster.assign(1, new TreeSet<>(List.of("n1", "n2", "n3")));
    cluster.assign(2, new TreeSet<>(List.of("n3", "n4", "n5")));
    assertThat(world.runUntil(cluster::matchesAssignments, Duration.ofSeconds(60))).isTrue();
    world.run(Duration.ofSeconds(5));
    node = cluster.life(withData ? cluster.leaderOf(1).orElseThrow() : gateway).orElseThrow();
  }

  @AfterEach
  void stop() {
    world.close();
  }

  private void block(String client, String command) {
    var _ =
        clients.block(
            node,
            command,
            outcome -> received.add(client + QueueClients.elements(QueueClients.reply(outcome))));
    world.run(MOMENT);
  }

  private long writesOfAllShards() {
    return KEYS.stream()
        .map(key -> clients.call(node, "XREAD BLOCK 0 STREAMS {%s}none $".formatted(key)))
        .mapToLong(reply -> ((ReplyValue.Blocked) reply).seen().index())
        .sum();
  }

  @ParameterizedTest(name = "at a node with data: {0}")
  @ValueSource(booleans = {true, false})
  void theyCostNoWritesAndAreServedInOrder(boolean withData) {
    start(withData);
    for (int i = 0; i < 20; i++) { // a history that must not wake them again and again
      clients.call(node, "RPUSH low #old");
      clients.call(node, "LPOP low");
    }
    long before = writesOfAllShards();
    block("a", "BLPOP high low 0");
    assertThat(writesOfAllShards() - before).isLessThan(25);
    block("b", "BLPOP stream low 0");
    block("c", "BLMOVE low high LEFT LEFT 0");
    block("d", "BLPOP stream high 0");
    before = writesOfAllShards();
    world.run(Duration.ofSeconds(40));
    assertThat(writesOfAllShards()).isEqualTo(before);

    for (int i = 1; i <= 3; i++) {
      clients.call(node, "RPUSH low #" + i);
    }
    world.run(MOMENT);
    assertThat(received).containsExactly("a[#1]", "b[#2]", "c[#3]", "d[#3]");
  }

  @Test
  void oneWaitsOnForASilentShardAndLetsOthersPass() {
    start(false);
    block("a", "BLPOP low high 0");
    block("b", "BLPOP high stream 0");
    world
        .network()
        .split(
            world.nodes().stream().filter(it -> Set.of("n4", "n5").contains(it.name())).toList());
    world.run(Duration.ofSeconds(3));
    clients.call(node, "RPUSH high #1 #2");
    world.run(Duration.ofSeconds(15));
    assertThat(received).containsExactly("b[#1]");

    world.network().heal();
    world.run(Duration.ofSeconds(10));
    assertThat(received).containsExactly("b[#1]", "a[#2]");
  }

  @ParameterizedTest(name = "the leader of shard {0}")
  @ValueSource(ints = {0, 2})
  void aNewLeaderWakesThemAtOnce(int shard) {
    start(true);
    SimNode leader = cluster.leaderOf(shard).orElseThrow();
    node =
        cluster.lives().stream()
            .filter(life -> cluster.voters(shard).contains(life.machine().name()))
            .filter(life -> !life.machine().equals(leader))
            .findFirst()
            .orElseThrow();
    block("a", "BLPOP high low 0");
    leader.kill();
    clients.call(node, "RPUSH low #1");
    world.run(Duration.ofSeconds(3)); // before the polls are retried
    assertThat(received).containsExactly("a[#1]");
  }
}
