package dev.memdi.store;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.SizeEstimate;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Outcomes ordered by sequence number. Numbers arrive almost in order and are removed at the front.
 * So arrays with a moving start suffice, and adding and trimming are cheap.
 */
final class OutcomeWindow {
  private static final int SMALL = 128;

  private long[] sequences = new long[4];
  private @Nullable Outcome[] outcomes = new @Nullable Outcome[4];
  private long[] sizes = new long[4]; // so that trimming need not read the outcomes
  private long bytes;
  private int head;
  private int end;

  /** The approximate size of the outcomes. */
  long bytes() {
    return bytes;
  }

  private static long bytes(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done done -> SizeEstimate.of(done);
      case Outcome.Refused(Refusal refusal) -> SMALL + keyLength(refusal);
      case Outcome.Unknown unknown -> 0; // a constant
    };
  }

  private static int keyLength(Refusal refusal) {
    return switch (refusal) {
      case Refusal.ConditionFailed failed -> failed.key().bytes().length();
      case Refusal.NotAnInteger failed -> failed.key().bytes().length();
      case Refusal.Overflow failed -> failed.key().bytes().length();
      default -> 0;
    };
  }

  /** Keeps only that the commands were applied, if their outcomes have at least that size. */
  void replaceFrom(long minBytes, Outcome.Unknown by) {
    for (int i = head; i < end; i++) {
      if (sizes[i] >= minBytes) {
        bytes -= sizes[i];
        sizes[i] = 0;
        outcomes[i] = by;
      }
    }
  }

  int size() {
    return end - head;
  }

  long sequenceAt(int index) {
    return sequences[head + index];
  }

  long sizeAt(int index) {
    return sizes[head + index];
  }

  Outcome outcomeAt(int index) {
    Outcome outcome = outcomes[head + index];
    if (outcome == null) {
      throw new IllegalStateException("no outcome at " + index + " of " + size());
    }
    return outcome;
  }

  @Nullable Outcome get(long sequence) {
    if (head == end || sequence > sequences[end - 1]) {
      return null; // almost always the case: a new sequence number
    }
    int found = Arrays.binarySearch(sequences, head, end, sequence);
    return found < 0 ? null : outcomes[found];
  }

  void put(long sequence, Outcome outcome) {
    long size = bytes(outcome);
    int place = end;
    if (head < end && sequence <= sequences[end - 1]) {
      int found = Arrays.binarySearch(sequences, head, end, sequence);
      if (found >= 0) {
        bytes += size - sizes[found];
        sizes[found] = size;
        outcomes[found] = outcome;
        return;
      }
      place = -found - 1;
    }
    if (end == sequences.length) {
      place -= head;
      makeSpace();
      place += head;
    }
    System.arraycopy(sequences, place, sequences, place + 1, end - place);
    System.arraycopy(outcomes, place, outcomes, place + 1, end - place);
    System.arraycopy(sizes, place, sizes, place + 1, end - place);
    sequences[place] = sequence;
    sizes[place] = size;
    outcomes[place] = outcome;
    bytes += size;
    end++;
  }

  /** Drops the outcomes with sequence numbers below {@code floor}. */
  void trim(long floor) {
    while (head < end && sequences[head] < floor) {
      bytes -= sizes[head];
      outcomes[head++] = null;
    }
    if (head == end) {
      head = 0;
      end = 0;
    }
  }

  /** Moves the contents to the start of arrays that are at most half full afterwards. */
  private void makeSpace() {
    int size = size();
    int capacity = Math.max(16, size * 2);
    sequences = Arrays.copyOf(Arrays.copyOfRange(sequences, head, end), capacity);
    outcomes = Arrays.copyOf(Arrays.copyOfRange(outcomes, head, end), capacity);
    sizes = Arrays.copyOf(Arrays.copyOfRange(sizes, head, end), capacity);
    head = 0;
    end = size;
  }
}
