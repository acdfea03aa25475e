package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.engine.EngineException;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import dev.memdi.search.index.ShardIndex;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one search index of a replica, and answers its requests. An actor calls it off the event
 * loops. It works in short slices, so that a build shares the threads with other indexes.
 *
 * <p>While a request waits, the indexer takes only a bounded number of newer changes. So the wait
 * ends even if the writes are faster than the indexer.
 */
final class Indexer {
  private static final Logger LOG = LoggerFactory.getLogger(Indexer.class);
  private static final long SLICE_NANOS = Duration.ofMillis(5).toNanos();
  private static final long MAX_TIDY_NANOS = Duration.ofMillis(100).toNanos();

  /** A build reserves memory after its first slice, and a restart may begin a thousand builds. */
  private static final int FIRST_SLICE_KEYS = 16;

  /** After a restart, writes wait at most this long for a build to count its documents. */
  private static final long MAX_SIZING_NANOS = Duration.ofSeconds(1).toNanos();

  /** When the index has been behind for this long, {@code FT.INFO} reports that without waiting. */
  private static final long INFO_NANOS = Duration.ofSeconds(1).toNanos();

  private static final long FIRST_RETRY_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long FIRST_RETRY_AFTER_FULL_HEAP_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long FORGET_NANOS = Duration.ofHours(1).toNanos();
  private static final int MAX_DOUBLINGS = 6;

  private static final String OVERSIZED =
      "it does not fit into memdi.limits.memory. Delete data, or raise the limit";

  private final IndexHost host;
  private final Clock clock;
  private final IndexDefinition definition;
  private final long fixedBytes;
  private final Runnable fellBehind;
  private final IndexInbox inbox;
  private final DocumentCounter counter = new DocumentCounter();
  private final Consumer<EngineException> damaged;
  private final IndexMemory.Account account;
  private @Nullable DerivedIndex derived; // null before the first slice, and after a failure
  private @Nullable IndexUpdate current;
  private @Nullable IndexUpdate next;
  private long behindSince;
  private long tidyCredit; // in nanoseconds
  private String failure = "";
  private int failures;
  private long retryAt;
  private boolean isUnready;
  private volatile IndexStatus status;

  /** Calls {@code fellBehind} when the progress of its {@link #status} is no longer 1. */
  Indexer(
      IndexHost host,
      IndexInbox inbox,
      IndexMemory.Account account,
      Runnable fellBehind,
      Consumer<EngineException> damaged) {
    this.damaged = damaged;
    this.host = host;
    this.clock = host.clock();
    this.definition = account.parsed().definition();
    this.fixedBytes = account.parsed().bytesInShard();
    this.fellBehind = fellBehind;
    this.inbox = inbox;
    this.account = account;
    this.retryAt = clock.nanos();
    this.status =
        new IndexStatus(definition.name(), IndexStatus.State.BUILDING, 0, 0, 0, 0, fixedBytes);
    setUnready(true);
  }

  /** Thread-safe. */
  IndexStatus status() {
    return status;
  }

  void runSlice() {
    boolean wasCurrent = status.progress() == 1;
    try {
      takeUpdates();
      openOrClose();
      if (derived != null) {
        work(derived);
      }
    } catch (RuntimeException | LinkageError | VirtualMachineError | AssertionError e) {
      // The index is derived, so no error in it may stop the replica or the actor system.
      backOff(FIRST_RETRY_NANOS);
      fail(e instanceof SearchException ? String.valueOf(e.getMessage()) : e.toString(), e);
      if (e instanceof EngineException engine && engine.isDamage()) {
        damaged.accept(engine);
      }
    }
    setUnready(status.state() != IndexStatus.State.READY);
    if (wasCurrent && status.progress() < 1) {
      fellBehind.run();
    }
    if (status.state() == IndexStatus.State.FAILED) {
      account.sized(null);
    }
    if (derived == null) {
      refuseAll();
    } else if (current != null
        || next != null
        || derived.index.needsTidying()
        || derived.index.firstExpired() != null) {
      inbox.wake();
    }
  }

  private void backOff(long firstNanos) {
    failures = clock.nanos() - retryAt > FORGET_NANOS ? 0 : failures;
    retryAt = clock.nanos() + (firstNanos << Math.min(failures++, MAX_DOUBLINGS));
  }

  private void setUnready(boolean now) {
    if (isUnready != now) {
      isUnready = now;
      host.unready().accept(now ? 1 : -1);
    }
  }

  private void takeUpdates() {
    next = IndexUpdate.merge(next, inbox.take());
    behindSince = current == null ? clock.nanos() : behindSince;
    if (current == null || current.mayTake(next, derived != null && derived.isReconciling())) {
      current = IndexUpdate.merge(current, next);
      next = null;
    }
  }

  private void openOrClose() {
    if (account.takeShed() && derived != null) {
      backOff(FIRST_RETRY_AFTER_FULL_HEAP_NANOS);
      fail("the heap was full. It is built again later. Raise the heap (-Xmx)", null);
    } else if (account.isOversized()) {
      if (status.state() != IndexStatus.State.FAILED) {
        fail(OVERSIZED, null);
      }
    } else if (derived == null && current != null && clock.nanos() - retryAt >= 0) {
      current.markAll();
      derived = new DerivedIndex(host, account.parsed());
      failure = "";
      behindSince = clock.nanos();
    }
  }

  private void work(DerivedIndex open) {
    IndexUpdate update = current;
    if (update == null) {
      open.sweep();
      var _ = open.index.tidy();
      report(open, null);
      return;
    }
    long start = clock.nanos();
    long bytes = open.bytes();
    if (!host.rules().catchesUp()) {
      answerInTurn(open, update, start);
    }
    boolean builds = open.isReconciling();
    int left = host.rules().keysPerSlice();
    left = status.progress() == 0 && open.keys() == 0 ? Math.min(left, FIRST_SLICE_KEYS) : left;
    while (left > 0 && open.isBehind(update)) {
      open.step(update);
      builds |= open.isReconciling();
      left = clock.nanos() - start > SLICE_NANOS ? 0 : left - 1;
    }
    open.index.expire(update.view().stamp());
    open.sweep();
    report(open, update);
    if (open.bytes() > bytes) {
      account.grew(builds);
      if (account.isOversized()) {
        fail(OVERSIZED, null);
        return;
      }
    }
    if (open.isBehind(update)) {
      answerOverdue(update);
      if (next != null) {
        answerOverdue(next);
      }
    } else {
      if (update.view().stamp() >= host.startedAt()) {
        account.fits();
      }
      answerInTurn(open, update, start);
      if (update.requests.isEmpty()) {
        current = null;
        update.discard();
      }
      tidy(open, Math.min(clock.nanos() - start, MAX_TIDY_NANOS));
    }
  }

  /**
   * Under steady load no slice is idle. So the graphs get as much time as the searches have taken,
   * which scan each vector that the graphs lack.
   */
  private void tidy(DerivedIndex open, long earnedNanos) {
    tidyCredit = open.index.needsTidying() ? tidyCredit + earnedNanos : 0;
    boolean remains = true;
    while (remains && tidyCredit > 0) {
      long start = clock.nanos();
      remains = open.index.tidy();
      tidyCredit -= Math.max(1, clock.nanos() - start);
      report(open, null);
    }
  }

  private void report(DerivedIndex open, @Nullable IndexUpdate update) {
    double progress = update != null && open.isBehind(update) ? open.progress(update) : 1;
    account.measured(
        open.bytes(),
        open.keys(),
        open.isReconciling(),
        update == null || progress < 1 ? null : update.view().turnover());
    account.reserve(progress < 1 ? open.bytesWith(account.expectedKeys()) : 0);
    if (clock.nanos() - behindSince > MAX_SIZING_NANOS) {
      account.sized(null);
    } else if (update != null && (progress == 1 || open.hasEstimate())) {
      account.sized(update.view().turnover());
    }
    IndexStatus.State state =
        open.isReconciling() ? IndexStatus.State.BUILDING : IndexStatus.State.READY;
    status =
        new IndexStatus(
            definition.name(),
            state,
            progress,
            open.index.documents(),
            open.index.failures(),
            open.bytes(),
            fixedBytes + (open.keys() == 0 ? 0 : ShardIndex.FIRST_DOCUMENT_BYTES));
  }

  private void answerInTurn(DerivedIndex open, IndexUpdate update, long start) {
    DocumentView view = (next == null || host.rules().loadsFromSameView() ? update : next).view();
    boolean hasTime = true;
    while (hasTime && !update.requests.isEmpty()) {
      PendingSearch pending = update.requests.getFirst(); // it stays, in case the index fails
      answer(pending, execute(open, pending, view));
      update.requests.removeFirst();
      hasTime = clock.nanos() - start <= SLICE_NANOS;
    }
  }

  /** Returns null if only the index of a newer definition can answer. */
  private IndexAnswer.@Nullable Body execute(
      DerivedIndex open, PendingSearch pending, DocumentView view) {
    BooleanSupplier isLate = () -> inbox.isClosed() || pending.isLate(clock.nanos());
    long maxBytes = pending.request().maxBytes();
    try {
      if (pending.isNewerThan(definition) && pending.needsMoreThan(definition)) {
        return null;
      }
      return switch (pending.request().body()) {
        case IndexRequest.Info() -> info(pending, status.documents());
        case IndexRequest.TagValues(Bytes field) -> open.index.tagValues(field, maxBytes, isLate);
        case IndexRequest.Search _ when isLate.getAsBoolean() -> IndexAnswer.Failure.TIMEOUT;
        case IndexRequest.Search search -> {
          ParsedQuery query = search.query().parse(definition);
          var loader =
              new HitLoader(view, open.reader, definition, query, search, maxBytes, isLate);
          IndexAnswer.Body found =
              open.index.search(query, search, key -> open.values(key, view), maxBytes, isLate);
          yield found instanceof IndexAnswer.Hits hits ? loader.load(hits) : found;
        }
      };
    } catch (SearchException e) {
      return new IndexAnswer.Failure(String.valueOf(e.getMessage()));
    }
  }

  private void answerOverdue(IndexUpdate update) {
    long now = clock.nanos();
    for (Iterator<PendingSearch> all = update.requests.iterator(); all.hasNext(); ) {
      PendingSearch pending = all.next();
      if (pending.isInfo() && (now - behindSince > INFO_NANOS || pending.isLate(now))) {
        answer(pending, infoFromTable(pending, update));
      } else if (pending.isLate(now)) {
        answer(pending, status.timeout());
      } else {
        continue;
      }
      all.remove();
    }
  }

  private IndexAnswer.Info infoFromTable(PendingSearch pending, IndexUpdate update) {
    long documents = counter.count(update.view(), clock) - status.failedDocuments();
    return info(pending, Math.max(0, documents));
  }

  private IndexAnswer.Info info(PendingSearch pending, long documents) {
    return new IndexAnswer.Info(
        pending.stored().encode(),
        documents,
        status.failedDocuments(),
        status.bytes(),
        status.progress(),
        derived == null ? "" : derived.index.lastError(),
        derived == null ? Bytes.EMPTY : derived.index.lastErrorKey(),
        failure);
  }

  private void answer(PendingSearch pending, IndexAnswer.@Nullable Body body) {
    pending.done().accept(inbox.isClosed() || body == null ? null : pending.answer(body));
  }

  private void fail(String reason, @Nullable Throwable cause) {
    closeIndex();
    failure =
        "The index %s has failed on node %s: %s"
            .formatted(
                SearchException.show(definition.name()),
                host.node(),
                reason.replaceAll("\\p{Cntrl}", " "));
    status = new IndexStatus(definition.name(), IndexStatus.State.FAILED, 0, 0, 0, 0, fixedBytes);
    LOG.warn("shard {}: {}", host.shard(), failure, cause);
  }

  private void refuseAll() {
    IndexUpdate all = takeAll();
    if (all != null) {
      for (PendingSearch pending : all.requests) {
        if (pending.isInfo()) {
          answer(pending, infoFromTable(pending, all));
        } else {
          answer(
              pending, pending.isNewerThan(definition) ? null : new IndexAnswer.Failure(failure));
        }
      }
      all.setView(null);
    }
  }

  private @Nullable IndexUpdate takeAll() {
    IndexUpdate all = IndexUpdate.merge(current, next);
    current = null;
    next = null;
    return all;
  }

  private void closeIndex() {
    DerivedIndex open = derived;
    derived = null;
    account.emptied();
    try {
      if (open != null) {
        open.index.close();
      }
    } catch (RuntimeException e) {
      LOG.warn("shard {}: can't close a search index", host.shard(), e);
    }
  }

  void close() {
    closeIndex();
    account.close();
    setUnready(false);
    IndexUpdate all = IndexUpdate.merge(takeAll(), inbox.take());
    if (all != null) {
      all.discard();
    }
  }
}
