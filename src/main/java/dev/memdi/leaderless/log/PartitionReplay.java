package dev.memdi.leaderless.log;

import dev.memdi.durable.DurableLog;
import dev.memdi.durable.ReadOnlyLogs;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.leaderless.core.FullSync;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;

/** A replica of a partition, loaded from its log without a node. Not thread-safe. */
public final class PartitionReplay {
  public static final ReadOnlyLogs.Format<PartitionEvent, StoredPartition> FORMAT =
      new ReadOnlyLogs.Format<>(
          PartitionEvent.class, StoredPartition.FOLD, new PartitionLogSerializer());

  private static final long FLUSH_BYTES = 16 << 20;
  private static final long PAGE_BYTES = 1 << 20;
  private static final int PAGE_KEYS = 10_000;

  /** It never writes, so no dot has this writer. */
  private static final long NO_WRITER = 0;

  private final PartitionState state;
  private final Optional<PartitionFlusher> flusher;

  /**
   * @param stores empty for a table in the heap. They are changed
   * @param progress is called after each chunk or event
   */
  public PartitionReplay(
      DurableLog.Recovered<StoredPartition> log,
      Optional<ReplicaStores> stores,
      Runnable progress) {
    VersionTable table = new VersionTable((_, _, _) -> {}, new PublishedKeys(), stores);
    this.state = new PartitionState(NO_WRITER, () -> 0, table, LeaderlessRules.SOUND);
    this.flusher =
        stores.map(present ->
            new PartitionFlusher(
                new PartitionStorage.InEngine(table, present, () -> FLUSH_BYTES, () -> false),
                Runnable::run,
                _ -> {}));
    try {
      PartitionLoader loader = new PartitionLoader(log, state, flusher);
      while (loader.readNext()) {
        progress.run();
      }
    } finally {
      log.chunks().ifPresent(Chunked.Chunks::release);
    }
  }

  /** Merges another replica into this one, as anti-entropy would. */
  public void merge(PartitionReplay other, Runnable progress) {
    FullSync pages = other.state.fullSync();
    while (!pages.isOver()) {
      if (!state.merge(pages.next(PAGE_KEYS))) {
        throw new IllegalStateException("a page of a replica does not follow the one before");
      }
      flusher.ifPresent(PartitionFlusher::spill);
      progress.run();
    }
  }

  /** The keys that have not expired by that time of the wall clock. The caller releases them. */
  public PartitionSnapshot snapshot(long nowMillis, boolean showsSiblings) {
    return new PartitionSnapshot(state.table().view(), nowMillis, PAGE_BYTES, showsSiblings);
  }
}
