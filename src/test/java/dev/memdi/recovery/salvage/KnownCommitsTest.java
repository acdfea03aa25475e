package dev.memdi.recovery.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.recovery.replay.KnownCommits;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.TransactionCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class KnownCommitsTest {
  private static final int KEYS = 9_000; // a flush of them takes three releases
  private static final Bytes FLUSH =
      new ShardEffects(0, List.of(), Optional.empty(), List.of(Bytes.EMPTY)).toBytes();

  private final ShardReplay home = ShardReplay.inHeap(0, ShardReplay.Spill.NEVER);
  private final KnownCommits commits = new KnownCommits();

  @Test
  void committedFlushIsReleasedUntilNoKeyIsLeft() throws IOException {
    BatchId id = fillAndLock();
    apply(
        new CommitMessage.Commit(
            id, Map.of(), new TreeMap<>(Map.of(0, FLUSH)), List.of(), List.of()));
    assertThat(keys()).hasSize(KEYS);

    commits.release(0, home, () -> {});

    assertThat(keys()).isEmpty();
  }

  @Test
  void lockWithoutACommitIsDroppedAndChangesNothing() throws IOException {
    var _ = fillAndLock();

    commits.release(0, home, () -> {});

    assertThat(home.transactions().lock()).isEmpty();
    assertThat(keys()).hasSize(KEYS);
  }

  private BatchId fillAndLock() {
    for (int i = 0; i < KEYS; i++) {
      var _ = home.applyNext(Operation.Set.of(Key.utf8("k" + i), Bytes.EMPTY));
    }
    apply(new CommitMessage.Begin(0, 0));
    BatchId id = new BatchId(0, home.transactions().epoch(), 1);
    apply(new CommitMessage.Lock(id, List.of(), /* whole= */ true));
    return id;
  }

  private void apply(CommitMessage message) {
    var _ = home.applyNext(TransactionCodec.operation(message));
    commits.note(home.transactions());
  }

  private List<Key> keys() throws IOException {
    List<Key> keys = new ArrayList<>();
    home.export(0, page -> page.entries().forEach(entry -> keys.add(entry.key())));
    return keys;
  }
}
