package dev.memdi.linearizability;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The requests and responses of one run's clients, in the order in which they happened.
 *
 * <p>The position in the list is the real-time order of Herlihy and Wing ("Linearizability: a
 * correctness condition for concurrent objects", 1990): a call precedes another if it completes
 * before the other is invoked. An invocation without a completion is open: it may take effect at
 * any later time, or never.
 */
public record ClientHistory(List<HistoryEvent> events) {
  public static final ClientHistory EMPTY = new ClientHistory(List.of());

  public ClientHistory {
    events = List.copyOf(events);
    calls(events); // throws where the events are not a history
  }

  /** The calls in the order of their invocations. */
  public List<ClientCall> calls() {
    return calls(events);
  }

  /** Writes one line per event, after {@code note} (a seed, a verdict) as comment lines. */
  public void save(Path file, String note) throws IOException {
    HistoryFile.save(this, file, note);
  }

  public static ClientHistory load(Path file) throws IOException {
    return HistoryFile.load(file);
  }

  private static List<ClientCall> calls(List<HistoryEvent> events) {
    List<ClientCall> calls = new ArrayList<>();
    Map<Long, Integer> places = new HashMap<>();
    long now = Long.MIN_VALUE;
    for (int position = 0; position < events.size(); position++) {
      HistoryEvent event = events.get(position);
      require(event.at() >= now, "time goes back", event);
      now = event.at();
      switch (event) {
        case HistoryEvent.Invoked invoked -> {
          require(places.put(invoked.call(), calls.size()) == null, "a call begins twice", event);
          calls.add(ClientCall.open(invoked, position));
        }
        case HistoryEvent.Completed completed -> {
          Integer place = places.get(completed.call());
          require(place != null, "a call ends that never began", event);
          ClientCall call = calls.get(place);
          require(call.outcome().isEmpty(), "a call ends twice", event);
          require(call.process() == completed.process(), "a call ends at another process", event);
          calls.set(place, call.completed(completed, position));
        }
      }
    }
    return calls;
  }

  private static void require(boolean holds, String otherwise, HistoryEvent event) {
    if (!holds) {
      throw new IllegalArgumentException("not a history: " + otherwise + ": " + event);
    }
  }
}
