package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.config.Settings;
import dev.memdi.search.StoredIndex;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/** The store's side of one search index: it collects dirty keys and requests for the indexer. */
public final class IndexHandle {
  private final SearchRules rules;
  private final IndexScope scope;
  private final IndexInbox inbox = new IndexInbox();
  private final IndexMemory.Account account;
  private final Indexer indexer;
  private final ActorRef<Runnable> actor;
  private final IndexFeed feed;
  private final ActorContext<?> store;

  /** The index from before {@code FT.ALTER}, which stays current while this one is built. */
  private @Nullable IndexHandle predecessor;

  private StoredIndex stored;
  private IndexUpdate collected;
  private long created;
  private long removed;
  private long replayed;
  private long postedRevision;
  private long expiredUntil; // no lock can revive a document with a deadline up to then
  private long postedStamp;

  /** When an expired key was last removed without being marked. No search gets an earlier stamp. */
  private long unmarkedAt;

  private final AtomicInteger unanswered = new AtomicInteger();

  /** The indexer is a child of the store, so a storage engine is never closed under it. */
  IndexHandle(
      ActorContext<?> store,
      long number,
      IndexHost host,
      StoredIndex stored,
      IndexMemory.Origin origin,
      IndexFeed feed) {
    this.rules = host.rules();
    this.feed = feed;
    this.store = store;
    this.account = host.memory().open(host, stored, origin, inbox::wake);
    this.stored = account.share(stored);
    this.scope = account.parsed().scope();
    this.indexer = new Indexer(host, inbox, account, () -> feed.fellBehind(this), feed::damaged);
    this.actor =
        store.spawn(
            behavior(indexer),
            "indexer-" + number,
            DispatcherSelector.fromConfig(Settings.INDEXERS));
    this.collected = new IndexUpdate(rules);
    inbox.wakeBy(() -> actor.tell(indexer::runSlice));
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

  /**
   * An indexer gets the request with the next {@link IndexFeed#post}.
   *
   * @param stamp one at which its prefixes had no lock
   */
  public PendingSearch ask(
      IndexRequest request, long stamp, long arrivedNanos, Consumer<@Nullable IndexAnswer> done) {
    expiredUntil = Math.max(expiredUntil, stamp);
    var search =
        new PendingSearch(request, stored, account.parsed().definition(), arrivedNanos, done);
    if (predecessor == null || search.isInfo() || isReady()) {
      collect(search);
    } else {
      predecessor.expiredUntil = Math.max(predecessor.expiredUntil, stamp);
      predecessor.collect(search.orElse(() -> feed.onStore(() -> collect(search))));
    }
    return search;
  }

  private void collect(PendingSearch search) {
    if (isClosed()) {
      search.done().accept(null);
    } else {
      unanswered.incrementAndGet();
      collected.requests.add(search.onEnd(unanswered::decrementAndGet));
      feed.activate(this);
    }
  }

  /** Takes over an index that can answer on the old fields until this one is built. */
  void succeed(IndexHandle before) {
    List<Bytes> old = before.stored.arguments();
    boolean hasOldFields =
        stored.identity() == before.stored.identity()
            && stored.arguments().size() >= old.size()
            && stored.arguments().subList(0, old.size()).equals(old);
    if (hasOldFields) {
      if (before.isReady()) {
        before.closePredecessor();
        predecessor = before;
        return;
      }
      predecessor = before.predecessor;
      before.predecessor = null;
    }
    before.close();
  }

  @Nullable IndexHandle predecessor() {
    return predecessor;
  }

  /** Whether its predecessor has become needless, useless, or too costly. */
  boolean outlivesPredecessor() {
    return predecessor != null
        && (isReady()
            || predecessor.status().state() == IndexStatus.State.FAILED
            || account.isNearlyFull());
  }

  void closePredecessor() {
    if (predecessor != null) {
      predecessor.close();
      predecessor = null;
    }
  }

  private boolean isReady() {
    return status().state() == IndexStatus.State.READY;
  }

  /** The answer to a request that the indexer has not reached in time. */
  public IndexAnswer timeout(PendingSearch search) {
    return search.answer(status().timeout());
  }

  /** Takes a newer definition, unless it needs another index. Returns whether it did. */
  boolean adopt(StoredIndex newer) {
    boolean fits =
        newer.identity() == stored.identity()
            && newer.name().equals(stored.name())
            && newer.arguments().equals(stored.arguments());
    stored = fits ? account.share(newer) : stored;
    return fits;
  }

  /** Takes the change of a key in database 0 that has one of its prefixes. */
  void changed(StoredValue change, boolean wasAbsent, boolean keepsRevision) {
    if (!wasAbsent || scope.hasType(change)) {
      created += wasAbsent ? 1 : 0;
      removed += change.isRemoval() ? 1 : 0;
      if (keepsRevision) {
        collected.markContinued(new Key(change.key()));
      } else {
        collected.mark(new Key(change.key()));
      }
      feed.activate(this);
    }
  }

  /**
   * Takes the removal of an expired key, which the index hides by itself. Returns false if it must
   * be marked, since a request already has an earlier stamp.
   */
  boolean expired(long stamp) {
    if (!collected.requests.isEmpty() && stamp > expiredUntil) {
      return false;
    }
    removed++;
    unmarkedAt = Math.max(unmarkedAt, stamp);
    feed.activate(this);
    return true;
  }

  /** The latest change is older than the replica. */
  void countReplayed() {
    replayed++;
  }

  void markAll() {
    collected.markAll();
    feed.activate(this);
  }

  /** See {@link IndexFeed#post}. */
  boolean post(Table table, long revision, long stamp, boolean isDue) {
    boolean hasRequests = !collected.requests.isEmpty();
    // The view of a long build would retain each value that is overwritten, under any prefix.
    boolean hasNews =
        collected.hasChanges()
            || postedStamp < unmarkedAt
            || (revision != postedRevision && status().progress() < 1);
    if (hasRequests || hasNews) {
      IndexMemory.Turnover turnover = new IndexMemory.Turnover(created, removed, replayed);
      account.expect(turnover);
      // Under a lock, the view may lack keys that its stamp does not hide. No request may use it.
      boolean lacksKeys = Math.max(expiredUntil, stamp) < unmarkedAt;
      if (hasRequests || (isDue && (!lacksKeys || unanswered.get() == 0))) {
        if (hasRequests && lacksKeys) {
          collected.markAll();
          unmarkedAt = 0;
        }
        expiredUntil = Math.max(expiredUntil, stamp);
        postedStamp = expiredUntil;
        collected.setView(
            new DocumentView(scope, table.view(revision), revision, expiredUntil, turnover));
        inbox.post(collected);
        collected = new IndexUpdate(rules);
        postedRevision = revision;
        return postedStamp < unmarkedAt;
      }
    }
    return hasNews;
  }

  /** Whether it needs no {@link #post} until a change or request arrives, or it falls behind. */
  boolean isIdle() {
    return !collected.hasChanges() && postedStamp >= unmarkedAt && status().progress() == 1;
  }

  boolean isClosed() {
    return inbox.isClosed();
  }

  IndexStatus status() {
    return indexer.status();
  }

  /** Thread-safe. */
  void interrupt() {
    inbox.close();
  }

  /** Its definition was deleted. */
  void drop() {
    account.dropped();
    close();
  }

  void close() {
    closePredecessor();
    interrupt();
    collected.discard();
    store.stop(actor);
  }
}
