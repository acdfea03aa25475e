package dev.memdi.edge.resp.dispatch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The slow commands of this node, for {@code SLOWLOG} and {@code LATENCY}. Thread-safe. */
public final class SlowCommands {
  private static final int SPIKES_OF_EVENT = 160;

  public record Entry(long id, long second, long micros, Supplier<ShownCommand> command) {}

  /** The slowest command of one second, and the slowest since the event's reset. */
  public record Spike(long second, long millis, long highest) {}

  // NodeParameters sets these.
  volatile long slowMicros;
  volatile long length;
  volatile long spikeMillis;

  private final Deque<Entry> entries = new ArrayDeque<>();
  private final Map<String, List<Spike>> spikes = new TreeMap<>();
  private long nextId;

  boolean isSlow(long nanos) {
    return slowMicros >= 0 && nanos / 1000 >= slowMicros;
  }

  boolean isSpike(long nanos) {
    return spikeMillis > 0 && nanos / 1_000_000 >= spikeMillis;
  }

  synchronized void log(long second, long nanos, Supplier<ShownCommand> command) {
    entries.addFirst(new Entry(nextId++, second, nanos / 1000, command));
    while (entries.size() > length) {
      entries.removeLast();
    }
  }

  /** The newest first. */
  public synchronized List<Entry> entries() {
    return List.copyOf(entries);
  }

  public synchronized void resetEntries() {
    entries.clear();
  }

  synchronized void spike(String event, long second, long nanos) {
    List<Spike> all = spikes.computeIfAbsent(event, _ -> new ArrayList<>());
    long millis = nanos / 1_000_000;
    long highest = all.isEmpty() ? millis : Math.max(millis, all.getLast().highest);
    if (!all.isEmpty() && all.getLast().second == second) {
      millis = Math.max(millis, all.removeLast().millis);
    } else if (all.size() == SPIKES_OF_EVENT) {
      all.removeFirst();
    }
    all.add(new Spike(second, millis, highest));
  }

  /** The spikes of each event, the oldest first. */
  public synchronized Map<String, List<Spike>> spikes() {
    Map<String, List<Spike>> copy = new TreeMap<>();
    spikes.forEach((event, all) -> copy.put(event, List.copyOf(all)));
    return copy;
  }

  /** Forgets the events that match, and returns their number. */
  public synchronized int resetSpikes(Predicate<String> events) {
    int before = spikes.size();
    spikes.keySet().removeIf(events);
    return before - spikes.size();
  }
}
