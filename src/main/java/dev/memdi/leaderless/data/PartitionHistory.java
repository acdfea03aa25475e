package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.SizeEstimate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The latest changes of a partition on this node, for watches, up to a limit in bytes. It records
 * them only while a client watches. Thread-safe.
 *
 * <p>Each incarnation starts its positions at a different number. So it recognises a position from
 * elsewhere, and reports a gap.
 */
public final class PartitionHistory {
  /** Asks for the changes of keys with that prefix; {@code whenDone} runs on any thread. */
  public record Question(Bytes prefix, long from, Consumer<Changes> whenDone) {}

  private record Change(long position, Changes.Event event, long bytes) {}

  /** A client that watches polls again much earlier. */
  private static final long KEPT_NANOS = Duration.ofMinutes(2).toNanos();

  private static final int COUNT_BITS = 34;
  private static final int INCARNATION_BITS = 25; // a position has 18 digits

  private final Clock clock;
  private final LongSupplier capacity;
  private final Deque<Change> changes = new ArrayDeque<>();
  private final List<Question> waiting = new ArrayList<>();
  private long bytes;
  private long first; // no change from here on is missing
  private long next;
  private long askedAt;
  private volatile boolean isKept;
  private volatile boolean isElsewhere;

  /**
   * @param incarnation of the node, unlike any other
   */
  public PartitionHistory(long incarnation, LongSupplier capacity, Clock clock) {
    this.clock = clock;
    this.capacity = capacity;
    long mixed = incarnation * 0x9E3779B97F4A7C15L; // spreads it over the highest bits
    this.next = (mixed >>> (Long.SIZE - INCARNATION_BITS) << COUNT_BITS) + 1;
    this.first = next;
  }

  /** Whether a client may want the next change. */
  boolean isKept() {
    return isKept;
  }

  /** Answers at once if there are changes; else with the next one. Returns whether it did. */
  public boolean ask(Question question) {
    Optional<Changes> answer;
    synchronized (this) {
      askedAt = clock.nanos();
      if (!isKept) {
        first = next; // changes since then were not recorded
        isKept = true;
      }
      answer = answer(question);
      trim(); // there may be less free memory than before
      if (answer.isEmpty()) {
        waiting.add(question);
      }
    }
    answer.ifPresent(question.whenDone());
    return answer.isPresent();
  }

  /**
   * Sets whether the partition is on other nodes. Then nothing changes here, and watches get a gap
   * from time to time.
   */
  public void isElsewhere(boolean now) {
    if (isElsewhere != now) {
      isElsewhere = now;
      miss();
    }
  }

  /** Answers a question that still waits: nothing has changed. */
  public void dismiss(Question question) {
    if (isElsewhere) {
      miss();
      return;
    }
    Changes nothing;
    synchronized (this) {
      if (!waiting.remove(question)) {
        return;
      }
      nothing = new Changes(0, question.from(), next, false, List.of());
    }
    question.whenDone().accept(nothing);
  }

  private Optional<Changes> answer(Question question) {
    if (question.from() == 0) {
      return Optional.of(new Changes(0, next, next, false, List.of()));
    }
    boolean isKnown = first <= question.from() && question.from() <= next;
    long from = isKnown ? question.from() : first;
    for (Change change : changes) { // one at a time, since revisions are not positions
      if (change.position() >= from && isAbout(change.event(), question)) {
        List<Changes.Event> event = List.of(change.event());
        return Optional.of(new Changes(0, from, change.position() + 1, !isKnown, event));
      }
    }
    return isKnown ? Optional.empty() : Optional.of(new Changes(0, from, next, true, List.of()));
  }

  private static boolean isAbout(Changes.Event event, Question question) {
    return event.key().bytes().startsWith(question.prefix());
  }

  /** Adds a change, and answers the questions that wait for it. */
  void add(Changes.Event event) {
    List<Question> answered = new ArrayList<>();
    long position;
    synchronized (this) {
      position = next++;
      long size = SizeEstimate.of(new Changes(0, 0, 0, false, List.of(event)));
      changes.addLast(new Change(position, event, size));
      bytes += size;
      waiting.removeIf(question -> isAbout(event, question) && answered.add(question));
      trim();
    }
    for (Question question : answered) {
      question
          .whenDone()
          .accept(new Changes(0, question.from(), position + 1, false, List.of(event)));
    }
  }

  /** A change was not noted. */
  void miss() {
    List<Question> all;
    synchronized (this) {
      changes.clear();
      bytes = 0;
      next++;
      first = next;
      all = List.copyOf(waiting);
      waiting.clear();
    }
    all.forEach(this::ask);
  }

  private void trim() {
    if (waiting.isEmpty() && clock.nanos() - askedAt > KEPT_NANOS) {
      isKept = false;
    }
    while (!changes.isEmpty() && (bytes > capacity.getAsLong() || !isKept)) {
      Change dropped = changes.removeFirst();
      bytes -= dropped.bytes();
      first = dropped.position() + 1;
    }
  }
}
