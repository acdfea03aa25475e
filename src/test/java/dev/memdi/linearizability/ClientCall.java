package dev.memdi.linearizability;

import dev.memdi.api.Ack;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import java.util.Optional;

/**
 * An invocation with its completion, if it has one. {@code began} and {@code ended} are positions
 * in the history: they, and not the times, say which call preceded which, because in virtual time
 * many events share an instant.
 */
public record ClientCall(
    long id,
    int process,
    int began,
    long invokedAt,
    Operation operation,
    Ack ack,
    int ended,
    long completedAt,
    Optional<Outcome> outcome) {

  /** The position and the time of a completion that never came. */
  static final int NEVER_ENDED = Integer.MAX_VALUE;

  static final long NEVER = Long.MAX_VALUE;

  static ClientCall open(HistoryEvent.Invoked event, int position) {
    return new ClientCall(
        event.call(),
        event.process(),
        position,
        event.at(),
        event.operation(),
        event.ack(),
        NEVER_ENDED,
        NEVER,
        Optional.empty());
  }

  ClientCall completed(HistoryEvent.Completed event, int position) {
    return new ClientCall(
        id,
        process,
        began,
        invokedAt,
        operation,
        ack,
        position,
        event.at(),
        Optional.of(event.outcome()));
  }

  /** Returns this call as if its response had never arrived. */
  ClientCall unanswered() {
    return new ClientCall(
        id, process, began, invokedAt, operation, ack, NEVER_ENDED, NEVER, Optional.empty());
  }
}
