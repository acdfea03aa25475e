package dev.memdi.routing;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.Popped;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An unanswered operation, and the state of its retries. */
final class PendingOperation {
  /** The session of writes that the node itself has numbered. */
  static final long OWN = 0;

  final List<Step> steps; // also after it is withdrawn
  Request request;
  long sequence;
  final long arrivedAt;
  long deadline;
  private final long session;
  private final Submission submission;
  private List<Consumer<Outcome>> others = List.of();
  int bytes;
  boolean waiting = true; // for the next burst
  boolean needsView; // it is not sent until the node knows its cluster
  boolean whole; // its burst needs version 2
  boolean paced; // it has an allowance
  boolean oversized; // it is larger than the queue of its session
  boolean large; // few writes of its size may be in flight at once
  int budgeted; // its part of the node's WriteBudget
  int attempts;
  int unresolved; // attempts that a leader may have accepted
  long burst;
  long sentAt;
  ClientMemory.@Nullable Reservation room; // for the answer, if that has proved large
  @Nullable Refusal withdrawn; // the reason, if it is repeated without its steps
  boolean needsRoom; // the reservation is not granted yet
  boolean paused; // it waits for the end of a pause, which is checked at resumesAt
  long resumesAt;
  boolean metPause; // a shard has refused it for a pause, or a write that it follows
  int pausedBytes; // its part of those of the session
  boolean holdsOrder; // it has met a pause, and later writes must not overtake it

  PendingOperation(Submission submission, long deadline, int bytes) {
    this.request = submission.request();
    this.steps = Popped.stepsOf(request.operation());
    this.submission = submission;
    this.deadline = deadline;
    this.arrivedAt = deadline - request.timeout().toNanos();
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

  /** Whether it may have taken elements that only this node can deliver. */
  boolean mayHavePopped() {
    Operation operation = request.operation();
    Operation inner = operation instanceof Operation.Exec exec ? exec.steps() : operation;
    return session == OWN
        && unresolved > 0
        && inner instanceof Operation.Steps all
        && steps.stream().anyMatch(all.isTransaction() ? Popped::hasTicket : Popped::isPop);
  }

  boolean isDue() {
    return waiting && !needsView && !needsRoom && !paused;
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
    others.add(again.submission.whenDone());
    bytes += again.bytes;
  }

  /**
   * Whether it may wait for room. That lets later writes overtake it, which the Java API avoids. A
   * coordinator keeps no order anyway.
   */
  boolean mayWait() {
    return switch (request.operation()) {
      case Operation.Fetch _ -> false;
      case Operation.Read _ -> submission.pacing() != Pacing.EXEMPT;
      case Operation.Exec _ -> true;
      case Operation.Steps _ -> submission.pacing().delaysWrites();
      default -> false;
    };
  }

  /** Whether it is a write whose sender may rely on its order, as in the Java API. */
  boolean isOrdered() {
    return !request.patient()
        && !mayWait()
        && request.operation() instanceof Operation.Write
        && !(request.operation() instanceof Operation.Coordination);
  }

  /** Whether it reserves its own size first, so that few such writes are in the heap at once. */
  boolean takesTurn() {
    return large
        && session == OWN
        && request.operation() instanceof Operation.Write
        && submission.pacing().delaysWrites();
  }

  /** Whether the other operations of its session have the session's whole limit beside it. */
  boolean isOutsideLimit() {
    return oversized || takesTurn();
  }

  /** Whether a pause holds it, it has had no effect, and its client has left. */
  boolean isAbandoned() {
    return paused && session == OWN && submission.givesUp().getAsBoolean();
  }

  /** Whether it puts popped elements back. A blocking command has no timeout either. */
  boolean returnsElements() {
    return submission.purpose() == Submission.Purpose.REDELIVERY;
  }

  boolean isRestoring() {
    return submission.purpose() == Submission.Purpose.RESTORE;
  }

  boolean isDivisible() {
    return submission.pacing() == Pacing.SPLIT;
  }

  /** Its allowance, if it has not reserved room and its neighbours get {@code usual} bytes. */
  long allowance(long usual) {
    return !paced ? Allowance.ANY : room == null ? usual : 2 * room.bytes();
  }

  void shardIsBusy() {
    submission.whenBusy().run();
  }

  void releaseRoom() {
    if (room != null) {
      room.release();
    }
  }

  void end(Outcome outcome) {
    submission.complete(outcome);
    others.forEach(other -> other.accept(outcome));
    releaseRoom();
  }
}
