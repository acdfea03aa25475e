package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.engine.EngineException;
import dev.memdi.search.SearchException;
import dev.memdi.search.StoredIndex;
import dev.memdi.store.search.IndexMemory.Origin;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a search index for each definition in a replica's table, and passes changes to them. Like
 * the table, it belongs to the store or to its long run.
 */
public final class IndexFeed {
  /** How long changes wait without a search. Each view makes the next writes copy tree nodes. */
  public static final Duration INTERVAL = Duration.ofMillis(20);

  private static final Logger LOG = LoggerFactory.getLogger(IndexFeed.class);

  /** An index, and the revision of its definition's key when that was last read. */
  private record Known(IndexHandle handle, long revision) {}

  private final IndexHost host;
  private final Table table;
  private final LongSupplier stamp;
  private final Executor store;
  private final Consumer<EngineException> damaged;
  private volatile List<IndexHandle> handles = List.of(); // also the predecessors
  private List<IndexHandle> altered = List.of(); // those with a predecessor
  private Map<Bytes, Known> byName = Map.of();
  private PrefixTable byPrefix = new PrefixTable(List.of());

  /** Only these are visited after a write, so that idle indexes cost it nothing. */
  private final Set<IndexHandle> active = new LinkedHashSet<>();

  private final Queue<IndexHandle> fallenBehind = new ConcurrentLinkedQueue<>();
  private boolean definitionsChanged;
  private boolean hasOldDefinitions; // among the changed ones: they existed before this store
  private boolean isLoading;
  private boolean needsRebuild;
  private boolean renews;
  private long opened;

  /**
   * An indexer calls {@code damaged} when it finds that the storage engine is damaged.
   *
   * @param stamp that of the entry that is being applied
   */
  public IndexFeed(
      IndexHost host,
      Table table,
      LongSupplier stamp,
      Executor store,
      Consumer<EngineException> damaged) {
    this.stamp = stamp;
    this.store = store;
    this.damaged = damaged;
    this.host = host;
    this.table = table;
  }

  /** Takes each change of the table: the key's new value, or its removal. */
  public void changed(
      StoredValue change, List<Cause> causes, boolean wasAbsent, boolean hadExpired) {
    if (follows(causes)) {
      offer(change, wasAbsent, false, hadExpired);
    }
  }

  /** Takes each key that a resharding has written or removed. */
  public void loaded(StoredValue change, @Nullable StoredValue before) {
    isLoading = true;
    boolean continues = before != null && before.revision() == change.revision();
    offer(change, before == null, continues && host.rules().followsContinuedLoads(), false);
  }

  private void offer(
      StoredValue change, boolean wasAbsent, boolean keepsRevision, boolean hadExpired) {
    if (change.startsWith(StoredIndex.PREFIX)) {
      definitionsChanged = true;
      hasOldDefinitions |= isReplaying();
    }
    PrefixTable.Entry entry = byPrefix.longestPrefixOf(change);
    if (entry != null && IndexScope.isInFirstDatabase(change)) {
      boolean isReplayed = isReplaying();
      for (; entry != null; entry = entry.shorter) {
        for (int i = 0; i < entry.indexes.size(); i++) {
          IndexHandle index = entry.indexes.get(i);
          if (!hadExpired || !index.expired(stamp.getAsLong())) {
            index.changed(change, wasAbsent, keepsRevision);
          }
          if (isReplayed) {
            index.countReplayed();
          }
        }
      }
    }
  }

  private boolean isReplaying() {
    return isLoading || stamp.getAsLong() < host.startedAt();
  }

  void activate(IndexHandle handle) {
    active.add(handle);
  }

  /** Like {@link #activate}, from any thread. */
  void fellBehind(IndexHandle handle) {
    fallenBehind.add(handle);
  }

  private boolean follows(List<Cause> causes) {
    return (host.rules().followsExpiry() || !causes.contains(Cause.EXPIRED))
        && (host.rules().followsFieldExpiry() || !causes.contains(Cause.HEXPIRED));
  }

  /** Runs a task on the store's thread, and then {@link #post}. Thread-safe. */
  void onStore(Runnable task) {
    store.execute(task);
  }

  void damaged(EngineException cause) {
    damaged.accept(cause);
  }

  /** A snapshot has filled the table without reporting its changes. */
  public void replaced() {
    definitionsChanged = true;
    hasOldDefinitions = true;
    needsRebuild |= isLoading; // a revision does not tell whether its key had all elements
    handles.forEach(IndexHandle::countReplayed);
    if (host.rules().reconcilesAfterSnapshot()) {
      handles.forEach(IndexHandle::markAll);
    }
  }

  /** Builds each index again, without deleted documents. The old one answers meanwhile. */
  public void renew() {
    renews = true;
    definitionsChanged = true;
    hasOldDefinitions = true;
  }

  /** Opens and closes indexes, on the store's own thread. A retired shard has none. */
  public void followDefinitions(ActorContext<?> context, ShardLifecycle lifecycle) {
    if (needsRebuild || (lifecycle.isRetired() && !handles.isEmpty())) {
      needsRebuild = false;
      byName.values().forEach(known -> known.handle.close());
      byName = Map.of();
      publish();
    }
    if (definitionsChanged && !lifecycle.isRetired()) {
      readDefinitions(context);
      renews = false;
      definitionsChanged = false;
      hasOldDefinitions = false;
    }
    isLoading = lifecycle.isLoading();
  }

  private void readDefinitions(ActorContext<?> context) {
    List<StoredValue> keys = new ArrayList<>();
    table.scan(StoredIndex.PREFIX, null, key -> key.isCollection() || keys.add(key));
    Map<Bytes, Known> present = new LinkedHashMap<>();
    for (StoredValue key : keys) {
      Bytes name = StoredIndex.nameOf(key.key());
      try {
        present.computeIfAbsent(name, _ -> follow(context, key, renews ? null : byName.get(name)));
      } catch (MalformedBytesException | SearchException e) { // a restore stores unchecked values
        LOG.warn("shard {}: ignoring an unreadable search index: {}", host.shard(), e.getMessage());
      }
    }
    byName.forEach((name, before) -> {
      Known now = present.get(name);
      if (now == null) {
        before.handle.drop();
      } else if (!now.handle.equals(before.handle)) {
        now.handle.succeed(before.handle);
      }
    });
    if (!byName.isEmpty() || !present.isEmpty()) {
      byName = present;
      publish();
    }
  }

  private Known follow(ActorContext<?> context, StoredValue key, @Nullable Known known) {
    // Each old shard loads the definition, with a revision of its own log.
    if (known != null && known.revision == key.revision() && !isLoading) {
      return known;
    }
    StoredIndex stored = StoredIndex.decode(key.string(table.elements().cells()));
    if (known != null && known.handle.adopt(stored)) {
      return new Known(known.handle, key.revision());
    }
    boolean isAltered = known != null && known.handle.stored().identity() == stored.identity();
    Origin origin =
        hasOldDefinitions ? Origin.EXISTING : isAltered ? Origin.ALTERED : Origin.CREATED;
    IndexHandle handle = new IndexHandle(context, opened++, host, stored, origin, this);
    handle.markAll();
    return new Known(handle, key.revision());
  }

  /** The index with that name or alias. */
  public @Nullable IndexHandle find(Bytes name) {
    Known named = byName.get(name);
    return named != null
        ? named.handle
        : byName.values().stream()
            .map(Known::handle)
            .filter(it -> it.stored().isCalled(name))
            .findFirst()
            .orElse(null);
  }

  /**
   * Passes the present table to the indexers that have new requests. Returns whether it must be
   * called again soon.
   *
   * @param stamp one at which the shard had no lock
   * @param isDue whether changes have waited for the {@link #INTERVAL}, and are passed too
   */
  public boolean post(long revision, long stamp, boolean isDue) {
    for (IndexHandle behind = fallenBehind.poll(); behind != null; behind = fallenBehind.poll()) {
      active.add(behind);
    }
    if (active.isEmpty() && altered.isEmpty()) {
      return false;
    }
    closePredecessors();
    boolean remain = !altered.isEmpty();
    for (Iterator<IndexHandle> all = active.iterator(); all.hasNext(); ) {
      IndexHandle handle = all.next();
      remain |= !handle.isClosed() && handle.post(table, revision, stamp, isDue);
      if (handle.isClosed() || handle.isIdle()) {
        all.remove();
      }
    }
    return remain;
  }

  private void closePredecessors() {
    if (altered.stream().anyMatch(IndexHandle::outlivesPredecessor)) {
      altered.stream()
          .filter(IndexHandle::outlivesPredecessor)
          .forEach(IndexHandle::closePredecessor);
      publish();
    }
  }

  /** Ends running searches, since a store can't stop before its indexers. Thread-safe. */
  public void interrupt() {
    handles.forEach(IndexHandle::interrupt);
  }

  /** The store has stopped, and its indexers before it. */
  public void stopped() {
    if (!handles.isEmpty()) {
      byName = Map.of();
      publish();
    }
  }

  private void publish() {
    List<IndexHandle> present = byName.values().stream().map(Known::handle).toList();
    altered = present.stream().filter(it -> it.predecessor() != null).toList();
    handles =
        Stream.concat(
                present.stream(),
                altered.stream().flatMap(it -> Stream.ofNullable(it.predecessor())))
            .toList();
    byPrefix = new PrefixTable(handles);
    host.status().accept(() -> present.stream().map(IndexHandle::status).toList());
  }
}
