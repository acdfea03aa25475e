package dev.memdi.routing;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An unanswered operation, and the state of its retries. */
final class PendingOperation {
  /** The session of writes that the node itself has numbered. */
  static final long OWN = 0;

  Request request;
  long deadline;
  private final long session;
  private final Consumer<Outcome> whenDone;
  private List<Consumer<Outcome>> others = List.of();
  int bytes;
  boolean waiting = true; // for the next burst
  boolean needsView; // it is not sent until the node knows its cluster
  boolean whole; // its burst needs version 2
  int attempts;
  int unresolved; // attempts that a leader may have accepted
  long burst;
  long sentAt;
  ClientMemory.@Nullable Reservation room; // for the answer, if that has proved large
  boolean needsRoom; // the reservation is not granted yet

  PendingOperation(Request request, Consumer<Outcome> whenDone, long deadline, int bytes) {
    this.request = request;
    this.whenDone = whenDone;
    this.deadline = deadline;
    this.session = request.number().isPresent() ? request.number().get().session() : OWN;
    this.bytes = bytes;
  }

  void sent(long inBurst, long now) {
    waiting = false;
    attempts++;
    unresolved++;
    burst = inBurst;
    sentAt = now;
  }

  boolean isDue() {
    return waiting && !needsView && !needsRoom;
  }

  /** The session of the client that numbered it, or {@link #OWN}. */
  long session() {
    return session;
  }

  /** Adds a retry that the client has sent over another connection. Both get the outcome. */
  void join(PendingOperation again) {
    if (others.isEmpty()) {
      others = new ArrayList<>();
    }
    others.add(again.whenDone);
    bytes += again.bytes;
  }

  boolean isDivisible() {
    return DivisibleRead.is(whenDone);
  }

  void releaseRoom() {
    if (room != null) {
      room.release();
    }
  }

  void end(Outcome outcome) {
    whenDone.accept(outcome);
    others.forEach(other -> other.accept(outcome));
    releaseRoom();
  }
}
