package dev.memdi.linearizability;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Records the requests and responses of clients. Call {@link #invoked} before a request is sent,
 * and {@link #completed} after its response has arrived. An interval that is too wide only weakens
 * the check, but one that is too narrow causes false violations.
 */
public interface HistoryRecorder {
  /** A recorder for one thread, such as the simulator's. */
  static HistoryRecorder plain(LongSupplier nanos) {
    return new PlainRecorder(nanos);
  }

  /** A recorder for clients on many threads. */
  static HistoryRecorder shared(LongSupplier nanos) {
    return new SharedRecorder(new PlainRecorder(nanos));
  }

  /** Returns the number of the call, for {@link #completed}. */
  long invoked(int process, Request request);

  void completed(long call, Outcome outcome);

  /** Returns the history recorded so far. */
  ClientHistory history();

  /** Records the invocation now and, when the returned callback is called, the completion. */
  default Consumer<Outcome> around(int process, Request request, Consumer<Outcome> whenDone) {
    long call = invoked(process, request);
    return outcome -> {
      completed(call, outcome);
      whenDone.accept(outcome);
    };
  }
}
