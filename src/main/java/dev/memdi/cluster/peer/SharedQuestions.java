package dev.memdi.cluster.peer;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Asks the other nodes once for all callers that have the same question without an effect. After a
 * failover, thousands of clients connect and send {@code INFO}, and each question takes a round
 * trip. A caller never gets answers that are older than its call. Thread-safe.
 */
public final class SharedQuestions {
  private final Peers peers;

  /** The questions that are in flight, each with the callers that have come since. */
  private final Map<PeerNote, List<Consumer<List<Bytes>>>> asked = new HashMap<>();

  public SharedQuestions(Peers peers) {
    this.peers = peers;
  }

  /** Like {@link Peers#ask}, but it may take twice as long. */
  public void ask(PeerNote question, Consumer<List<Bytes>> whenDone) {
    synchronized (this) {
      List<Consumer<List<Bytes>>> next = asked.putIfAbsent(question, new ArrayList<>());
      if (next != null) {
        next.add(whenDone);
        return;
      }
    }
    askFor(List.of(whenDone), question);
  }

  private void askFor(List<Consumer<List<Bytes>>> callers, PeerNote question) {
    peers.ask(
        question,
        answers -> {
          List<Consumer<List<Bytes>>> next = takeNext(question);
          if (!next.isEmpty()) {
            askFor(next, question);
          }
          List<Bytes> all = List.copyOf(answers.values());
          callers.forEach(caller -> caller.accept(all));
        });
  }

  private synchronized List<Consumer<List<Bytes>>> takeNext(PeerNote question) {
    List<Consumer<List<Bytes>>> next = asked.remove(question);
    if (next == null || next.isEmpty()) {
      return List.of();
    }
    asked.put(question, new ArrayList<>());
    return next;
  }
}
