package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Sickness;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests of a leaderless keyspace go around a sick replica. One more node holds no data. */
class SickReplicaTest {
  private static final String KEYSPACES =
      "memdi.keyspaces = [{name = default}, {name = carts, mode = leaderless, durability = sync}]";
  private static final List<Key> KEYS =
      IntStream.range(0, 12).mapToObj(i -> Key.utf8("k" + i)).toList();

  /** Less than a write waits before it asks further replicas. The network takes no time. */
  private static final Duration AT_ONCE = Duration.ofMillis(4);

  private final World world = new World(1, RunTrace.ofHash());
  private final Scenario scenario = Scenario.threeNodes().ofOneShard().onDisk().withoutClients();
  private final Cluster cluster =
      new Cluster(
          world,
          scenario,
          new Watchers(world, new Coverage(), scenario.bug().lossRules()),
          true,
          ConfigFactory.parseString(KEYSPACES + ", memdi.cluster.leaders = primary"));
  private final SimNode sound = world.node("n1");
  private final SimNode sick = world.node("n3");
  private final SimNode edge = cluster.addWithoutData("z", true);

  @BeforeEach
  void start() {
    world.network().profile(LinkProfile.PERFECT);
    world.nodes().forEach(node -> node.disks().troubles().delays(Duration.ZERO, Duration.ZERO));
    cluster.start(edge);
    cluster.remind();
    world.run(Duration.ofSeconds(8));
  }

  @AfterEach
  void close() {
    world.close();
  }

  private void claim(Map<String, Sickness> verdicts) {
    world.nodes().forEach(node -> cluster.claimSick(node, verdicts));
    world.run(Duration.ofMillis(100));
  }

  @Test
  void noRequestWaitsForAStarvedReplica() {
    claim(Map.of(sick.name(), Sickness.STARVED));
    sick.pause();

    for (SimNode node : List.of(sound, edge)) {
      for (Key key : KEYS) {
        ask(node, Operation.Set.of(key, Bytes.EMPTY), Ack.QUORUM, Consistency.ONE);
        ask(node, new Operation.Get(key), Ack.ONE, Consistency.QUORUM);
        ask(node, Operation.Delete.of(key), Ack.QUORUM, Consistency.ONE);
        world.run(Duration.ofMillis(10));
      }
    }
  }

  @Test
  @Tag("long")
  void sickReplicaCountsIfItIsNeeded() {
    claim(Map.of(sick.name(), Sickness.SLOW_DISK));
    world.node("n2").kill();
    world.run(Duration.ofSeconds(8));

    for (SimNode node : List.of(sound, sick, edge)) {
      for (Key key : KEYS) {
        ask(node, Operation.Set.of(key, Bytes.EMPTY), Ack.QUORUM, Consistency.ONE);
        ask(node, new Operation.Get(key), Ack.ONE, Consistency.QUORUM);
      }
    }
  }

  @Test
  @Tag("long")
  void nodeWithAHungDiskAsksTwoOthersAtOnce() {
    sick.disks().troubles().hang(true);
    claim(Map.of(sick.name(), Sickness.HUNG_DISK));

    for (int i = 0; i < 5; i++) {
      ask(sick, Operation.Set.of(KEYS.getFirst(), Bytes.EMPTY), Ack.QUORUM, Consistency.ONE);
    }
  }

  @Test
  void nodeWhoseDiskIsFarBehindServesThroughAnotherAndCatchesUp() {
    MemoryAccount account = MemoryAccount.of(sick.system());
    var others = account.reserve(Use.REPLICATION);
    others.set(account.rules().total());
    sick.disks().troubles().hang(true);
    claim(Map.of(sick.name(), Sickness.HUNG_DISK));
    Key key = KEYS.getFirst();

    for (int length = 30_000; length < 30_020; length++) {
      Bytes value = Bytes.wrap(new byte[length]);
      ask(sick, Operation.Set.of(key, value), Ack.QUORUM, Consistency.ONE);
      assertThat(lengthAt(sick, key)).as("its own write").isEqualTo(length);
    }
    assertThat(account.child(Use.REPLICATION).used() - others.bytes()).isLessThan(200_000);

    sick.disks().troubles().hang(false);
    others.close();
    claim(Map.of());
    assertThat(lengthAt(sick, key)).as("before it has caught up").isEqualTo(30_019);
    world.run(Duration.ofSeconds(10));
    var _ = world.network().split(List.of(sick));
    assertThat(lengthAt(sick, key)).as("from its own replica").isEqualTo(30_019);
  }

  private int lengthAt(SimNode node, Key key) {
    Result found = ask(node, new Operation.Get(key), Ack.ONE, Consistency.ONE);
    return ((Result.Found) found).value().length();
  }

  private Result ask(SimNode node, Operation operation, Ack ack, Consistency read) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    Request request = new Request(operation, ack, read, Duration.ofSeconds(5));
    Cluster.Life life = cluster.life(node).orElseThrow();
    node.schedule(
        Duration.ZERO, () -> life.routers().home("carts").submit(request, answer::complete));
    assertThat(world.runUntil(answer::isDone, AT_ONCE)).as("%s at %s", operation, node).isTrue();
    assertThat(answer.resultNow()).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done) answer.resultNow()).result();
  }
}
