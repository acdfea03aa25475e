package dev.memdi.store.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.Freeze;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A replica that starts from a snapshot continues with two-phase commit where the shard was. */
class LockedSnapshotTest {
  private static final Key KEY = Key.utf8("k");
  private static final BatchId OF_SHARD_0 = new BatchId(0, 5, 2);

  private StateMachine state = empty();
  private long sequence;

  @Test
  void hasTheLockAndTheFinishedBatches() {
    BatchId aborted = new BatchId(0, 5, 1);
    send(new CommitMessage.Release(aborted, Optional.empty()));
    restart();
    assertThat(send(new CommitMessage.Lock(aborted, List.of(KEY), false)))
        .isEqualTo(new CommitReply.Fenced(5));

    send(new CommitMessage.Lock(OF_SHARD_0, List.of(KEY), false));
    restart();
    assertThat(apply(Operation.Set.of(KEY, Bytes.EMPTY))).as("a write of the locked key").isEmpty();
    assertThat(apply(Operation.Set.of(Key.utf8("other"), Bytes.EMPTY))).hasSize(1);

    var release = new CommitMessage.Release(OF_SHARD_0, Optional.of(setKey()));
    var applied = (CommitReply.Applied) send(release);
    restart();
    assertThat(send(release)).isEqualTo(applied);
    assertThat(state.read(new Operation.Get(KEY), 0))
        .isEqualTo(
            new Result.Found(Bytes.utf8("v"), new Revision(applied.index()), Optional.empty()));
  }

  @Test
  void hasTheEpochAndTheDecision() {
    long epoch = ((CommitReply.Begun) send(new CommitMessage.Begin(1, 40))).epoch();
    restart();
    var answer =
        new BatchAnswer(9, 1, 1, new Outcome.Refused(new Refusal.Overflow(KEY)), true, List.of());
    var commit =
        new CommitMessage.Commit(
            new BatchId(1, epoch, 1),
            Map.of(),
            new TreeMap<>(Map.of(2, setKey())),
            List.of(answer),
            List.of());
    long index = ((CommitReply.Applied) send(commit)).index();
    restart();

    assertThat(send(new CommitMessage.Begin(1, 0)))
        .isEqualTo(
            new CommitReply.Begun(
                epoch + 1, Optional.of(commit.decisionAt(index)), Freeze.NONE, Optional.empty()));
    assertThat(state.isSettled(9, 1)).isTrue();
  }

  @Test
  void replacesTheLockOfAnOlderState() {
    send(new CommitMessage.Lock(OF_SHARD_0, List.of(), true));
    StateMachine behind = state;
    restart();
    send(new CommitMessage.Release(OF_SHARD_0, Optional.empty()));

    assertThat(behind.install(StateMachines.inMemory(state.capture(64)))).isTrue();
    assertThat(behind.transactions().lock()).isEmpty();
  }

  private static StateMachine empty() {
    return new StateMachine(1, 1 << 10, StoreRules.SOUND, new MemoryTable());
  }

  private static Bytes setKey() {
    StoredValue value = StoredValue.of(KEY.bytes(), Bytes.utf8("v"), 0, StoredValue.NO_DEADLINE);
    return new ShardEffects(
            0,
            List.of(new ShardEffects.KeyWrite(value, List.of(), false, List.of())),
            Optional.empty(),
            List.of())
        .toBytes();
  }

  private void restart() {
    ShardSnapshot snapshot = StateMachines.inMemory(state.capture(64));
    state = empty();
    assertThat(state.install(snapshot)).isTrue();
  }

  private CommitReply send(CommitMessage message) {
    Result result = ((Outcome.Done) apply(TransactionCodec.operation(message)).getFirst()).result();
    return TransactionCodec.readReply(
        ((ReplyValue.Bulk) ((Result.Replied) result).value()).bytes());
  }

  private List<Outcome> apply(Operation.Write write) {
    BurstEncoder encoder = new BurstEncoder(1);
    encoder.add(++sequence, write);
    List<Outcome> outcomes = new ArrayList<>();
    StateMachines.apply(state, 0, encoder.build(sequence), 0, outcomes::add);
    return outcomes;
  }
}
