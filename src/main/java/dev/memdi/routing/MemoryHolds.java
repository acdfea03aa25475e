package dev.memdi.routing;

import dev.memdi.api.Refusal;
import dev.memdi.api.codec.Allowance;
import dev.memdi.api.codec.Freeze;
import dev.memdi.memory.Reservation;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Holds an operation until it has a reservation of {@link ClientMemory}: for an answer that has
 * exceeded its {@link Allowance}, or for the copies of a large write.
 *
 * @param whenGranted runs on any thread, and must lead to a call of {@link #granted}
 */
record MemoryHolds(
    PendingRequests requests, SessionWindow window, ClientMemory memory, LongConsumer whenGranted) {

  void reserve(PendingOperation pending, long bytes) {
    long sequence = pending.sequence();
    if (requests.hold(pending, Hold.CLIENT_MEMORY)) {
      pending.releaseReservation();
      long bounded = Math.min(bytes, window.maxAnswerBytes());
      Reservation space = memory.reserve(bounded, _ -> whenGranted.accept(sequence));
      pending.reserved(bounded, () -> memory.release(space));
    }
  }

  /** Reserves memory for a refused answer, unless the refusal is that of an earlier attempt. */
  void answerTooLarge(PendingOperation pending, Refusal.TooLarge excess) {
    if (!pending.has(Hold.CLIENT_MEMORY) && excess.limit() > pending.reservedBytes()) {
      reserve(pending, excess.size());
    }
  }

  void granted(long sequence, long now) {
    PendingOperation pending = requests.find(sequence);
    if (pending == null) {
      return;
    }
    // Earlier writes may have filled the heap meanwhile. Only a parked write is safe to refuse.
    Optional<Refusal> refusal =
        requests.isParked(pending) ? window.refuseCopies(pending) : Optional.empty();
    if (isAbandoned(pending, now)) {
      requests.refuse(pending, Freeze.PAUSED);
    } else if (refusal.isPresent()) {
      requests.refuse(pending, refusal.get());
    } else {
      requests.release(pending, Hold.CLIENT_MEMORY);
      pending.restartTimeout(now);
    }
  }

  /**
   * Large requests take turns, so those of clients that have left would delay others for minutes.
   */
  private boolean isAbandoned(PendingOperation pending, long now) {
    return pending.isPastDeadline(now)
        && (requests.isParked(pending) || !pending.isWrite())
        && pending.submission().givesUp().getAsBoolean();
  }

  /**
   * Removes the held operations whose deadline has passed, if one with a reservation has timed out.
   * Otherwise each would get its reservation in turn, and wait a whole timeout for a dead shard.
   */
  List<PendingOperation> expireWith(List<PendingOperation> timedOut, long now) {
    return timedOut.stream().anyMatch(each -> each.reservedBytes() > 0)
        ? requests.remove(each -> each.has(Hold.CLIENT_MEMORY) && each.isPastDeadline(now))
        : List.of();
  }
}
