package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.durable.journal.Pace;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Log;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotTransferTest {
  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  private final ShardSnapshot snapshot = ofSixHalfBursts();
  private final int chunks = snapshot.chunkCount();
  private final List<Message> sent = new CopyOnWriteArrayList<>();

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  private static ShardSnapshot ofSixHalfBursts() {
    var state = new StateMachine(0, 1 << 20, StoreRules.SOUND, new MemoryTable());
    for (int index = 1; index <= 6; index++) {
      var burst = new BurstEncoder(7);
      Bytes value = Bytes.wrap(new byte[(int) Pace.BURST_BYTES / 2]);
      burst.add(index, Operation.Set.of(Key.utf8("key" + index), value));
      state.apply(index, 0, List.of(burst.build(index)), StateMachines.NOBODY);
    }
    return state.capture(1 << 20);
  }

  /** Begins a transfer beside a request and that growth of a log in memory. */
  private void transferWhileLogGrows(long bytes) {
    var requests = new AtomicLong();
    Pace.Load.of(kit.system().classicSystem()).countRequestsBy(requests::get);
    var environment = Stage.environment(kit.system(), new Stage.HandClock(), 1);
    var transfer = new SnapshotTransfer(0, environment, Runnable::run, Runnable::run, kit.system());
    var base = new Log.Base(6, 1, 0, Configuration.NONE);
    transfer.offer(base, snapshot);
    requests.incrementAndGet();
    transfer.logGrew(bytes);
    for (int i = 0; i < chunks; i++) {
      var chunk = new Message.SnapshotChunk(1, base, i, chunks, Bytes.EMPTY, 0, 0);
      transfer.send(Stage.OTHER.id(), chunk, false, sent::add);
    }
  }

  @Test
  void transferPausesWhileTheNodeServesClients() {
    transferWhileLogGrows(0);
    assertThat(sent).hasSizeBetween(2, chunks - 4);

    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(1));
    Await.that("the rest, without a pause since no request came", () -> sent.size() == chunks);
  }

  @Test
  void transferRunsAtFullSpeedWhileALogInMemoryGrowsFast() {
    transferWhileLogGrows(Pace.BURST_BYTES);
    assertThat(sent).hasSize(chunks);
  }
}
