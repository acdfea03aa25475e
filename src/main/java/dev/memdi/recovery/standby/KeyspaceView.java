package dev.memdi.recovery.standby;

import dev.memdi.api.Database;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.recovery.archive.feed.RestorePoint;
import dev.memdi.recovery.replay.ShardReplay;
import dev.memdi.search.StoredIndex;
import dev.memdi.store.SnapshotPages;
import dev.memdi.table.ChangedRows;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * The keys of a replayed keyspace at one point. It stays as it is while the replay continues, and
 * records which rows change from then on, until the next view is taken.
 */
public final class KeyspaceView implements AutoCloseable {
  /**
   * One shard.
   *
   * @param ahead how far the wall clock is ahead of its time
   */
  record Shard(Table.View rows, long ahead, ShardReplay state, ChangedRows changed) {
    /** A deadline in milliseconds since 1970. */
    long onWall(long deadline) {
      return deadline == StoredValue.NO_DEADLINE
          ? deadline
          : Math.min(deadline, Long.MAX_VALUE / 2) + ahead;
    }

    /** The key behind the elements that are not derived from others. */
    byte[] endOfRows(StoredValue stored) {
      return Elements.start(stored.number(), SnapshotPages.copiedParts(stored));
    }
  }

  final List<Shard> shards = new ArrayList<>();

  /**
   * @param maxChanged the heap for the record of changes
   */
  public KeyspaceView(List<ShardReplay> states, RestorePoint point, long maxChanged) {
    for (ShardReplay state : states) {
      long apart = point.millis() - point.shardTimes().get(shards.size());
      // as for commands, clocks that nearly agree count as one
      long ahead = Math.abs(apart) <= Step.AsOf.TOLERANCE.toMillis() ? 0 : apart;
      ChangedRows changed = new ChangedRows(maxChanged / states.size());
      state.table().recordChangesIn(changed);
      shards.add(new Shard(state.table().view(state.appliedIndex()), ahead, state, changed));
    }
  }

  /** Whether it has recorded all changes since its point. Ask before the next view is taken. */
  public boolean knowsChanges() {
    return shards.stream()
        .allMatch(
            it -> it.state.table().recordsChangesIn(it.changed) && !it.changed.hasOverflowed());
  }

  /** Of the hidden keys, each cluster makes the others for its own shards. */
  static boolean isFollowed(Key key) {
    return Database.of(key) != Database.SCRIPTS
        || key.equals(ScriptCommand.LIBRARIES)
        || key.equals(ScriptCommand.LOADED)
        || (StoredIndex.isKey(key.bytes())
            && key.equals(StoredIndex.firstKey(StoredIndex.nameOf(key.bytes()))));
  }

  int shardOf(Key key) {
    return HashSlot.shardOf(key, shards.size());
  }

  @Override
  public void close() {
    shards.forEach(shard -> shard.rows.release());
  }
}
