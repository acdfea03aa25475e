package dev.memdi.leaderless.core;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.CounterEntry;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * What one replica of a partition holds: its clock, and the versions of all keys. Not thread-safe.
 *
 * <p><b>Why replicas agree.</b> A replica always shows, of each key, the newest of those writes
 * that its clock and the key's open context have. States travel whole, so that holds after each
 * merge, in whatever order messages arrive, and however often. When two clocks are equal, so are
 * the keys.
 */
public final class PartitionState {
  /** The size of the keys at which a message ends. */
  static final long MOST_BYTES = 128 << 10;

  private static final long LARGEST_MESSAGE = 33 << 20;
  private static final int ONE_BY_ONE = 100;

  private final long writer;
  private final LeaderlessRules rules;
  private final KeyTable table;
  private final RecentWrites recent;
  private final LongSupplier recentBytes;
  private final RecentWrites tombstones = new RecentWrites(() -> Long.MAX_VALUE);

  /** The keys with cancelled counter entries, by the write that cancelled them. */
  private final RecentWrites cancellations = new RecentWrites(() -> Long.MAX_VALUE);

  private final KeyContexts contexts;
  private final CollectionDeletions deletions;
  private DotSet versionVector = DotSet.NONE;
  private long count;

  /**
   * @param writer one life of a process; no other replica may ever have it
   * @param recentBytes the memory for writes that can be sent again without a comparison of all
   *     keys; it may change
   */
  public PartitionState(
      long writer, LongSupplier recentBytes, KeyTable table, LeaderlessRules rules) {
    this.writer = writer;
    this.recent = new RecentWrites(recentBytes);
    this.table = table;
    this.rules = rules;
    this.recentBytes = recentBytes;
    this.contexts = new KeyContexts(rules);
    this.deletions = new CollectionDeletions(this, contexts, recentBytes);
  }

  public long writer() {
    return writer;
  }

  public LeaderlessRules rules() {
    return rules;
  }

  public KeyTable table() {
    return table;
  }

  /** All writes that this replica has taken in. */
  public DotSet versionVector() {
    return versionVector;
  }

  /** The versions of a key, with all that they take into account beyond the clock. */
  public KeyVersions get(Key key) {
    return new KeyVersions(table.contents().get(key), seen(key).without(versionVector));
  }

  /** All writes that the versions of a key take into account. */
  public DotSet seen(Key key) {
    return versionVector.union(contexts.of(key));
  }

  /** What a client learns of a key, so that a later write can replace it. */
  public Replaced context(Key key) {
    Key row = TableKeys.of(key);
    return new Replaced(seen(row), table.get(row).stream().filter(Version::isCounter).toList());
  }

  /** Replaces the versions of a key that {@code replaced} has. */
  public Dot set(Key key, Replaced replaced, long stamp, long deadline, Bytes value) {
    return write(key, replaced, dot -> Optional.of(new Version(dot, stamp, deadline, value)));
  }

  /** Adds to a counter. */
  public Dot add(Key key, long stamp, Timing timing, long delta) {
    DotSet seen = seen(key);
    Dot dot = new Dot(writer, ++count);
    wrote(key, dot, seen, CounterEntry.added(table.get(key), dot, stamp, timing, delta));
    return dot;
  }

  /** Deletes the versions of a key that {@code replaced} has. */
  public Dot delete(Key key, Replaced replaced) {
    return write(key, replaced, _ -> Optional.empty());
  }

  /** Replaces the versions of a key that {@code replaced} has by another one, or by nothing. */
  public Dot write(Key key, Replaced replaced, Function<Dot, Optional<Version>> written) {
    Dot dot = new Dot(writer, ++count);
    DotSet seen = seen(key);
    List<Version> versions = replaced.rest(table.get(key), seen, dot, rules);
    written.apply(dot).ifPresent(versions::add);
    wrote(key, dot, seen.union(replaced.writes()), versions);
    return dot;
  }

  private void wrote(Key key, Dot dot, DotSet seen, List<Version> versions) {
    put(key, versions);
    versionVector = versionVector.union(dot);
    recent.add(dot, key);
    contexts.keep(key, seen, versionVector);
  }

  /** Whether so many elements of a collection are better deleted by one write. */
  public boolean deletesAtOnce(int elements) {
    return elements > rules.deletedOneByOne(ONE_BY_ONE);
  }

  /**
   * Deletes the elements of a key's collections by one write. Returns nothing if there is too much
   * that has to stay.
   *
   * @param others those that stay
   */
  public Optional<Dot> deleteElements(Key owner, Set<Key> others) {
    Dot dot = new Dot(writer, count + 1);
    Key row = TableKeys.deletion(owner, dot);
    if (!deletions.delete(row, others)) {
      return Optional.empty();
    }
    count++;
    versionVector = versionVector.union(dot);
    recent.add(dot, row);
    deletions.add(deletions.present(row, DotSet.of(dot)));
    return Optional.of(dot);
  }

  private void put(Key key, List<Version> versions) {
    table.put(key, versions);
    for (Version version : versions) {
      if (version.isCancelled()) {
        cancellations.add(cancelledBy(version), key);
      } else if (version.isTombstone()) {
        tombstones.add(version.dot(), key);
      }
    }
  }

  private static Dot cancelledBy(Version cancelled) {
    return cancelled.counter().orElseThrow().cancelledBy().orElseThrow();
  }

  /**
   * Drops what has expired of a key, but may leave a tombstone of its last value. What is dropped
   * counts as seen, so nobody brings it back.
   *
   * @param mayHide whether an older value may still arrive, which that write would have hidden
   */
  public void expire(Key key, long now, Predicate<Dot> mayHide) {
    List<Version> before = table.get(key);
    List<Version> after = new ArrayList<>(VisibleVersions.unexpired(before, now));
    before.stream()
        .filter(Version::isValue)
        .max(Version.BY_STAMP)
        .filter(last -> last.deadline() <= now && rules.leavesTombstone(mayHide.test(last.dot())))
        .filter(last -> last.isTombstone() || tombstones.bytes() < recentBytes.getAsLong())
        .ifPresent(last -> after.add(last.tombstone()));
    put(key, after);
  }

  public boolean hasTombstones() {
    return tombstones.bytes() > 0;
  }

  /** Returns the keys with tombstones of these writes, once. */
  public List<Key> takeTombstones(DotSet stable) {
    return tombstones.take(stable);
  }

  /** Takes in the states of some keys. Returns own writes that {@link Merge#replaced} finds. */
  public Map<Key, Version> merge(Put put) {
    Map<Key, Version> replaced = new TreeMap<>();
    DotSet after = versionVector;
    for (Put.Item item : put.items()) {
      recent.add(item.brings().without(after), item.key());
      after = after.union(rules.learned(item.brings(), put.versionVector()));
    }
    for (Put.Item item : states(put)) {
      merge(item, put.versionVector(), after)
          .ifPresent(version -> replaced.put(item.key(), version));
    }
    versionVector = after;
    if (put.isDeletion()) {
      contexts.close(Page.of(put));
    }
    contexts.close(versionVector);
    return replaced;
  }

  /** The states to merge. A deletion is one of all elements, and counts once. */
  private List<Put.Item> states(Put put) {
    if (!put.isDeletion()) {
      return put.items();
    }
    return versionVector.containsAll(put.brings())
        ? List.of()
        : deletions.take(put, rules).itemsWith(table);
  }

  /** {@code after} is the clock when all that came with the item is merged. */
  private Optional<Version> merge(Put.Item item, DotSet theirVector, DotSet after) {
    Key key = item.key();
    DotSet mine = seen(key);
    DotSet theirs = theirVector.union(item.state().open());
    List<Version> before = table.get(key);
    List<Version> joined = Merge.versions(before, mine, item.state().versions(), theirs, rules);
    if (!joined.equals(before)) {
      put(key, joined);
    }
    DotSet seen = mine.union(theirs);
    boolean isCollection = TableKeys.isCollection(key); // its elements may have come with it
    DotSet kept = isCollection ? rules.countsForElements(seen) : seen;
    contexts.keep(key, kept, isCollection ? versionVector : after);
    return Merge.replaced(before, joined, writer);
  }

  /** What to send after these writes, in messages of some size. */
  public List<Put> statesOf(Map<Key, DotSet> writes) {
    List<Put> puts = new ArrayList<>();
    List<Put.Item> items = new ArrayList<>(writes.size());
    writes.forEach((key, dots) -> {
      if (TableKeys.isDeletion(key)) {
        puts.add(deletions.get(key, dots));
      } else {
        items.add(item(key, dots));
      }
    });
    if (puts.isEmpty() || !items.isEmpty()) { // these may take the deletions into account
      puts.addAll(Put.divided(versionVector, items, rules.sentAtOnce(MOST_BYTES)));
    }
    return puts;
  }

  /** What this replica has of these keys. Without any keys if that is too much for a message. */
  public Put statesOf(List<Key> keys) {
    List<Put.Item> items = keys.stream().map(key -> item(key, DotSet.NONE)).toList();
    return new Put(versionVector, Put.bytes(items) > LARGEST_MESSAGE ? List.of() : items);
  }

  /** The present state of a key. */
  Put.Item item(Key key, DotSet brings) {
    return new Put.Item(key, rules.sent(get(key)), brings);
  }

  /**
   * A number for all open context. Where the clocks of two replicas are equal and this is not, one
   * of them knows of writes that were lost with their writer. Nobody else can send these.
   */
  public int openHash() {
    return contexts.hash();
  }

  /**
   * The states that another replica lacks, of at most {@code limit} keys. Empty if all keys have to
   * be {@linkplain #fullSync compared}.
   *
   * @param theirOpenHash its {@link #openHash}
   */
  public Optional<Put> lackedBy(DotSet theirVector, int theirOpenHash, int limit) {
    if (versionVector.equals(theirVector)
        && openHash() != theirOpenHash
        && rules.sharesOpenContext()) {
      Map<Key, DotSet> keys = new TreeMap<>();
      contexts.byKey().keySet().forEach(key -> keys.put(key, DotSet.NONE));
      List<Put> puts = contexts.areOfKeys() && keys.size() <= limit ? statesOf(keys) : List.of();
      return puts.size() == 1 ? Optional.of(puts.getFirst()) : Optional.empty();
    }
    return keysOf(versionVector.without(theirVector)).map(missed -> missed.next(limit));
  }

  /** The keys of these writes. Empty if any is forgotten. */
  public Optional<MissedKeys> keysOf(DotSet missing) {
    return recent
        .keysOf(missing)
        .filter(deletions::areKnown)
        .or(() -> rules.syncsAllIfForgotten() ? Optional.empty() : Optional.of(Map.of()))
        .map(keys -> new MissedKeys(this, keys, missing, rules.sentAtOnce(MOST_BYTES)));
  }

  /**
   * Every replica has these writes.
   *
   * @param known all writes that any other replica has told of
   * @param needless those that nodes have as well which have left and may come back
   */
  public void heldByAll(DotSet dots, DotSet known, DotSet needless) {
    recent.forget(rules.forgotten(needless));
    deletions.forget(rules.forgotten(needless));
    // a cancellation must stay until every replica knows of it, and all earlier increments are here
    for (Key key : cancellations.take(dots)) {
      List<Version> versions = new ArrayList<>(table.get(key));
      versions.removeIf(version ->
          version.isCancelled()
              && rules.mayForgetCancelled(
                  dots.contains(cancelledBy(version)),
                  versionVector.containsAll(known.of(version.dot().writer()))));
      put(key, versions);
    }
  }

  /** How many writes some replica may lack. */
  public int recentWrites() {
    return recent.size();
  }

  /** Begins to send all keys, as of now. */
  public FullSync fullSync() {
    return new FullSync(versionVector, table.view(), contexts.ranges(), contexts.byKey());
  }

  /**
   * Takes in all keys of a range, also those that the sender does not have any more. Returns false
   * if the page before it is missing: then nothing is done.
   */
  public boolean merge(Page page) {
    if (!contexts.precede(page, versionVector)) {
      return false;
    }
    page.itemsWith(table).forEach(item -> merge(item, page.versionVector(), versionVector));
    for (Range range : page.open()) {
      contexts.add(page.last().map(range::upTo).orElse(range), versionVector);
    }
    if (page.last().isPresent()) {
      contexts.add(new Range(page.last().get(), page.versionVector()), versionVector);
    } else {
      versionVector = versionVector.union(page.versionVector());
    }
    contexts.close(page);
    contexts.close(versionVector);
    return true;
  }
}
