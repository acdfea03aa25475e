package dev.memdi.routing;

import dev.memdi.api.Answers;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.Popped;
import dev.memdi.memory.Reservation;
import dev.memdi.search.shard.IndexCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An unanswered operation of a session. {@code docs/internals/requests.md} shows its states. */
final class PendingOperation {
  /** The session of writes that the node itself has numbered. */
  static final long OWN = 0;

  static final Operation NO_STEPS = new Operation.Steps(List.of(), List.of());

  enum State {
    /** It goes into the next burst, unless it has a {@link Hold}. */
    READY,
    IN_FLIGHT
  }

  /** What its burst must express. The cluster's feature level limits the choice. */
  enum Encoding {
    PLAIN,
    /** Version 2, in which a write is applied as a whole or not at all. */
    WHOLE,
    /** Like {@link #WHOLE}, and with an {@link Allowance}. */
    PACED
  }

  private final List<Step> steps; // also after it is withdrawn
  private final long session;
  private final long arrivedAt;
  private final SessionWindow.Size size;
  private final Set<Hold> holds = EnumSet.noneOf(Hold.class);
  private Submission submission;
  private List<Submission> joined = List.of();
  private State state = State.READY;
  private Encoding encoding = Encoding.PLAIN;
  private long sequence;
  private long deadline;
  private int bytes;
  private @Nullable Reservation paid; // if no edge has paid for it
  private int attempts;
  private int unresolved;
  private long burst;
  private long sentAt;
  private long reservedBytes;
  private Runnable release = () -> {};
  private @Nullable Refusal withdrawal;
  private @Nullable Outcome asRead;
  private @Nullable SortedMap<Integer, SlowExecution> slow; // by position

  PendingOperation(Submission submission, int bytes, SessionWindow.Size size, long now) {
    Request request = submission.request();
    this.submission = submission;
    this.steps = Popped.stepsOf(request.operation());
    this.session = request.number().isPresent() ? request.number().get().session() : OWN;
    this.arrivedAt = now;
    this.deadline = now + request.timeout().toNanos();
    this.bytes = bytes;
    this.size = size;
  }

  Submission submission() {
    return submission;
  }

  Request request() {
    return submission.request();
  }

  Operation operation() {
    return submission.operation();
  }

  boolean isWrite() {
    return operation() instanceof Operation.Write;
  }

  List<Step> steps() {
    return steps;
  }

  /** The session of the client that numbered it, or {@link #OWN}. */
  long session() {
    return session;
  }

  long sequence() {
    return sequence;
  }

  int bytes() {
    return bytes;
  }

  SessionWindow.Size size() {
    return size;
  }

  long arrivedAt() {
    return arrivedAt;
  }

  long sentAt() {
    return sentAt;
  }

  boolean wasSent() {
    return attempts > 0;
  }

  boolean wasRetried() {
    return attempts > 1;
  }

  /** The outcome of a withdrawn script, unless one of its attempts has had an effect. */
  @Nullable Outcome asRead() {
    return asRead;
  }

  boolean wasLastSentIn(long number) {
    return burst == number;
  }

  /** The number of attempts that a leader may have accepted. */
  int unresolved() {
    return unresolved;
  }

  boolean isInFlight() {
    return state == State.IN_FLIGHT;
  }

  boolean isDue() {
    return state == State.READY && holds.isEmpty();
  }

  boolean has(Hold hold) {
    return holds.contains(hold);
  }

  Stream<Hold> holds() {
    return holds.stream();
  }

  boolean isPastDeadline(long now) {
    return now - deadline >= 0;
  }

  boolean needsWholeBurst() {
    return encoding != Encoding.PLAIN;
  }

  /** Why it is retried without its steps; null if it is not withdrawn. */
  @Nullable Refusal withdrawal() {
    return withdrawal;
  }

  /** The size of its last reservation, whether granted or not; 0 if it has needed none. */
  long reservedBytes() {
    return reservedBytes;
  }

  /** Its allowance, if operations without a reservation get {@code usual} bytes. */
  long allowance(long usual) {
    return encoding != Encoding.PACED
        ? Allowance.ANY
        : reservedBytes == 0 ? usual : 2 * reservedBytes;
  }

  /** Whether it may have popped elements that only this node can deliver. */
  boolean mayHavePopped() {
    Operation inner = operation() instanceof Operation.Exec exec ? exec.steps() : operation();
    return session == OWN
        && unresolved > 0
        && inner instanceof Operation.Steps all
        && steps.stream().anyMatch(all.isTransaction() ? Popped::hasTicket : Popped::isPop);
  }

  /** Whether it may wait for a reservation for its answer. A coordinator keeps no order anyway. */
  boolean mayWait() {
    return switch (operation()) {
      case Operation.Fetch fetch when !IndexCodec.isRequest(fetch) -> false;
      case Operation.Read _ -> submission.pacing() != Pacing.EXEMPT;
      case Operation.Exec _ -> true;
      case Operation.Steps _ -> submission.pacing().delaysWrites();
      default -> false;
    };
  }

  /** Whether it reserves its own size first, so that few large writes are in the heap at once. */
  boolean reservesOwnSize() {
    return size.isLarge() && session == OWN && isWrite() && submission.pacing().delaysWrites();
  }

  void encodeAs(Encoding chosen) {
    encoding = chosen;
  }

  void restartTimeout(long from) {
    deadline = from + request().timeout().toNanos();
  }

  /** Sets what pays for this write, and returns the previous one, which the caller must close. */
  @Nullable Reservation exchangePayment(@Nullable Reservation next) {
    Reservation previous = paid;
    paid = next;
    return previous;
  }

  void reserved(long bytes, Runnable release) {
    reservedBytes = bytes;
    this.release = release;
  }

  void releaseReservation() {
    release.run();
  }

  /** Adds a retry that the client has sent over another connection. Both get the outcome. */
  void join(PendingOperation retry) {
    if (joined.isEmpty()) {
      joined = new ArrayList<>();
    }
    joined.add(retry.submission);
    bytes += retry.bytes;
  }

  // The transitions. Only PendingRequests and its WriteBursts call them.

  void numbered(long number) {
    sequence = number;
  }

  /** Continues the attempts of a write that has timed out. */
  void inheritAttempts(PendingOperation predecessor) {
    attempts = predecessor.attempts;
    unresolved = predecessor.unresolved;
  }

  void sent(long inBurst, long now) {
    state = State.IN_FLIGHT;
    attempts++;
    unresolved++;
    burst = inBurst;
    sentAt = now;
  }

  void retry() {
    state = State.READY;
  }

  /** No leader has accepted the last attempt. */
  void rejected() {
    state = State.READY;
    unresolved--;
  }

  /** The shard has stored a refusal for its number, so no attempt can have an effect. */
  void resolved() {
    unresolved = 0;
  }

  void hold(Hold hold) {
    state = State.READY;
    holds.add(hold);
  }

  void release(Hold hold) {
    holds.remove(hold);
  }

  void withdraw(Refusal reason) {
    submission = submission.with(NO_STEPS);
    withdrawal = reason;
    state = State.READY; // the original may still wait for a coordinator or a lock
  }

  void keepAsRead(Outcome outcome) {
    asRead = outcome;
  }

  /** Each replica and each attempt may report the same step. The longest run counts. */
  void ranSlowly(Answers.SlowStep step) {
    slow = slow == null ? new TreeMap<>() : slow;
    slow.merge(
        step.position(),
        SlowExecution.of(operation(), step.position(), step.nanos()),
        BinaryOperator.maxBy(Comparator.comparingLong(SlowExecution::nanos)));
  }

  void end(Outcome outcome) {
    if (slow != null) {
      slow.values().forEach(submission.listener()::ranSlowly);
    }
    submission.complete(outcome);
    joined.forEach(retry -> retry.complete(outcome));
    releaseReservation();
  }
}
