package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.durable.journal.Pace;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.Store;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class SnapshotExporterTest {
  /** Longer than anyone may be idle, several times. */
  private static final Duration MAX_AGE = SnapshotExporter.IDLE.multipliedBy(4);

  private static final ActorTestKit KIT = ActorTestKit.create(ManualTime.config());
  private static final ManualTime TIME = ManualTime.get(KIT.system());

  private final TestProbe<Store.Command> store = KIT.createTestProbe();
  private final TestProbe<SnapshotExporter.Reply> edge = KIT.createTestProbe();
  private final StateMachine state =
      new StateMachine(0, 1 << 20, StoreRules.SOUND, new MemoryTable());

  @AfterAll
  static void shutDown() {
    KIT.shutdownTestKit();
  }

  private void set(String key, String value) {
    BurstEncoder burst = new BurstEncoder(7);
    long index = state.appliedIndex() + 1;
    burst.add(index, Operation.Set.of(Key.utf8(key), Bytes.utf8(value)));
    state.apply(index, 0, List.of(burst.build(index)), StateMachines.NOBODY);
  }

  private ActorRef<SnapshotExporter.Command> start() {
    return KIT.spawn(
        SnapshotExporter.create(
            new MessageSender(KIT.system()),
            100,
            new SnapshotExporter.Origin(7, 3, 0),
            MAX_AGE,
            store.getRef(),
            edge.getRef()));
  }

  private ActorRef<ShardSnapshot> capture() {
    return store.expectMessageClass(Store.Capture.class).replyTo();
  }

  @Test
  void pagesShowTheOriginalStateWhileWritesContinue() {
    for (int i = 10; i < 30; i++) {
      set("k" + i, "before");
    }
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    assertThat(edge.expectMessageClass(SnapshotExporter.Opened.class).revision()).isEqualTo(20);

    List<Result.Entry> told = new ArrayList<>();
    SnapshotExporter.Page piece;
    long from = 0;
    int pieces = 0;
    do {
      reader.tell(new SnapshotExporter.Pull(from, edge.getRef()));
      piece = edge.expectMessageClass(SnapshotExporter.Page.class);
      assertThat(piece.from()).isEqualTo(from);
      told.addAll(piece.entries());
      from = piece.next();
      pieces++;
      set("k" + (9 + pieces), "after");
      set("k29", "after");
      set("new" + pieces, "after");
    } while (!piece.last());

    assertThat(pieces).isGreaterThan(5);
    assertThat(told).hasSize(20);
    assertThat(told).allSatisfy(e -> assertThat(e.value()).isEqualTo(Bytes.utf8("before")));
  }

  @Test
  void pageIsSentAgainOnRequest() {
    set("k", "v");
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    edge.expectMessageClass(SnapshotExporter.Opened.class);
    reader.tell(new SnapshotExporter.Pull(0, edge.getRef()));
    SnapshotExporter.Reply first = edge.receiveMessage();
    reader.tell(new SnapshotExporter.Pull(0, edge.getRef()));
    edge.expectMessage(first);
  }

  /** The balancer may move the replica away during a backup. */
  @Test
  void snapshotInTheHeapOutlivesItsReplica() {
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    edge.expectMessageClass(SnapshotExporter.Opened.class);
    store.stop();
    edge.expectTerminated(store.getRef());
    for (int i = 0; i < 20; i++) { // the notice of the end may still be on its way
      reader.tell(new SnapshotExporter.Pull(0, edge.getRef()));
      edge.expectMessageClass(SnapshotExporter.Page.class);
    }
  }

  @Test
  void beyondTheEndThereIsNothing() {
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    edge.expectMessageClass(SnapshotExporter.Opened.class);
    reader.tell(new SnapshotExporter.Pull(5, edge.getRef()));
    edge.expectMessage(new SnapshotExporter.Page(5, 0, true, false, List.of()));
  }

  @Test
  void snapshotIsReleasedWhenItIsClosed() {
    ActorRef<SnapshotExporter.Command> reader = start();
    reader.tell(new SnapshotExporter.Close());
    edge.expectTerminated(reader);
  }

  @Test
  void snapshotIsReleasedWhenIdle() {
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    edge.expectMessageClass(SnapshotExporter.Opened.class);
    TIME.timePasses(SnapshotExporter.IDLE.plusSeconds(1));
    edge.expectTerminated(reader);
  }

  @Test
  void exportPausesWhileTheNodeServesClients() {
    Pace.Load load = Pace.Load.of(KIT.system().classicSystem());
    load.countRequestsBy(new AtomicLong()::incrementAndGet);
    set("large", "v".repeat((int) Pace.BURST_BYTES));
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    edge.expectMessageClass(SnapshotExporter.Opened.class);

    reader.tell(new SnapshotExporter.Pull(0, edge.getRef()));
    reader.tell(new SnapshotExporter.Pull(0, edge.getRef())); // a retry gets no second answer
    reader.tell(new SnapshotExporter.Pull(SnapshotExporter.BEHIND_ALL_KEYS, edge.getRef()));
    assertThat(edge.expectMessageClass(SnapshotExporter.Page.class).entries()).isEmpty();
    load.countRequestsBy(() -> 0);

    TIME.timePasses(Duration.ofSeconds(1));
    assertThat(edge.expectMessageClass(SnapshotExporter.Page.class).entries()).hasSize(1);
  }

  @Test
  void snapshotIsReleasedAfterTheLongestTime() {
    ActorRef<SnapshotExporter.Command> reader = start();
    capture().tell(state.capture(1 << 20));
    edge.expectMessageClass(SnapshotExporter.Opened.class);
    Duration almostIdle = SnapshotExporter.IDLE.minusSeconds(1);
    for (Duration held = Duration.ZERO; held.compareTo(MAX_AGE) < 0; held = held.plus(almostIdle)) {
      reader.tell(new SnapshotExporter.Pull(0, edge.getRef()));
      edge.receiveMessage();
      TIME.timePasses(almostIdle);
    }
    edge.expectTerminated(reader);
  }
}
