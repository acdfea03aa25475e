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
import dev.memdi.api.Step;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Slow nodes get more requests than they can answer within the timeout. */
@Tag("long")
class OverloadSimulationTest {
  private static final int SHARDS = 2;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final World world = new World(1, RunTrace.ofHash());
  private final List<Outcome> outcomes = new ArrayList<>();
  private Cluster cluster;
  private int submitted;

  @BeforeEach
  void start() {
    Scenario scenario = Scenario.threeNodes().ofShards(SHARDS).withoutClients();
    Watchers watchers = new Watchers(world, new Coverage(), scenario.bug().lossRules());
    String settings =
        """
        memdi.limits { value = 2KiB, session-pending-bytes = 16KiB }
        memdi.node { resp.in-flight-bytes = 4KiB, client-memory = 1MiB }
        memdi.raft.pending-bytes = 8KiB
        memdi.cluster.rebalance-after = 1h
        """;
    cluster = new Cluster(world, scenario, watchers, false, ConfigFactory.parseString(settings));
    cluster.remind();
    assertThat(world.runUntil(() -> cluster.isWhole(3), Duration.ofSeconds(30))).isTrue();
    world.run(Duration.ofSeconds(1));
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void aBurstOfPatientTransactionsWaitsForItsTurn() {
    delay("store", Duration.ofMillis(100));
    long begun = world.nanos();

    IntStream.range(0, 60).forEach(client -> submit(client, transaction().patiently()));

    assertAllDone();
    assertThat(Duration.ofNanos(world.nanos() - begun)).isGreaterThan(TIMEOUT.multipliedBy(3));
  }

  @Test
  void aBurstOfPatientWritesWaitsBeforeFullQueues() {
    delay("store", Duration.ofMillis(100));
    Key key = Key.utf8("k");
    Request write = request(Operation.Set.of(key, Bytes.wrap(new byte[2000]))).patiently();
    long begun = world.nanos();

    IntStream.range(0, 150).forEach(client -> submit(client, write));

    assertAllDone();
    assertThat(Duration.ofNanos(world.nanos() - begun)).isGreaterThan(TIMEOUT.plusSeconds(2));
  }

  @Test
  void writeThatIsLargerThanTheLeadersQueueGetsItsTurn() {
    Step set = new Step.Make(Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[2000])));

    submit(0, request(new Operation.Steps(List.of(), Collections.nCopies(6, set))).patiently());

    assertAllDone();
  }

  @Test
  void waitingWritesCountUntilTheyAreSent() {
    delay("store", Duration.ofMillis(100));
    List<MemoryAccount> accounts =
        cluster.lives().stream().map(life -> MemoryAccount.of(life.machine().system())).toList();
    Request write = request(Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[2000])));

    IntStream.range(0, 400).forEach(_ -> submit(0, write.patiently()));
    world.run(Duration.ofMillis(10));
    assertThat(accounts).anyMatch(account -> account.child(Use.REQUESTS).used() > 300_000);

    assertAllDone();
    assertThat(accounts).allMatch(account -> account.child(Use.REQUESTS).used() == 0);
  }

  @Test
  void commitsContinueWhileTheExcessOfOtherRequestsIsRefused() {
    delay("store", Duration.ofMillis(100));
    for (int tenth = 0; tenth < 200; tenth++) {
      if (tenth == 100) {
        outcomes.clear(); // the queue has its full length
      }
      submit(tenth % 2, transaction()); // with a third node, the full queue would drop some
      world.run(Duration.ofMillis(100));
    }

    assertThat(outcomes).filteredOn(Outcome.Done.class::isInstance).hasSizeGreaterThan(12);
    assertThat(outcomes)
        .filteredOn(outcome -> !(outcome instanceof Outcome.Done))
        .contains(new Outcome.Refused(Refusal.Busy.TRANSACTIONS))
        .allMatch(outcome -> outcome instanceof Outcome.Refused(Refusal.Busy _));
  }

  @Test
  void patientRequestsEndSoonIfTheirShardDoesNothing() {
    world.nodes().stream().skip(1).forEach(SimNode::pause);
    Request write = request(Operation.Set.of(Key.utf8("k"), Bytes.wrap(new byte[2000])));

    for (int i = 0; i < 30; i++) {
      submit(0, (i % 2 == 0 ? write : transaction()).patiently());
    }
    world.run(TIMEOUT.multipliedBy(2).plusSeconds(1));

    assertThat(outcomes).hasSize(submitted).noneMatch(Outcome.Done.class::isInstance);
  }

  @Test
  void patientRequestsWaitForALongFlush() {
    beginSlowFlush(5);
    long begun = world.nanos();

    submitToFlushedShard();

    assertThat(world.runUntil(() -> !outcomes.isEmpty(), Duration.ofMinutes(1))).isTrue();
    assertThat(Duration.ofNanos(world.nanos() - begun)).isGreaterThan(TIMEOUT.plusSeconds(1));
    delay("coordinator-0", Duration.ZERO);
    assertAllDone();
  }

  @Test
  void patientRequestsEndSoonIfAFlushIsStuck() {
    beginSlowFlush(1);
    delay("coordinator-0", Duration.ofHours(1));

    submitToFlushedShard();
    world.run(TIMEOUT.multipliedBy(2).plusSeconds(1));

    assertThat(outcomes).hasSize(submitted).noneMatch(Outcome.Done.class::isInstance);
  }

  /**
   * Returns after the commit. Shard 1 has that many pages of keys, and each takes over a second. A
   * flush of all databases would be a large batch here, which is answered only at its end.
   */
  private void beginSlowFlush(int pages) {
    String tag = "{" + TransactionClients.keyIn("k", 1, SHARDS).bytes().utf8() + "}";
    for (int part = 0; part < 32 * pages; part++) {
      List<Operation.Change> sets =
          IntStream.range(128 * part, 128 * part + 128)
              .<Operation.Change>mapToObj(i -> Operation.Set.of(Key.utf8(tag + i), Bytes.EMPTY))
              .toList();
      submit(0, request(new Operation.Batch(List.of(), sets)));
      assertAllDone();
    }
    submit(0, exec(new Step.Script(List.of(Bytes.utf8("flushdb")), List.of(), 0, 0, 0)));
    assertAllDone();
    delay("coordinator-0", Duration.ofMillis(400));
    outcomes.clear();
    submitted = 0;
  }

  private void submitToFlushedShard() {
    Key key = TransactionClients.keyIn("k", 1, SHARDS);
    var set = Operation.Set.of(key, Bytes.EMPTY);
    submit(0, request(set).patiently());
    submit(1, request(new Operation.Get(key)).patiently());
    for (int client = 0; client < 3; client++) {
      submit(client, exec(new Step.Make(set)).patiently());
    }
    submit(2, transaction().patiently());
  }

  private static Request exec(Step step) {
    return request(new Operation.Exec(new Operation.Steps(List.of(), List.of(step)), false));
  }

  private void delay(String actor, Duration forEachMessage) {
    world
        .nodes()
        .forEach(node ->
            node.delayActors(name -> name.startsWith(actor) ? forEachMessage.toNanos() : 0));
  }

  /** It fills a batch alone. */
  private static Request transaction() {
    List<Operation.Change> sets =
        IntStream.range(0, SHARDS)
            .mapToObj(shard -> TransactionClients.keyIn("k", shard, SHARDS))
            .<Operation.Change>map(key -> Operation.Set.of(key, Bytes.wrap(new byte[600])))
            .toList();
    return request(new Operation.Batch(List.of(), sets));
  }

  private static Request request(Operation operation) {
    return new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT);
  }

  private void submit(int client, Request request) {
    submitted++;
    SimNode node = world.nodes().get(client % world.nodes().size());
    cluster.life(node).orElseThrow().routers().byDefault().submit(request, outcomes::add);
  }

  private void assertAllDone() {
    assertThat(world.runUntil(() -> outcomes.size() == submitted, Duration.ofMinutes(2))).isTrue();
    assertThat(outcomes).filteredOn(outcome -> !(outcome instanceof Outcome.Done)).isEmpty();
  }
}
