package dev.memdi.routing;

import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.api.codec.Freeze;
import dev.memdi.command.registry.FrozenOperations;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Holds operations during a {@code CLIENT PAUSE}. It polls the leader for the end of the pause,
 * since each retry of a write would go into the log.
 */
final class PauseHolds {
  private static final Submission POLL =
      Submission.of(
          new ControlRequest.QueryFreeze(), Consistency.LINEARIZABLE, Duration.ofSeconds(1));

  private static final long POLL_NANOS = 100_000_000L;

  /** An operation that has met a pause, with its part of {@link #bytes}. */
  private record Paused(int bytes, long pollAt) {}

  private final PendingRequests requests;
  private final MemoryHolds memory;
  private final ShardProgress progress;

  /** An operation stays here after its release, until it has an outcome. */
  private final Map<PendingOperation, Paused> paused = new LinkedHashMap<>();

  /** The refused writes that later writes must not overtake. */
  private final Set<PendingOperation> barriers = new LinkedHashSet<>();

  private long bytes; // of the paused writes in the session's window
  private boolean polling;

  PauseHolds(PendingRequests requests, MemoryHolds memory, ShardProgress progress) {
    this.requests = requests;
    this.memory = memory;
    this.progress = progress;
  }

  boolean isEmpty() {
    return paused.isEmpty();
  }

  /** The size of the paused writes that do not count against the admission of this operation. */
  long bytesPassedBy(Operation operation) {
    return bytes > 0 && worksWhileWritesPause(operation) ? bytes : 0;
  }

  private static boolean worksWhileWritesPause(Operation operation) {
    return !FrozenOperations.stops(Freeze.State.WRITES_PAUSED, operation);
  }

  /** Whether it is a write whose sender may rely on its order, as in the Java API. */
  private static boolean isOrdered(PendingOperation pending) {
    return pending.isWrite()
        && !pending.request().patient()
        && !pending.mayWait()
        && !(pending.operation() instanceof Operation.Coordination);
  }

  /** Holds a new operation if it would overtake a paused write. */
  void added(PendingOperation pending, long now) {
    if (!barriers.isEmpty() && isOrdered(pending)) {
      hold(pending, now);
    }
  }

  /** The shard has refused the operation because of a pause. */
  void refused(PendingOperation pending, long now) {
    progress.record(ShardProgress.Progress.LOCK, now); // so the backlog waits too
    if (hold(pending, now) && isOrdered(pending)) {
      barriers.add(pending);
    }
  }

  private boolean hold(PendingOperation pending, long now) {
    if (!requests.hold(pending, Hold.CLIENT_PAUSE)) {
      return false;
    }
    if (pending.reservesOwnSize()) {
      pending.releaseReservation(); // or it would block large answers until the pause ends
    }
    Paused before = paused.get(pending);
    boolean counts =
        !SessionWindow.isOutside(pending) && !worksWhileWritesPause(pending.operation());
    int own = before != null ? before.bytes() : counts ? pending.bytes() : 0;
    bytes += before == null ? own : 0;
    paused.put(pending, new Paused(own, now + POLL_NANOS));
    if (pending.request().patience() != Request.Patience.NONE) { // never extend a client's timeout
      pending.restartTimeout(now + POLL_NANOS);
    }
    return true;
  }

  /** Drops the operations whose clients have left, and offers the next poll to {@code session}. */
  void poll(long now, Predicate<Submission> session) {
    if (polling
        || paused.entrySet().stream()
            .noneMatch(it -> isHeld(it.getKey()) && now - it.getValue().pollAt() >= 0)) {
      return;
    }
    requests.remove(PauseHolds::isAbandoned).forEach(each -> requests.refuse(each, Freeze.PAUSED));
    requests.all().stream().filter(PauseHolds::isHeld).forEach(each -> hold(each, now));
    progress.record(ShardProgress.Progress.LOCK, now);
    polling = session.test(POLL.onOutcome(this::polled));
  }

  private static boolean isHeld(PendingOperation pending) {
    return pending.has(Hold.CLIENT_PAUSE);
  }

  private static boolean isAbandoned(PendingOperation pending) {
    return isHeld(pending)
        && pending.session() == PendingOperation.OWN
        && pending.submission().givesUp().getAsBoolean();
  }

  /** If the leader has not answered, all operations are retried, and their timeouts count. */
  private void polled(Outcome answer) {
    polling = false;
    Freeze.State state = Freeze.stateIn(answer).orElse(Freeze.State.OPEN);
    release(
        each -> state == Freeze.State.FROZEN || !FrozenOperations.stops(state, each.operation()));
  }

  /** Runs for every operation that gets its outcome. */
  void ended(PendingOperation pending) {
    Paused was = paused.isEmpty() ? null : paused.remove(pending); // avoids an identity hash
    if (was != null) {
      bytes -= was.bytes();
      if (barriers.remove(pending) && barriers.isEmpty()) {
        release(PauseHolds::isOrdered);
      }
    }
  }

  private void release(Predicate<PendingOperation> which) {
    for (PendingOperation pending :
        requests.all().stream()
            .filter(each -> isHeld(each) && which.test(each))
            .sorted(Comparator.comparingLong(PendingOperation::sequence))
            .toList()) {
      if (pending.reservesOwnSize()) {
        memory.reserve(pending, pending.bytes());
      }
      requests.release(pending, Hold.CLIENT_PAUSE);
    }
  }
}
