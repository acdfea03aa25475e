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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/**
 * The replicated state of a partition: a version vector, and the versions of all keys. It is a
 * state-based CRDT. Not thread-safe.
 *
 * <p><b>Why replicas converge.</b> Of each key, a replica always has the newest writes in its
 * causal context: the version vector plus the key's open context. States travel whole, so this
 * holds after each merge, even if messages are reordered or duplicated. Replicas with equal vectors
 * and equal open context have equal keys.
 */
public final class PartitionState {
  /** The size of the keys at which a message ends. */
  static final long MAX_BYTES = 128 << 10;

  private static final long MAX_MESSAGE = 33 << 20;
  private static final int ONE_BY_ONE = 100;

  /** The maximum number of keys that a page may delete from a storage engine in one step. */
  private static final int DELETED_BY_PAGE = 2_000;

  private static final int METADATA_KEYS = 1_000;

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
   * @param writer the ID in this replica's dots; no other replica may ever use it
   * @param recentBytes the memory for writes that can be resent without a full sync; it may change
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

  /** The dots of all writes that this replica has merged. */
  public DotSet versionVector() {
    return versionVector;
  }

  /** The versions of a key, with their open context. */
  public KeyVersions get(Key key) {
    return new KeyVersions(table.contents().get(key), seen(key).without(versionVector));
  }

  /** The causal context of a key: the dots of all writes that its versions reflect. */
  public DotSet seen(Key key) {
    return versionVector.union(contexts.of(key));
  }

  /** The causal context for a client, with which a later write replaces what was read. */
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

  /** Whether this many elements of a collection should be deleted by one write. */
  public boolean deletesAtOnce(int elements) {
    return elements > rules.deletedOneByOne(ONE_BY_ONE);
  }

  /**
   * Deletes the elements of a key's collections by one write. Returns nothing if there is too much
   * that has to stay.
   *
   * @param others those that stay
   * @param whenDone learns of the write before any further read, which may fail
   */
  public Optional<Dot> deleteElements(Key owner, Set<Key> others, Consumer<Dot> whenDone) {
    Dot dot = new Dot(writer, count + 1);
    Key row = TableKeys.deletion(owner, dot);
    if (!deletions.delete(row, others)) {
      return Optional.empty();
    }
    count++;
    versionVector = versionVector.union(dot);
    recent.add(dot, row);
    whenDone.accept(dot);
    deletions.add(deletions.present(row, DotSet.of(dot)));
    return Optional.of(dot);
  }

  private void put(Key key, List<Version> versions) {
    table.put(key, versions);
    index(key, versions);
  }

  private void index(Key key, List<Version> versions) {
    for (Version version : versions) {
      if (version.isCancelled()) {
        cancellations.add(version.cancellation(), key);
      } else if (version.isTombstone()) {
        tombstones.add(version.dot(), key);
      }
    }
  }

  /**
   * Drops the expired versions of a key, but may leave a tombstone of its last value. Their dots
   * stay in the version vector, so no replica brings them back.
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

  /**
   * Merges the states of some keys. Returns this writer's values that {@link Merge#replaced} finds.
   */
  public Map<Key, Version> merge(Put put) {
    Map<Key, Version> replaced = new TreeMap<>();
    DotSet after = versionVector;
    for (Put.Item item : put.items()) {
      recent.add(item.brings().without(after), item.key());
      after = after.union(rules.learned(item.brings(), put.versionVector()));
    }
    // an engine may fail between two keys, and then the vector stays as it is
    DotSet certain = table.isInEngine() ? versionVector : after;
    for (Put.Item item : states(put)) {
      merge(item, put.versionVector(), certain)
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
    if (versionVector.containsAll(put.brings())) {
      return List.of();
    }
    if (!table.isInEngine()) {
      return deletions.take(put, rules).itemsWith(table, rules);
    }
    // A read may fail, so none comes between the removal and the collection's context, which is
    // last.
    List<Put.Item> items =
        Page.of(put).itemsWith(table, rules, CollectionDeletions.replacedBy(put, rules));
    items
        .subList(0, items.size() - 1)
        .forEach(item -> merge(item, put.versionVector(), versionVector));
    deletions.take(put, rules);
    return List.of(items.getLast());
  }

  /** Merges one key. {@code after} is the version vector after the whole message. */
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

  /** The messages that replicate these writes, each of bounded size. */
  public List<Put> statesOf(Map<Key, DotSet> writes) {
    return statesOf(writes, Long.MAX_VALUE, Long.MAX_VALUE, new HashSet<>(), (_, _) -> {});
  }

  /**
   * Like {@link #statesOf(Map)}, but passes to {@code rest} the writes beyond {@code maxBytes}, and
   * those above {@code largest}.
   *
   * @param tooLarge remembers the keys above a limited {@code largest}, so that they are read once
   */
  public List<Put> statesOf(
      Map<Key, DotSet> writes,
      long maxBytes,
      long largest,
      Set<Key> tooLarge,
      BiConsumer<Key, DotSet> rest) {
    List<Put> puts = new ArrayList<>();
    List<Put.Item> items = new ArrayList<>(writes.size());
    long bytes = 0;
    for (Map.Entry<Key, DotSet> write : writes.entrySet()) {
      if (TableKeys.isDeletion(write.getKey())) {
        puts.add(deletions.get(write.getKey(), write.getValue()));
        continue;
      }
      Key key = write.getKey();
      if (bytes >= maxBytes || (largest < Long.MAX_VALUE && tooLarge.contains(key))) {
        rest.accept(key, write.getValue());
        continue;
      }
      Put.Item item = item(key, write.getValue());
      if (item.bytes() <= largest) {
        items.add(item);
        bytes += item.bytes();
        tooLarge.remove(key);
      } else {
        rest.accept(key, write.getValue());
        tooLarge.add(key);
      }
    }
    if (writes.isEmpty() || !items.isEmpty()) { // their causal contexts may include the deletions
      puts.addAll(Put.divided(versionVector, items, rules.sentAtOnce(MAX_BYTES)));
    }
    return puts;
  }

  /** The present states of these keys. Has no items if they are too large for a message. */
  public Put statesOf(List<Key> keys) {
    List<Put.Item> items = keys.stream().map(key -> item(key, DotSet.NONE)).toList();
    return new Put(versionVector, Put.bytes(items) > MAX_MESSAGE ? List.of() : items);
  }

  /** The present state of a key. */
  Put.Item item(Key key, DotSet brings) {
    return new Put.Item(key, rules.sent(get(key)), brings);
  }

  /**
   * A hash of all open context. If two replicas have equal version vectors and different hashes,
   * one of them knows of writes that were lost with their writer. Only that replica can send them.
   */
  public int openHash() {
    return contexts.hash();
  }

  /**
   * The states that another replica lacks, of at most {@code limit} keys. Empty if it needs a
   * {@linkplain #fullSync full sync}.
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
        .map(keys -> new MissedKeys(this, keys, missing, rules.sentAtOnce(MAX_BYTES)));
  }

  /**
   * Drops the metadata of writes that every replica has.
   *
   * @param known all writes that any other replica has reported
   * @param needless the part of {@code dots} that departed nodes have too, which may come back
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
                  dots.contains(version.cancellation()),
                  versionVector.containsAll(known.of(version.dot().writer()))));
      put(key, versions);
    }
  }

  /** How many writes some replica may lack. */
  public int recentWrites() {
    return recent.size();
  }

  /**
   * All that a restart needs besides the table, in at least one page without versions: the version
   * vector, the open context, and the keys with tombstones or cancelled entries.
   */
  public List<Page> metadata() {
    Map<Key, DotSet> keys = contexts.byKey();
    tombstones.forEachKey(key -> keys.putIfAbsent(key, DotSet.NONE));
    cancellations.forEachKey(key -> keys.putIfAbsent(key, DotSet.NONE));
    Page empty =
        new Page(versionVector, contexts.ranges(), Optional.empty(), Optional.empty(), List.of());
    List<Page> pages = new ArrayList<>(List.of(empty));
    keys.entrySet().stream()
        .map(each ->
            new Put.Item(each.getKey(), new KeyVersions(List.of(), each.getValue()), DotSet.NONE))
        .gather(Gatherers.windowFixed(METADATA_KEYS))
        .forEach(items -> pages.add(empty.with(items)));
    return pages;
  }

  /** The approximate heap size of the {@link #metadata}. */
  public long metadataBytes() {
    return tombstones.bytes() + cancellations.bytes() + openContextBytes();
  }

  public long openContextBytes() {
    return 2L * RecentWrites.BYTES_EACH * contexts.size();
  }

  /** Takes a page of {@link #metadata}, after the table was restored. */
  public void restore(Page metadata) {
    versionVector = metadata.versionVector();
    metadata.open().forEach(range -> contexts.add(range, versionVector));
    for (Put.Item item : metadata.items()) {
      contexts.keep(item.key(), item.state().open(), versionVector);
      index(item.key(), table.get(item.key()));
    }
  }

  /** The part of a page to merge first, if the whole would put too many deletions into the heap. */
  public Optional<Page> firstPart(Page page) {
    return table.isInEngine() ? page.firstPart(table, rules, DELETED_BY_PAGE) : Optional.empty();
  }

  /** Begins to send all keys, as of now. */
  public FullSync fullSync() {
    return new FullSync(versionVector, table.view(), contexts.ranges(), contexts.byKey());
  }

  /**
   * Merges a page of a full sync, which also deletes keys that the sender has deleted. Returns
   * false, and does nothing, if the page before it is missing.
   */
  public boolean merge(Page page) {
    if (!contexts.precede(page, versionVector)) {
      return false;
    }
    page.itemsWith(table, rules).forEach(item -> merge(item, page.versionVector(), versionVector));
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
