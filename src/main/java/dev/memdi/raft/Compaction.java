package dev.memdi.raft;

import dev.memdi.config.RaftSettings;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.log.Log;
import dev.memdi.store.ShardSnapshot;
import java.util.Optional;

/** Decides when to compact the log in memory. */
final class Compaction {
  /**
   * The log size that a shard with a single member keeps: no follower needs the log instead of a
   * snapshot.
   */
  private static final long ALONE = 1 << 20;

  private long lastAsked; // a snapshot on its way to followers may delay the compaction

  /**
   * Drops half of the log, if that is due and was not requested yet.
   *
   * @param passedToStore the index up to which the store has received the committed entries
   */
  Optional<Input.Compact> due(Log log, long passedToStore, RaftSettings.Snapshot limits) {
    boolean alone = log.configuration().members().size() == 1;
    long most = alone ? Math.min(ALONE, limits.memoryLogBytes()) : limits.memoryLogBytes();
    boolean large = log.bytes() > most || log.entryCount() > limits.logEntries();
    long middle = large ? log.middle(passedToStore) : 0;
    if (middle <= log.baseIndex() || middle == lastAsked) {
      return Optional.empty();
    }
    lastAsked = middle;
    return Optional.of(new Input.Compact(middle));
  }

  /**
   * False if the snapshot is from an earlier run and covers entries that this log does not have
   * yet.
   */
  static boolean isOfThisRun(ShardSnapshot snapshot, Log log) {
    return log.holds(snapshot.index()) || snapshot.index() <= log.baseIndex();
  }
}
