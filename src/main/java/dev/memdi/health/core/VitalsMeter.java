package dev.memdi.health.core;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Sums up a node's writes, and the lateness of its ticks, to its {@link Vitals}. */
public final class VitalsMeter {
  static final long WINDOW = Duration.ofSeconds(3).toNanos();
  private static final Duration TICK = Duration.ofMillis(100);

  /** No multiple of a usual period, so that regular pauses can't all fall between the ticks. */
  private static final Duration IDLE_TICK = Duration.ofMillis(730);

  /** Timers are late by less without any cause. */
  private static final long MIN_LATE = Duration.ofMillis(30).toNanos();

  /** The first writes of a process also load classes, so only their stall counts. */
  private static final int COLD_WRITES = 4;

  /** The sums of the time between two ticks, or of several such spans. */
  private static final class Span {
    long end;
    long length;
    long paused;
    long starved;
    long busy;
    long writes;
    long longest;
    long bytes;
    long largest;

    void add(Span other) {
      length += other.length;
      paused += other.paused;
      starved += other.starved;
      busy += other.busy;
      writes += other.writes;
      longest = Math.max(longest, other.longest);
      bytes += other.bytes;
      largest = Math.max(largest, other.largest);
    }
  }

  private final List<Long> unfinished = new ArrayList<>(); // when they began, the oldest first
  private final Deque<Span> spans = new ArrayDeque<>();
  private Span current = new Span();
  private Span window = new Span();
  private long tickedAt;
  private long latestWrite;
  private long open;
  private long openBytes;
  private long finished;

  public VitalsMeter(long now) {
    tickedAt = now;
    latestWrite = now - Duration.ofDays(1).toNanos();
  }

  public void writeBegun(long now) {
    unfinished.add(now);
  }

  public void writeEnded(long begunAt, long now) {
    writeDropped(begunAt);
    current.busy += now - Math.max(begunAt, tickedAt);
    current.writes++;
    current.longest = Math.max(current.longest, now - begunAt);
    latestWrite = Math.max(latestWrite, begunAt);
    current.largest = Math.max(current.largest, openBytes);
    openBytes = 0;
    finished++;
  }

  /** That write has failed, or needed no fsync. So it says nothing on the disk's speed. */
  public void writeDropped(long begunAt) {
    unfinished.remove(Long.valueOf(begunAt));
  }

  /** A log or a snapshot has given that much to the disk. */
  public void wrote(long bytes) {
    current.bytes += bytes;
    openBytes += bytes;
  }

  /**
   * Returns the time until the next tick.
   *
   * @param late how long this tick was overdue
   * @param collecting how long the garbage collector has stopped the process since the last one
   */
  public Duration tick(long now, long late, long collecting) {
    Span span = current;
    span.end = now;
    span.length = now - tickedAt;
    span.paused = late < MIN_LATE ? 0 : Math.min(late, span.length);
    span.starved = Math.max(0, span.paused - collecting);
    unfinished.forEach(begunAt -> span.busy += now - Math.max(begunAt, tickedAt));
    span.busy = Math.max(0, span.busy - span.paused);
    long age = age(now);
    open = Math.min(age, (age > span.length ? open : 0) + span.length - span.paused);

    spans.add(span);
    spans.removeIf(each -> now - each.end >= WINDOW);
    window = new Span();
    spans.forEach(window::add);
    current = new Span();
    tickedAt = now;
    return window.busy + window.paused > 0 ? TICK : IDLE_TICK;
  }

  private long age(long now) {
    return unfinished.isEmpty() ? 0 : now - unfinished.getFirst();
  }

  public Vitals vitals(long now) {
    boolean isCold = finished < COLD_WRITES && open < HealthJudge.STALL.toNanos();
    return new Vitals(
        100 * window.starved / Math.max(WINDOW, window.length),
        100 * window.busy / Math.max(WINDOW / 2, window.length - window.paused),
        isCold ? 0 : Math.min(open, age(now)),
        openBytes,
        Math.max(Math.max(window.longest, current.longest), age(now)),
        window.writes == 0 ? 0 : Math.max(1, window.busy / window.writes),
        now - latestWrite,
        window.bytes,
        Math.max(window.largest, current.largest));
  }
}
