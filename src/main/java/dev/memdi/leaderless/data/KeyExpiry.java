package dev.memdi.leaderless.data;

import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleCollection;
import dev.memdi.leaderless.core.version.VisibleVersions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Frees the memory of expired versions, which readers already ignore. It also deletes the versions
 * that they have hidden. A tombstone hides older values that may still arrive.
 */
public final class KeyExpiry {
  /** The delay after which other nodes delete an expired key, if its last writer has not. */
  private static final long OTHERS_AFTER_MILLIS = 10_000;

  private final PartitionState state;
  private final KeyTable table;
  private final LocalWrites writes;
  private final Clock clock;
  private final CollectionOperations collections;
  private final boolean showsSiblings;
  private final Supplier<DotSet> stable;
  private final PartitionListener listener;

  /**
   * @param stable the writes after which no older value can arrive
   */
  KeyExpiry(
      PartitionState state,
      LocalWrites writes,
      Clock clock,
      CollectionOperations collections,
      boolean showsSiblings,
      Supplier<DotSet> stable,
      PartitionListener listener) {
    this.listener = listener;
    this.stable = stable;
    this.state = state;
    this.table = state.table();
    this.writes = writes;
    this.clock = clock;
    this.collections = collections;
    this.showsSiblings = showsSiblings;
  }

  /** Does so for at most {@code limit} keys. Returns whether there may be more. */
  public boolean expire(int limit) {
    long now = clock.epochMillis();
    List<Key> due = table.due(now, key -> !isLeftToAnotherNode(key, now), limit);
    if (!due.isEmpty()) {
      DotSet stableNow = stable.get();
      due.forEach(key -> expire(key, () -> stableNow));
    }
    return due.size() == limit;
  }

  /** Drops the tombstones that are not needed any more, and deletes what they have hidden. */
  public void dropTombstones() {
    if (state.hasTombstones()) {
      DotSet stableNow = stable.get();
      state.takeTombstones(stableNow).forEach(key -> expire(key, () -> stableNow));
    }
  }

  /**
   * Collections and counters are deleted by writes, so one node does it: the one that has changed
   * them last.
   */
  private boolean isLeftToAnotherNode(Key key, long now) {
    List<Version> versions = table.get(key);
    return Stream.concat(
            VisibleCollection.expired(versions, now).stream(), entries(versions, now).stream())
        .filter(version -> version.deadline() <= now)
        .max(Version.BY_STAMP)
        .filter(last -> last.dot().writer() != state.writer())
        .filter(last -> now - last.deadline() < OTHERS_AFTER_MILLIS)
        .isPresent();
  }

  /** The entries of an expired counter. */
  private static List<Version> entries(List<Version> versions, long now) {
    return versions.stream()
        .filter(version -> version.isCounter() && !version.isCancelled())
        .filter(counter -> VisibleVersions.isExpired(counter, versions, now))
        .toList();
  }

  public void expire(Key key) {
    expire(key, stable);
  }

  private void expire(Key key, Supplier<DotSet> stableNow) {
    long now = clock.epochMillis();
    List<Version> before = table.get(key);
    if (VisibleVersions.deadline(before) > now && !hasTombstone(before)) {
      return;
    }
    if (VisibleVersions.deadline(before) <= now
        && Collections.max(before, Version.BY_STAMP).dot().writer() == state.writer()) {
      listener.expired();
    }
    state.expire(key, now, dot -> !showsSiblings && !stableNow.get().contains(dot));
    DotSet hidden = hidden(before, table.get(key), now);
    if (!hidden.isEmpty() || !entries(before, now).isEmpty()) {
      writes.delete(key, Replaced.of(hidden));
    }
    deleteHiddenCollection(key, VisibleVersions.expiredValues(before, now), now);
    expireCollection(key, now);
    table.endChanges();
  }

  private static boolean hasTombstone(List<Version> versions) {
    for (Version version : versions) {
      if (version.isTombstone()) {
        return true;
      }
    }
    return false;
  }

  /** Deletes a collection that was written at the same time as a later value, which has expired. */
  private void deleteHiddenCollection(Key key, List<Version> expired, long now) {
    List<Version> versions = table.get(key);
    if (VisibleCollection.of(versions, now)
        .filter(header -> !VisibleVersions.isAfter(header, expired))
        .isPresent()) {
      collections.deleteElements(
          TableKeys.owner(key), element -> !VisibleVersions.isAfter(element, expired));
      writes.deleteVersions(key, versions, Version::isHeader);
    }
  }

  /**
   * Deletes a collection that has expired. Its elements have no TTL of their own, so nodes that do
   * not know of the TTL have to learn that they are gone.
   */
  private void expireCollection(Key key, long now) {
    List<Version> expired = VisibleCollection.expired(table.get(key), now);
    if (!expired.isEmpty()) {
      long end =
          expired.stream().mapToLong(Version::deadline).filter(at -> at <= now).max().orElse(now);
      collections.deleteElements(
          TableKeys.owner(key), element -> element.stamp() < Version.stampAt(end));
      writes.deleteVersions(
          key, table.get(key), version -> expired.contains(version) || isHidden(version, expired));
    }
  }

  private static boolean isHidden(Version version, List<Version> headers) {
    return !version.isHeader()
        && !version.isCancelled()
        && !VisibleVersions.isAfter(version, headers);
  }

  /** The remaining versions that an expired one has hidden. */
  private DotSet hidden(List<Version> versions, List<Version> left, long now) {
    Optional<Version> expired =
        VisibleVersions.expiredValues(versions, now).stream().max(Version.BY_STAMP);
    return Version.dots(
        left,
        version ->
            version.isCounter()
                ? !version.isCancelled() && VisibleVersions.isExpired(version, versions, now)
                : !showsSiblings
                    && !version.isHeader()
                    && expired
                        .filter(last -> Version.BY_STAMP.compare(version, last) < 0)
                        .isPresent());
  }
}
