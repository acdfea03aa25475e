package dev.memdi.routing;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.codec.ControlRequest;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A request on its way from an edge to a session, with the options that only this node needs.
 *
 * @param shard the shard of all its keys if the sender has checked that, or else {@link #ANY_SHARD}
 * @param givesUp whether the client has left. It is called on any thread while a client pause holds
 *     the request, or once it has waited for its timeout without being sent. It is then refused.
 * @param whenDone receives the outcome, exactly once
 */
public record Submission(
    Request request,
    @Nullable ControlRequest control,
    int shard,
    Pacing pacing,
    Purpose purpose,
    BooleanSupplier givesUp,
    Listener listener,
    Consumer<Outcome> whenDone) {
  public static final int ANY_SHARD = -1;

  /** Learns what the shard reports of a request, on the session's thread. */
  public interface Listener {
    Listener NONE = new Listener() {};

    /** Long work delays the request. It is called for each report. */
    default void isDelayed() {}

    /** It is called once for each slow step, just before the request gets its outcome. */
    default void ranSlowly(SlowExecution execution) {}
  }

  /** Decides how strictly a large write is checked against the free heap. */
  public enum Purpose {
    CLIENT,
    /** A restore or an import. Stored data must be restorable, so only its size is checked. */
    RESTORE,
    /** Like {@link #RESTORE}, from {@code memdi standby}. A standby takes no other writes. */
    STANDBY,
    /** Confirms or returns popped elements, which a refusal would lose. */
    REDELIVERY;

    public boolean restores() {
      return this == RESTORE || this == STANDBY;
    }
  }

  /** A submission with the default options. */
  public Submission(Request request, Consumer<Outcome> whenDone) {
    this(
        request,
        null,
        ANY_SHARD,
        Pacing.ORDERED,
        Purpose.CLIENT,
        () -> false,
        Listener.NONE,
        whenDone);
  }

  /** A control request without keys. Only {@link #onOutcome} reveals its outcome. */
  public static Submission of(ControlRequest control, Consistency consistency, Duration timeout) {
    var request = new Request(control.emptyOperation(), Ack.QUORUM, consistency, timeout);
    return new Submission(request, _ -> {}).with(control);
  }

  public Operation operation() {
    return request.operation();
  }

  public Submission inShard(int known) {
    return new Submission(request, control, known, pacing, purpose, givesUp, listener, whenDone);
  }

  /** A control request stays only with its own operation. */
  public Submission with(Operation other) {
    ControlRequest kept = control != null && other.equals(operation()) ? control : null;
    return new Submission(
        request.of(other), kept, shard, pacing, purpose, givesUp, listener, whenDone);
  }

  public Submission with(ControlRequest other) {
    return new Submission(request, other, shard, pacing, purpose, givesUp, listener, whenDone);
  }

  public Submission within(Duration timeout) {
    return new Submission(
        request.within(timeout), control, shard, pacing, purpose, givesUp, listener, whenDone);
  }

  public Submission with(Pacing other) {
    return new Submission(request, control, shard, other, purpose, givesUp, listener, whenDone);
  }

  public Submission with(Purpose other) {
    return new Submission(request, control, shard, pacing, other, givesUp, listener, whenDone);
  }

  public Submission abandonedIf(BooleanSupplier hasLeft) {
    return new Submission(request, control, shard, pacing, purpose, hasLeft, listener, whenDone);
  }

  public Submission with(Listener other) {
    return new Submission(request, control, shard, pacing, purpose, givesUp, other, whenDone);
  }

  /** Replaces the callback, and keeps every option. */
  public Submission onOutcome(Consumer<Outcome> callback) {
    return new Submission(request, control, shard, pacing, purpose, givesUp, listener, callback);
  }

  public Submission mapOutcome(UnaryOperator<Outcome> mapping) {
    return onOutcome(outcome -> complete(mapping.apply(outcome)));
  }

  /** A part for an {@link OutcomeCollector}, which can't handle a {@link Pacing#SPLIT} refusal. */
  public Submission part(Operation part, Consumer<Outcome> whenPartDone) {
    return with(part).with(pacing.delaysWrites() ? Pacing.ORDERED : pacing).onOutcome(whenPartDone);
  }

  public void complete(Outcome outcome) {
    whenDone.accept(outcome);
  }

  public void refuse(Refusal refusal) {
    complete(new Outcome.Refused(refusal));
  }
}
