package dev.memdi.table;

import dev.memdi.api.Database;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The number of a table's keys that have expired but are still stored, in each database. It follows
 * the keys with the earliest deadlines. A count beyond these reads the further keys once, in steps
 * between which the table may change.
 */
final class DueCounts {
  private static final int MAX_GROUPS = 256;

  /** Keys that {@link Deadlines} has at {@code next}, and that expire at {@code end}. */
  private record Group(long next, long end, int database) {}

  private final TreeMap<Group, Long> groups =
      new TreeMap<>(
          Comparator.comparingLong(Group::next)
              .thenComparingLong(Group::end)
              .thenComparingInt(Group::database));

  private final long[] due = new long[Database.SCRIPTS + 1];
  private long time = Long.MIN_VALUE; // keys that had expired by then are in no group
  private long lastEnd = Long.MIN_VALUE; // of the expired keys whose row has an earlier time
  private long followedUntil;
  private byte @Nullable [] unread; // from this row of the deadlines on, keys are not followed yet
  private long validUntil = StoredValue.NO_DEADLINE - 1; // keys that expire later are in no group

  /** Assumes that the table has no deadline up to that time. */
  DueCounts(long followedUntil) {
    this.followedUntil = followedUntil;
  }

  /** Counts a key that enters the table with 1, and one that leaves it with -1. */
  void add(@Nullable StoredValue key, long sign) {
    if (key == null
        || key.end() > validUntil
        || key.nextDeadline() > followedUntil
        || isUnread(key)) {
      return;
    }
    if (key.end() <= time) {
      due[Table.databaseOf(key)] += sign;
      noteExpired(key.nextDeadline(), key.end());
      return;
    }
    var group = new Group(key.nextDeadline(), key.end(), Table.databaseOf(key));
    groups.merge(group, sign, (keys, more) -> keys + more == 0 ? null : keys + more);
    if (groups.size() > MAX_GROUPS && groups.lastKey().next > time) {
      followedUntil = groups.lastKey().next - 1;
      groups.tailMap(firstAfter(followedUntil)).clear();
    } else if (groups.size() > MAX_GROUPS) { // all are hashes with an expired field
      validUntil =
          groups.keySet().stream().mapToLong(Group::end).sorted().toArray()[MAX_GROUPS / 2] - 1;
      groups.keySet().removeIf(it -> it.end > validUntil);
    }
  }

  /** Does a step of {@link #advance}, of about that many keys. Returns whether it was the last. */
  boolean approach(long shardTime, Table table, int keys) {
    boolean resumes = unread != null;
    if (!follow(table, keys)) {
      return false;
    }
    if (shardTime < time || (resumes && shardTime > validUntil)) {
      return true; // steps that begin again each time might never end
    }
    moveTo(shardTime);
    return follow(table, keys);
  }

  /** Moves on to a shard time. Returns false if it is past that time, and can't count back. */
  boolean advance(long shardTime, Table table) {
    var _ = follow(table, Long.MAX_VALUE);
    if (shardTime < time) {
      return shardTime >= lastEnd && table.hasBacklog(shardTime);
    }
    moveTo(shardTime);
    return follow(table, Long.MAX_VALUE);
  }

  private void moveTo(long shardTime) {
    time = Math.min(shardTime, StoredValue.NO_DEADLINE - 1);
    if (time > validUntil) { // reads all due keys again
      groups.clear();
      Arrays.fill(due, 0);
      followedUntil = Long.MIN_VALUE;
      validUntil = StoredValue.NO_DEADLINE - 1;
    }
    for (var all = groups.headMap(firstAfter(time)).entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Group, Long> group = all.next();
      if (group.getKey().end <= time) {
        due[group.getKey().database] += group.getValue();
        noteExpired(group.getKey().next, group.getKey().end);
        all.remove();
      }
    }
    if (followedUntil < time) {
      unread = Deadlines.firstAt(followedUntil + 1);
      followedUntil = time;
    }
  }

  /** Reads up to that many of the unread rows. Returns whether none is left. */
  private boolean follow(Table table, long rows) {
    if (unread == null) {
      return true;
    }
    byte[] first = Deadlines.firstAt(table.nextDeadline()); // an engine has tombstones before it
    byte[] from = Arrays.compareUnsigned(first, unread) > 0 ? first : unread;
    unread = null;
    long[] left = {rows};
    table
        .deadlineRows()
        .scan(
            from,
            Deadlines.firstAt(time + 1),
            row -> {
              if (left[0]-- == 0) {
                unread = row.key().array();
                return false;
              }
              add(table.keys().get(Deadlines.keyOf(row)), 1);
              return true;
            });
    return unread == null;
  }

  private void noteExpired(long next, long end) {
    lastEnd = next < end ? Math.max(lastEnd, end) : lastEnd;
  }

  private boolean isUnread(StoredValue key) {
    return unread != null
        && Arrays.compareUnsigned(Deadlines.entry(key.key().array(), key.nextDeadline()), unread)
            >= 0;
  }

  /** The expired keys under a database's prefix. That of database 0 covers all databases. */
  long under(int database, long shardTime, Table table) {
    long[] count = {database == 0 ? Arrays.stream(due).sum() : due[database]};
    if (shardTime < time) {
      table
          .deadlineRows()
          .scan(
              Deadlines.firstAt(shardTime + 1),
              Deadlines.firstAt(time + 1),
              row -> {
                StoredValue key = table.keys().get(Deadlines.keyOf(row));
                if (key != null
                    && key.isDue(time)
                    && (database == 0 || database == Table.databaseOf(key))) {
                  count[0]--;
                }
                return true;
              });
    }
    return count[0];
  }

  private static Group firstAfter(long deadline) {
    return new Group(deadline + 1, Long.MIN_VALUE, 0);
  }
}
