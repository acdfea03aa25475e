package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Writes that this replica accepts. Each gets a stamp, and is remembered until it is sent. */
public final class LocalWrites {
  /** A stamp that is further ahead of the wall clock does not raise the stamps of other keys. */
  private static final long FAST_CLOCK_MILLIS = 60_000;

  private final PartitionState state;
  private final KeyTable table;
  private final Clock clock;
  private final PartitionListener listener;
  private final Map<Key, DotSet> unsent = new LinkedHashMap<>();
  private DotSet ofOperation = DotSet.NONE;
  private long lastStamp;

  LocalWrites(PartitionState state, Clock clock, PartitionListener listener) {
    this.state = state;
    this.table = state.table();
    this.clock = clock;
    this.listener = listener;
  }

  /** The writes since the last call, by key. */
  Map<Key, DotSet> takeUnsent() {
    Map<Key, DotSet> taken = new LinkedHashMap<>(unsent);
    unsent.clear();
    return taken;
  }

  void beginOperation() {
    ofOperation = DotSet.NONE;
  }

  /** The dots that a replica needs in order to have the operation's effect. */
  DotSet ofOperation() {
    return ofOperation;
  }

  /** The operation has found something done that others may lack. */
  void foundDone() {
    ofOperation = ofOperation.union(state.versionVector());
  }

  /** Sets a value. Like the other writes, it returns its stamp. */
  public long set(Key key, Replaced replaced, long deadline, Bytes value) {
    long stamp = nextStamp(key);
    Dot dot = state.set(key, replaced, stamp, deadline, value);
    note(key, dot);
    listener.wrote(dot, key, stamp, false, replaced.writes());
    return stamp;
  }

  long delete(Key key, Replaced replaced) {
    return delete(key, replaced, nextStamp(key));
  }

  private long delete(Key key, Replaced replaced, long stamp) {
    Dot dot = state.delete(key, replaced);
    note(key, dot);
    listener.wrote(dot, key, stamp, true, replaced.writes());
    return stamp;
  }

  /** Deletes some of the present versions of a key, if there are any. */
  void deleteVersions(Key key, List<Version> versions, Predicate<Version> which) {
    DotSet replaced = Version.dots(versions, which);
    if (!replaced.isEmpty()) {
      delete(key, Replaced.of(replaced), nextStamp(versions));
    }
  }

  /**
   * Deletes the elements of a key by one write. Returns false if that can't be done.
   *
   * @param others those that stay
   */
  boolean deleteElements(Key owner, Set<Key> others) {
    Optional<Dot> dot =
        state.deleteElements(
            owner,
            others,
            write -> {
              note(TableKeys.deletion(owner, write), write);
              listener.deletedElements(write, owner, others, state);
            });
    return dot.isPresent();
  }

  /** Notes a change of a collection in its key. */
  long change(Key key, CollectionType type, Timing timing) {
    return header(key, nextStamp(key), new Header(type, timing.setAt()), timing.deadline());
  }

  private long header(Key key, long stamp, Header header, long deadline) {
    DotSet replaced = state.seen(key);
    Dot dot =
        state.write(
            key,
            Replaced.of(replaced),
            each -> Optional.of(new Version(each, stamp, deadline, header)));
    note(key, dot);
    listener.wrote(dot, key, stamp, false, replaced);
    return stamp;
  }

  /** An increment keeps the deadline that the counter has. */
  long add(Key key, long delta) {
    Timing timing = VisibleVersions.timing(table.get(key), clock.epochMillis());
    return add(key, nextStamp(key), timing, delta);
  }

  private long add(Key key, long stamp, Timing timing, long delta) {
    DotSet seen = state.seen(key);
    Dot dot = state.add(key, stamp, timing, delta);
    note(key, dot);
    listener.added(dot, key, stamp, delta, seen);
    return stamp;
  }

  /** The deadline of a TTL that begins now. */
  long deadline(Duration ttl) {
    long now = clock.epochMillis();
    long deadline = now + ttl.toMillis();
    return deadline < now ? Version.NO_DEADLINE : deadline;
  }

  /** Gives what shows of a key another deadline. Its value stays as old as it is. */
  long retime(Key key, long deadline) {
    List<Version> versions = table.get(key);
    long stamp = nextStamp(key);
    Optional<Version> collection =
        VisibleVersions.of(versions, clock.epochMillis(), false).stream()
            .filter(Version::isHeader)
            .findFirst();
    if (collection.isPresent()) {
      Header header = new Header(collection.get().header().orElseThrow().type(), stamp);
      return header(key, collection.get().stamp(), header, deadline);
    }
    Optional<Version> value = VisibleVersions.value(versions, clock.epochMillis());
    if (value.isPresent()) {
      DotSet replaced = Version.dots(versions, version -> !version.isCounter());
      Dot dot =
          state.set(key, Replaced.of(replaced), value.get().stamp(), deadline, value.get().value());
      note(key, dot);
      listener.wrote(dot, key, value.get().stamp(), false, replaced);
    }
    if (versions.stream().anyMatch(version -> version.isCounter() && !version.isCancelled())) {
      add(key, stamp, new Timing(deadline, stamp), 0);
    }
    return value.map(Version::stamp).orElse(stamp);
  }

  private void note(Key key, Dot dot) {
    unsent.merge(key, DotSet.of(dot), DotSet::union);
    ofOperation = ofOperation.union(dot);
  }

  /** Milliseconds and a count, later than all stamps that this replica knows of the key. */
  long nextStamp(Key key) {
    return nextStamp(table.get(key));
  }

  private long nextStamp(List<Version> versions) {
    long seen = lastStamp;
    for (Version version : versions) {
      seen = Math.max(seen, version.stamp());
    }
    long now = clock.epochMillis();
    long stamp = Math.max(Version.stampAt(now), seen + 1);
    if (stamp < Version.stampAt(now + FAST_CLOCK_MILLIS)) {
      lastStamp = stamp;
    }
    return stamp;
  }
}
