package dev.memdi.coordination;

import static java.util.Collections.disjoint;

import dev.memdi.api.Key;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.PendingRevisions;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a home that other writes change between a run and its commit. The requests that
 * declare one wait for a lock of it, while the batches of the others continue.
 *
 * <pre>
 *   others     Commit 1 │ Commit 2 │ Commit 3
 *   the lock   Lock 2   │ Lock 3   │ Lock 4 ── the first reply ─► Commit 4, with the waiting ones
 * </pre>
 *
 * <p>Each commit ends the lock, so a lock for the next batch follows it at once. No result depends
 * on these locks: all commits check their revisions.
 */
final class ContendedKeys {
  private static final int MAX_KEYS = 64;
  private static final int MAX_SCORE = 8;

  private enum Phase {
    UNLOCKED,
    LOCKING,
    LOCKED
  }

  private final CoordinatorContext context;
  private final ExecQueue queue;
  private final Runnable wakeUp;

  /** A lock that finds its key changed raises the score, and any other lowers it. */
  private final SequencedMap<Key, Integer> scores = new LinkedHashMap<>();

  private Phase phase = Phase.UNLOCKED;
  private List<Key> locked = List.of();
  private boolean mayBeForReads; // that lock

  /** A commit in flight with such keys. Held writes get their turn before the next lock. */
  private @Nullable BatchId awaited;

  ContendedKeys(CoordinatorContext context, ExecQueue queue, Runnable wakeUp) {
    this.context = context;
    this.queue = queue;
    this.wakeUp = wakeUp;
  }

  /** The {@code Begin} has dropped the lock. */
  void beginEpoch() {
    phase = Phase.UNLOCKED;
    awaited = null;
  }

  boolean containsAll(Collection<Key> keys) {
    return scores.keySet().containsAll(keys);
  }

  /** Sets a queued request aside if it declares such a key, and would take no lock otherwise. */
  void deferIfContended(WaitingExec request) {
    if (!scores.isEmpty()
        && request.control == null
        && contendedOf(request).findAny().isPresent()
        && context.hasAllKeysOf(request)) {
      queue.defer(request);
    }
  }

  /**
   * Learns from a commit whose checks have failed. Returns false if the next batch must lock all
   * its keys instead: no declared key has changed, or a request might starve.
   */
  boolean isolate(List<WaitingExec> requests, Map<Key, Long> checks) {
    Table table = table();
    boolean found = false;
    boolean again = false;
    for (WaitingExec request : requests) {
      again |= request.hasMetConflict;
      request.hasMetConflict = true;
      for (Key key : table == null ? List.<Key>of() : request.exec.keys()) {
        Long seen = checks.get(key);
        if (seen != null && !PendingRevisions.isPlaceholder(seen) && seen != revision(table, key)) {
          found = true;
          score(key, 2);
        }
      }
    }
    queue.forEach(this::deferIfContended);
    return found && !again;
  }

  /** The next commit has no effect. Long scripts that only read must not keep waiting for locks. */
  void commitsOnlyReads() {
    if (phase == Phase.LOCKED && mayBeForReads) {
      locked.forEach(scores::remove);
    }
  }

  boolean needsLock() {
    return phase == Phase.UNLOCKED && awaited == null && !queue.deferred().isEmpty();
  }

  /** Whether a lock for the next batch may exist. */
  boolean hasLock() {
    return phase != Phase.UNLOCKED;
  }

  /** Call it if it {@link #needsLock}, and all batches so far have sent commits without locks. */
  void lock(BatchId next) {
    List<WaitingExec> requests = List.copyOf(queue.deferred());
    ReadCheck check = new BatchPreparation(context, next, requests, false).tryAsRead();
    if (check != null) {
      check.start(queue, this::deferIfContended, wakeUp);
      context.messenger().later(Duration.ZERO, wakeUp);
      return;
    }
    phase = Phase.LOCKING;
    mayBeForReads = requests.stream().allMatch(WaitingExec::mayBeRead);
    locked = requests.stream().flatMap(this::contendedOf).distinct().toList();
    Table table = table();
    List<Long> before = locked.stream().map(key -> revision(table, key)).toList();
    send(next, reply -> granted(before, reply));
  }

  /** Without a lock the requests run too. If they meet a conflict, their next batch locks first. */
  private void granted(List<Long> before, Optional<CommitReply> reply) {
    phase = Phase.LOCKED;
    for (WaitingExec request : List.copyOf(queue.deferred())) {
      if (contendedOf(request).allMatch(locked::contains)) {
        request.hasMetConflict = true;
        request.checksLeft = 0; // its read would wait for the lock, which only a commit ends
        queue.deferred().remove(request);
      }
    }
    if (reply.orElse(null) instanceof CommitReply.Locked now) {
      for (int i = 0; i < locked.size(); i++) {
        score(locked.get(i), now.revisions().get(i).equals(before.get(i)) ? -1 : 1);
      }
    }
    wakeUp.run();
  }

  /** A commit was just sent. {@code next} is null if its batch has locks of its own. */
  void committing(CommitMessage.Commit commit, @Nullable BatchId next) {
    Collection<Key> checked = commit.checks().keySet();
    if (phase == Phase.LOCKED) {
      phase = Phase.UNLOCKED;
      awaited = commit.id();
    } else if (!disjoint(checked, scores.keySet()) || (hasLock() && !disjoint(checked, locked))) {
      awaited = commit.id();
      queue.deferred().clear(); // scripts that don't declare these keys must not starve them
    } else if (phase == Phase.LOCKING && awaited == null && next != null) {
      send(next, _ -> {});
    }
  }

  /** The home has replied to a commit. */
  void replied(BatchId id) {
    if (id.equals(awaited)) {
      awaited = null;
    }
  }

  /** No batch can start, so none would end the lock. Returns whether the caller must drop it. */
  boolean giveUpLock() {
    boolean isUnused = phase == Phase.LOCKED;
    phase = isUnused ? Phase.UNLOCKED : phase;
    return isUnused;
  }

  private Stream<Key> contendedOf(WaitingExec request) {
    return request.exec.keys().stream().filter(scores::containsKey);
  }

  private void send(BatchId id, Consumer<Optional<CommitReply>> reply) {
    var lock = TransactionCodec.operation(new CommitMessage.Lock(id, locked, false));
    context.messenger().sendOnce(context.home(), lock, CoordinatorLimits.LOCK_TIMEOUT, reply);
  }

  private void score(Key key, int change) {
    int score = Math.min(MAX_SCORE, scores.getOrDefault(key, 0) + change);
    var _ = score > 0 ? scores.putLast(key, score) : scores.remove(key);
    if (scores.size() > MAX_KEYS) {
      scores.pollFirstEntry();
    }
  }

  /** Null if the home's table is not in this node's heap. Its batches are not pipelined then. */
  private @Nullable Table table() {
    Optional<PublishedTable> home = context.host().replica(context.home());
    return home.map(PublishedTable::lookAgainSoon).flatMap(PublishedTable.View::copy).orElse(null);
  }

  private static long revision(@Nullable Table table, Key key) {
    StoredValue stored = table == null ? null : table.get(key);
    return stored == null ? 0 : stored.revision();
  }
}
