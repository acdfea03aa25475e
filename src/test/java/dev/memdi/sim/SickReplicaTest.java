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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** The write has reached only one other node, so a detour could end at the wrong one. */
  @ParameterizedTest
  @Tag("long")
  @ValueSource(strings = {"n1", "n2"})
  void clientReadsItsOwnWriteAfterItsNodeHasFallenSick(String behind) {
    Key key = KEYS.getFirst();
    var _ = world.network().cutOneWay(sick, world.node(behind));
    ask(sick, Operation.Set.of(key, Bytes.utf8("mine")), Ack.QUORUM, Consistency.ONE);

    congest();
    world.network().heal();

    assertThat(isFound(sick, key)).isTrue();
  }

  @Test
  @Tag("long")
  void nodeWithoutDataStaysWithItsSoundReplicas() {
    var _ = world.network().cut(sound, world.node("n2"));
    var _ = world.network().cut(sound, sick);
    var _ = world.network().cut(world.node("n2"), sick);
    KEYS.forEach(key -> ask(edge, Operation.Set.of(key, Bytes.EMPTY), Ack.ONE, Consistency.ONE));
    List<Key> atSoundOnes = KEYS.stream().filter(key -> !isFound(sick, key)).toList();

    claim(Map.of(sick.name(), Sickness.SLOW_DISK));

    assertThat(atSoundOnes).isNotEmpty().allMatch(key -> isFound(edge, key));
  }

  /** The Java client then repeats the write at another node. */
  @Test
  void nodeWhoseDiskIsFarBehindRefusesAWriteBeforeItsTimeout() {
    Key key = KEYS.getFirst();
    congest();

    var answer = submit(sick, Operation.Set.of(key, Bytes.EMPTY), Ack.QUORUM, Consistency.ONE);

    assertThat(world.runUntil(answer::isDone, Duration.ofSeconds(2))).isFalse();
    assertThat(world.runUntil(answer::isDone, Duration.ofSeconds(2))).isTrue();
    assertThat(answer.resultNow())
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            it -> assertThat(it.refusal()).isInstanceOf(Refusal.Unavailable.class));
  }

  /** Makes the sick node's disk hang, and fills the queue of the first key's partition. */
  private void congest() {
    MemoryAccount account = MemoryAccount.of(sick.system());
    account.reserve(Use.REPLICATION).set(account.rules().total());
    sick.disks().troubles().hang(true);
    world.nodes().forEach(node -> cluster.claimSick(node, Map.of("n3", Sickness.HUNG_DISK)));
    Operation large = Operation.Set.of(Key.utf8("{k0}large"), Bytes.wrap(new byte[100_000]));
    var _ = submit(sick, large, Ack.QUORUM, Consistency.ONE);
    world.run(Duration.ofMillis(1));
  }

  private boolean isFound(SimNode node, Key key) {
    return ask(node, new Operation.Get(key), Ack.ONE, Consistency.ONE) instanceof Result.Found;
  }

  private CompletableFuture<Outcome> submit(
      SimNode node, Operation operation, Ack ack, Consistency read) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    Request request = new Request(operation, ack, read, Duration.ofSeconds(5));
    Cluster.Life life = cluster.life(node).orElseThrow();
    node.schedule(
        Duration.ZERO, () -> life.routers().home("carts").submit(request, answer::complete));
    return answer;
  }

  private Result ask(SimNode node, Operation operation, Ack ack, Consistency read) {
    CompletableFuture<Outcome> answer = submit(node, operation, ack, read);
    assertThat(world.runUntil(answer::isDone, AT_ONCE)).as("%s at %s", operation, node).isTrue();
    assertThat(answer.resultNow()).isInstanceOf(Outcome.Done.class);
    return ((Outcome.Done) answer.resultNow()).result();
  }
}
