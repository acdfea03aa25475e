package dev.memdi.coordination;

import dev.memdi.api.Refusal;
import dev.memdi.routing.ShardCopy;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.TransactionCodec;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The first phase of a backup's batch. It locks all shards whole, has each leader open a snapshot,
 * and unlocks all but the home. Both steps have a timeout, and neither waits for the backup's node.
 *
 * <p>Only a later coordinator could have dropped a lock before its snapshot was opened. So the
 * snapshots are from one point in time if the batch can still be committed afterwards.
 */
final class BackupPause {
  /** How the phase ends. */
  sealed interface End {}

  /** One snapshot for each shard, in order. */
  record Opened(List<ShardCopy.Transferable> snapshots) implements End {}

  record Failed(Refusal refusal) implements End {}

  record Deposed(long byEpoch) implements End {}

  private final CoordinatorContext context;
  private final BatchId id;
  private final Consumer<End> whenDone;
  private final SortedMap<Integer, ShardCopy.Transferable> snapshots = new TreeMap<>();
  private int locked;
  private boolean ended;

  BackupPause(CoordinatorContext context, BatchId id, Consumer<End> whenDone) {
    this.context = context;
    this.id = id;
    this.whenDone = whenDone;
  }

  void run() {
    boolean whole = context.rules().pausesForBackups();
    var lock = TransactionCodec.operation(new CommitMessage.Lock(id, List.of(), whole));
    for (int i = 0; i < context.shards(); i++) {
      int shard = i;
      context
          .messenger()
          .sendOnce(shard, lock, CoordinatorLimits.LOCK_TIMEOUT, reply -> locked(shard, reply));
    }
  }

  private void locked(int shard, Optional<CommitReply> reply) {
    if (ended) {
      return; // the shard has its release, or will get it
    }
    switch (reply.orElse(null)) {
      case CommitReply.Locked _ -> {
        if (++locked == context.shards()) {
          open();
        }
      }
      case CommitReply.Fenced(long epoch) -> end(new Deposed(epoch));
      case null, default -> {
        context.messenger().silent().add(shard);
        end(unavailable("shard %d of the keyspace does not answer".formatted(shard)));
      }
    }
  }

  private void open() {
    ShardMessenger messenger = context.messenger();
    for (int i = 0; i < context.shards(); i++) {
      int shard = i;
      context.host().copy(shard, messenger.unlessCancelled(opening -> opened(shard, opening)));
    }
    messenger.later(
        CoordinatorLimits.LOCK_TIMEOUT,
        () -> end(unavailable("a leader has not opened its snapshot in time")));
  }

  private void opened(int shard, ShardCopy.Opening opening) {
    switch (opening) {
      case ShardCopy.Opening.Refused(Refusal refusal) -> end(new Failed(refusal));
      case ShardCopy.Opening.Opened(ShardCopy late) when ended -> late.close();
      case ShardCopy.Opening.Opened(ShardCopy snapshot) -> {
        snapshots.put(shard, (ShardCopy.Transferable) snapshot);
        if (snapshots.size() == context.shards()) {
          end(new Opened(List.copyOf(snapshots.values())));
        }
      }
    }
  }

  private static Failed unavailable(String why) {
    return new Failed(new Refusal.Unavailable(why));
  }

  private void end(End end) {
    if (ended) {
      return;
    }
    ended = true;
    for (int shard = 0; shard < context.shards(); shard++) {
      if (shard != context.home() || !(end instanceof Opened)) {
        context.messenger().abort(shard, id);
      }
    }
    if (!(end instanceof Opened)) {
      snapshots.values().forEach(ShardCopy::close);
    }
    whenDone.accept(end);
  }
}
