package dev.memdi.multijvm;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The requests of {@link HttpClients} that failed. */
final class Troubles {
  static final String NOBODY_LISTENS = "no connection: ";

  /** What a node says at its end on a connection that is not in use, or just not yet again. */
  private static final String LAST_WORDS = "the node is shutting down; it has not executed";

  /**
   * How the JDK's client fails if these words arrive just as it takes the connection into use: it
   * drops them, and then finds the end of the stream.
   */
  private static final String WORDS_DROPPED = "HTTP/1.1 header parser received no bytes";

  static final String TIMED_OUT = "did not answer within";
  private static final String CLIENT_GAVE_UP = "HttpTimeoutException";

  /**
   * @param starting whether the node was yet to join when it got the request
   */
  private record Trouble(String text, boolean starting) {
    boolean isExpected() {
      return text.contains(NOBODY_LISTENS)
          || text.contains(LAST_WORDS)
          || text.contains(WORDS_DROPPED)
          || (starting && (text.contains(TIMED_OUT) || text.contains(CLIENT_GAVE_UP)));
    }
  }

  private final Queue<Trouble> all = new ConcurrentLinkedQueue<>();

  void add(Operation operation, Node node, Outcome outcome, boolean starting) {
    all.add(new Trouble("%s at %s: %s".formatted(operation, node, outcome), starting));
  }

  String last() {
    return all.stream().map(Trouble::text).reduce("no trouble", (earlier, later) -> later);
  }

  /** All but those at a node that was away, just ending, or yet to join. */
  List<String> unexpected() {
    return all.stream().filter(trouble -> !trouble.isExpected()).map(Trouble::text).toList();
  }
}
