package dev.memdi.multijvm;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The requests of {@link HttpClients} that failed. */
final class FailedRequests {
  /** How a request failed. */
  enum Failure {
    NO_CONNECTION,

    /** Status 408: the node shuts down, and has not executed the request. */
    TURNED_AWAY,

    /**
     * The connection ended without an answer. The JDK's client reports this if a 408 arrives just
     * as it takes an idle connection into use.
     */
    NO_ANSWER,

    /** The node or the client gave up when the request's timeout had passed. */
    TIMED_OUT,

    OTHER;

    /** Classifies an answer that has just come to a request that was sent at {@code sentNanos}. */
    static Failure of(int status, long sentNanos, Duration timeout) {
      boolean late = System.nanoTime() - sentNanos >= timeout.toNanos();
      return switch (status) {
        case 408 -> TURNED_AWAY;
        case 503, 504 -> late ? TIMED_OUT : OTHER;
        default -> OTHER;
      };
    }
  }

  /**
   * A failed request.
   *
   * @param stopped whether the test had stopped the node, before or during the request
   * @param starting whether the test had started the node again, and it was yet to join
   */
  record Trouble(String text, Failure failure, boolean stopped, boolean starting) {
    boolean isExpected() {
      return switch (failure) {
        case NO_CONNECTION -> stopped || starting;
        case TURNED_AWAY, NO_ANSWER -> stopped;
        case TIMED_OUT -> starting;
        case OTHER -> false;
      };
    }
  }

  private final Queue<Trouble> all = new ConcurrentLinkedQueue<>();

  void add(Trouble trouble) {
    all.add(trouble);
  }

  String last() {
    return all.stream().map(Trouble::text).reduce("no trouble", (earlier, later) -> later);
  }

  /** Returns the failures that the stop or the start of their node does not explain. */
  List<String> unexpected() {
    return all.stream().filter(trouble -> !trouble.isExpected()).map(Trouble::toString).toList();
  }
}
