package dev.memdi.client;

import dev.memdi.api.WriteNumber;
import dev.memdi.client.protocol.SessionTicket;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Numbers the writes of a client, so that nodes execute each once. Nodes keep the outcomes from the
 * {@link #floor} on. Thread-safe.
 */
final class WriteSession {
  /** The most numbers from the oldest write without an outcome on. */
  static final int MAX = WriteNumber.MOST_OPEN;

  private final SessionTicket ticket;
  private final AtomicLong next = new AtomicLong(1);
  private final AtomicLongArray over = new AtomicLongArray(MAX / Long.SIZE); // one bit each
  private volatile boolean rejected;
  private long floor = 1;

  WriteSession(SessionTicket ticket) {
    this.ticket = ticket;
  }

  SessionTicket ticket() {
    return ticket;
  }

  /** Notes that a node has rejected the session. Further writes have no number. */
  void reject() {
    rejected = true;
  }

  boolean isRejected() {
    return rejected;
  }

  /** Whether one write has waited while many others were done, so that numbers run out soon. */
  boolean isCrowded() {
    return next.get() - floor() >= MAX / 2;
  }

  /** Returns the number of another write, or 0 if it can't have one. */
  long take() {
    while (true) {
      long number = next.get();
      if (rejected || number > WriteNumber.MOST || number - floor() >= MAX) {
        return 0;
      }
      if (next.compareAndSet(number, number + 1)) {
        return number;
      }
    }
  }

  /** The client no longer waits for the outcome of that write. */
  void end(long number) {
    int word = (int) (number % MAX / Long.SIZE);
    over.accumulateAndGet(word, 1L << number, (bits, one) -> bits | one);
  }

  /** The lowest number of a write for which the client waits, or will. */
  synchronized long floor() {
    while (floor < next.get()) {
      int word = (int) (floor % MAX / Long.SIZE);
      long bit = 1L << floor;
      if ((over.get(word) & bit) == 0) {
        break;
      }
      over.accumulateAndGet(word, bit, (bits, one) -> bits & ~one); // for a later number
      floor++;
    }
    return floor;
  }
}
