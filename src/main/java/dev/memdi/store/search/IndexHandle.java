package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.config.Settings;
import dev.memdi.engine.EngineException;
import dev.memdi.search.StoredIndex;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The store's side of one search index: it collects dirty keys and requests for the indexer. */
public final class IndexHandle {
  private final SearchRules rules;
  private final IndexScope scope;
  private final IndexInbox inbox = new IndexInbox();
  private final IndexMemory.Account account;
  private final Indexer indexer;
  private final ActorRef<Runnable> actor;
  private StoredIndex stored;
  private IndexUpdate collected;
  private long created;
  private long removed;
  private long postedRevision;

  /** The indexer is a child of the store, so a storage engine is never closed under it. */
  IndexHandle(
      ActorContext<?> store,
      long number,
      IndexHost host,
      StoredIndex stored,
      Consumer<EngineException> damaged) {
    this.rules = host.rules();
    this.stored = stored;
    var definition = stored.definition();
    this.scope = IndexScope.of(definition);
    this.account = host.memory().open(host, stored, inbox::wake);
    this.indexer = new Indexer(host, definition, inbox, account, damaged);
    this.actor =
        store.spawn(
            behavior(indexer),
            "indexer-" + number,
            DispatcherSelector.fromConfig(Settings.INDEXERS));
    this.collected = new IndexUpdate(rules);
    inbox.wakeBy(() -> actor.tell(indexer::runSlice));
    collected.markAll();
  }

  private static Behavior<Runnable> behavior(Indexer indexer) {
    return Behaviors.receive(Runnable.class)
        .onAnyMessage(slice -> {
          slice.run();
          return Behaviors.same();
        })
        .onSignal(
            PostStop.class,
            _ -> {
              indexer.close();
              return Behaviors.same();
            })
        .build();
  }

  public StoredIndex stored() {
    return stored;
  }

  public List<Bytes> prefixes() {
    return scope.prefixes();
  }

  /** The indexer gets the request with the next {@link IndexFeed#post}. */
  public void ask(PendingSearch search) {
    collected.requests.add(search);
  }

  /** Takes a definition of the same name, unless it needs another index. Returns whether it did. */
  boolean adopt(StoredIndex newer) {
    boolean fits =
        newer.identity() == stored.identity() && newer.arguments().equals(stored.arguments());
    stored = fits ? newer : stored;
    return fits;
  }

  void changed(StoredValue change, boolean wasAbsent) {
    if (scope.hasName(change) && (!wasAbsent || scope.hasType(change))) {
      created += wasAbsent ? 1 : 0;
      removed += change.isRemoval() ? 1 : 0;
      collected.mark(new Key(change.key()));
    }
  }

  void markAll() {
    collected.markAll();
  }

  /** See {@link IndexFeed#post}. */
  boolean post(Table table, long revision, long stamp, boolean isDue) {
    boolean hasRequests = !collected.requests.isEmpty();
    // The view of a long build would retain each value that is overwritten, under any prefix.
    boolean hasNews =
        collected.hasChanges() || (revision != postedRevision && status().progress() < 1);
    if (hasRequests || hasNews) {
      IndexMemory.Turnover turnover = new IndexMemory.Turnover(created, removed);
      account.expect(turnover);
      if (hasRequests || isDue) {
        collected.setView(new DocumentView(scope, table.view(revision), revision, stamp, turnover));
        inbox.post(collected);
        collected = new IndexUpdate(rules);
        postedRevision = revision;
        return false;
      }
    }
    return hasNews;
  }

  IndexStatus status() {
    return indexer.status();
  }

  /** Thread-safe. */
  void interrupt() {
    inbox.close();
  }

  void close(ActorContext<?> store) {
    interrupt();
    collected.discard();
    store.stop(actor);
  }
}
