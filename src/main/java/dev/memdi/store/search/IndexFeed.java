package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.engine.EngineException;
import dev.memdi.search.SearchException;
import dev.memdi.search.StoredIndex;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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

  private final IndexHost host;
  private final Table table;
  private final Consumer<EngineException> damaged;
  private volatile List<IndexHandle> handles = List.of();
  private boolean definitionsChanged;
  private long opened;

  /** An indexer calls {@code damaged} when it finds that the storage engine is damaged. */
  public IndexFeed(IndexHost host, Table table, Consumer<EngineException> damaged) {
    this.damaged = damaged;
    this.host = host;
    this.table = table;
  }

  /** Takes each change of the table: the key's new value, or its removal. */
  public void changed(StoredValue change, List<Cause> causes, boolean wasAbsent) {
    definitionsChanged |= change.startsWith(StoredIndex.PREFIX);
    List<IndexHandle> all = handles;
    for (int i = 0; i < all.size() && follows(causes); i++) {
      all.get(i).changed(change, wasAbsent);
    }
  }

  private boolean follows(List<Cause> causes) {
    return (host.rules().followsExpiry() || !causes.contains(Cause.EXPIRED))
        && (host.rules().followsFieldExpiry() || !causes.contains(Cause.HEXPIRED));
  }

  /** A snapshot or a resharding has filled the table without reporting its changes. */
  public void replaced() {
    definitionsChanged = true;
    if (host.rules().reconcilesAfterSnapshot()) {
      handles.forEach(IndexHandle::markAll);
    }
  }

  /**
   * Opens and closes indexes, on the store's own thread. Only an open shard has any: a loading one
   * may have the revision of a key without all its elements.
   */
  public void followDefinitions(ActorContext<?> store, boolean isOpen) {
    if (isOpen ? !definitionsChanged : handles.isEmpty()) {
      return;
    }
    definitionsChanged = false;
    Map<Bytes, IndexHandle> obsolete = new LinkedHashMap<>();
    handles.forEach(handle -> obsolete.put(handle.stored().name(), handle));
    List<StoredValue> keys = new ArrayList<>();
    if (isOpen) {
      table.scan(StoredIndex.PREFIX, null, key -> key.isCollection() || keys.add(key));
    }
    List<IndexHandle> present = new ArrayList<>();
    for (StoredValue key : keys) {
      try {
        StoredIndex stored = StoredIndex.decode(key.string(table.elements().cells()));
        IndexHandle known = obsolete.get(stored.name());
        if (known != null && known.adopt(stored)) {
          obsolete.remove(stored.name());
          present.add(known);
        } else {
          present.add(new IndexHandle(store, opened++, host, stored, damaged));
        }
      } catch (MalformedBytesException | SearchException e) { // a restore stores unchecked values
        LOG.warn("shard {}: ignoring an unreadable search index: {}", host.shard(), e.getMessage());
      }
    }
    obsolete.values().forEach(handle -> handle.close(store));
    publish(present);
  }

  /** The index with that name or alias. */
  public @Nullable IndexHandle find(Bytes name) {
    return handles.stream().filter(it -> it.stored().isCalled(name)).findFirst().orElse(null);
  }

  /**
   * Passes the present table to the indexers that have new requests. Returns whether changes for
   * others remain.
   *
   * @param isDue whether changes have waited for the {@link #INTERVAL}, and are passed too
   */
  public boolean post(long revision, long stamp, boolean isDue) {
    boolean remain = false;
    List<IndexHandle> all = handles;
    for (int i = 0; i < all.size(); i++) {
      remain |= all.get(i).post(table, revision, stamp, isDue);
    }
    return remain;
  }

  /** Ends running searches, since a store can't stop before its indexers. Thread-safe. */
  public void interrupt() {
    handles.forEach(IndexHandle::interrupt);
  }

  /** The store has stopped, and its indexers before it. */
  public void stopped() {
    if (!handles.isEmpty()) {
      publish(List.of());
    }
  }

  private void publish(List<IndexHandle> present) {
    handles = present;
    host.status().accept(() -> present.stream().map(IndexHandle::status).toList());
  }
}
