package dev.memdi.table;

import dev.memdi.api.Database;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The number of a table's keys that have expired but are still stored, in each database. It follows
 * the keys with the earliest deadlines. A count beyond these reads the further keys once.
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
  private long followedUntil;
  private long validUntil = StoredValue.NO_DEADLINE - 1; // keys that expire later are in no group

  /** Assumes that the table has no deadline up to that time. */
  DueCounts(long followedUntil) {
    this.followedUntil = followedUntil;
  }

  /** Counts a key that enters the table with 1, and one that leaves it with -1. */
  void add(@Nullable StoredValue key, long sign) {
    if (key == null || key.end() > validUntil || key.nextDeadline() > followedUntil) {
      return;
    }
    if (key.end() <= time) {
      due[Table.databaseOf(key)] += sign;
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

  /** Moves on to a shard time. Returns false if it is past that time already. */
  boolean advance(long shardTime, Table table) {
    if (shardTime < time) {
      return false;
    }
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
        all.remove();
      }
    }
    if (followedUntil < time) {
      // An engine has tombstones before the table's next deadline.
      byte[] from = Deadlines.firstAt(Math.max(followedUntil + 1, table.nextDeadline()));
      followedUntil = time;
      table
          .deadlineRows()
          .scan(
              from,
              Deadlines.firstAt(time + 1),
              row -> {
                add(table.keys().get(Deadlines.keyOf(row)), 1);
                return true;
              });
    }
    return true;
  }

  /** The expired keys under a database's prefix. That of database 0 covers all databases. */
  long under(int database) {
    return database == 0 ? Arrays.stream(due).sum() : due[database];
  }

  private static Group firstAfter(long deadline) {
    return new Group(deadline + 1, Long.MIN_VALUE, 0);
  }
}
