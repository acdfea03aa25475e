package dev.memdi.edge.resp.dispatch;

import dev.memdi.api.Answers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The slow commands of this node, for {@code SLOWLOG} and {@code LATENCY}. Thread-safe. */
public final class SlowCommands {
  private static final int SPIKES_OF_EVENT = 160;

  private static final int SECONDS_BETWEEN_WARNINGS = 10;

  /** What an entry's time is. */
  public enum Kind {
    /** Its shard has measured its execution. */
    EXECUTION,
    /** All its time, since it works in several places. So it may have waited too. */
    WHOLE,
    /** All its time, of which its execution was no slow part. */
    WAITING
  }

  public record Entry(
      long id, long second, long micros, Kind kind, Supplier<ShownCommand> command) {}

  /** The slowest command of one second, and the slowest since the event's reset. */
  public record Spike(long second, long millis, long highest) {}

  // NodeParameters sets these.
  volatile long slowMicros;
  volatile long length;
  volatile long spikeMillis;

  private final Deque<Entry> entries = new ArrayDeque<>();
  private final Deque<Entry> waits = new ArrayDeque<>();
  private final Map<String, List<Spike>> spikes = new TreeMap<>();
  private long nextId;
  private final Map<String, Long> warnedAt = new HashMap<>(); // a second, for each command

  boolean isSlow(long nanos) {
    return slowMicros >= 0 && nanos / 1000 >= slowMicros;
  }

  boolean isSpike(long nanos) {
    return spikeMillis > 0 && nanos / 1_000_000 >= spikeMillis;
  }

  /** Whether the threshold is so low that executions which reach it may not be measured. */
  boolean isBelowResolution() {
    return slowMicros * 1000 < Answers.SlowStep.MIN_NANOS;
  }

  /** Entries that may have waited get half of a full log, in which the shortest gives way. */
  synchronized void log(long second, long nanos, Kind kind, Supplier<ShownCommand> command) {
    Deque<Entry> log = kind == Kind.WAITING ? waits : entries;
    if (kind == Kind.WHOLE && log.size() >= length && !isBelowResolution()) {
      List<Entry> alike = log.stream().filter(it -> it.kind == kind).toList();
      if (alike.size() >= Math.max(1, length / 2)) {
        log.remove(Collections.min(alike.reversed(), Comparator.comparingLong(Entry::micros)));
      }
    }
    log.addFirst(new Entry(nextId++, second, nanos / 1000, kind, command));
    while (log.size() > length) {
      log.removeLast();
    }
  }

  /** Keeps a crowd of commands that may have waited from flooding the node's log. */
  synchronized boolean mayWarn(String command, long second) {
    boolean isDue =
        Math.abs(second - warnedAt.getOrDefault(command, 0L)) >= SECONDS_BETWEEN_WARNINGS;
    if (isDue) {
      warnedAt.put(command, second);
    }
    return isDue;
  }

  /** The slow commands, the newest first. */
  public synchronized List<Entry> entries() {
    return List.copyOf(entries);
  }

  /** The commands that have only waited for long, the newest first. */
  public synchronized List<Entry> waits() {
    return List.copyOf(waits);
  }

  public synchronized void resetEntries() {
    entries.clear();
    waits.clear();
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
