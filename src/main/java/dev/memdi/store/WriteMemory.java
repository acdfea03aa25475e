package dev.memdi.store;

import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import org.jspecify.annotations.Nullable;

/** Counts the heap that the current write uses, by the estimates of {@link CommandMemory}. */
final class WriteMemory {
  static final int NEEDS_NO_RESERVATION = -1;

  private final ElementChanges elements;
  private long limit = Long.MAX_VALUE;
  private long withoutReservation =
      Long.MAX_VALUE; // a lower limit, until the write has a reservation
  private long written;
  private long further; // what it holds beside values and elements
  private int requestBytes = NEEDS_NO_RESERVATION;

  WriteMemory(ElementChanges elements) {
    this.elements = elements;
  }

  void begin(WriteBounds bounds) {
    limit = bounds.allowsLargeData() ? bounds.memory() : Long.MAX_VALUE;
    withoutReservation = Long.MAX_VALUE;
    written = 0;
    further = 0;
  }

  /** Notes the size of the next write as it has arrived, or {@link #NEEDS_NO_RESERVATION}. */
  void setRequestBytes(int bytes) {
    requestBytes = bytes;
  }

  /** See {@link CommandMemory#reservation}. */
  void limitUnlessReserved(WriteBounds bounds, long allowance) {
    if (requestBytes != NEEDS_NO_RESERVATION
        && bounds.allowsLargeData()
        && allowance < CommandMemory.reservation(bounds)) {
      withoutReservation = CommandMemory.withoutReservation(bounds, allowance, requestBytes);
    }
  }

  /** The memory that this write may use. */
  long limit() {
    return limit;
  }

  /** The part of {@link #limit} that this attempt may use. */
  long allowed() {
    return Math.min(limit, withoutReservation);
  }

  /** The memory that the changes of this write take. Those that were undone still count. */
  long held() {
    return further + written + elements.held();
  }

  /** Counts further memory for {@link #held}. */
  void hold(long bytes) {
    further += bytes;
  }

  /** The bytes of the values written so far. */
  long written() {
    return written;
  }

  void wrote(long bytes) {
    written += bytes;
  }

  /** Resets the count after an undo. */
  void setWritten(long bytes) {
    written = bytes;
  }

  /** Returns null once the write may use that much beside what it holds. */
  Refusal.@Nullable TooLarge claim(long bytes, LoopBudget budget) {
    return CommandMemory.claim(held() + bytes, allowed(), budget);
  }
}
