package dev.memdi.cluster.peer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The notes that one other node has not acknowledged. Only one batch is in flight at a time. So
 * notes keep their order on any route, and those that come meanwhile share the next batch.
 */
final class PeerQueue {
  /** Nobody waits longer for a node. After that it lags, and nobody waits for it at all. */
  static final long WAIT_MILLIS = 1000;

  /** A node stops lagging when it acknowledges a note of at most this age. */
  static final long PROMPT_MILLIS = 300;

  /** After this silence, a full queue drops notes and no longer slows down publishers. */
  static final long STUCK_MILLIS = 2000;

  static final long FULL_BYTES = 8 << 20;

  /** Fits an ordinary frame of the transport. */
  private static final int BATCH_BYTES = 160 << 10;

  private static final long FIRST_RETRY_MILLIS = 250;

  /** A large batch is resent only when even a slow network would have carried it. */
  private static final long MIN_BYTES_PER_MILLI = 4000;

  /** A note with its position among all that this node has sent. A question ends its batch. */
  record Queued(PeerNote note, long position, long since, boolean isQuestion) {}

  private final Deque<Queued> queue = new ArrayDeque<>();
  private long bytes;
  private long unpacedBytes;
  private List<Queued> batch = List.of(); // the head of the queue, if that is in flight
  private long batchBytes;
  private long silentSince;
  private long retryAt;
  private boolean lags;

  void add(Queued queued) {
    queue.add(queued);
    count(queued.note, 1);
  }

  private void count(PeerNote note, long sign) {
    bytes += sign * note.size();
    unpacedBytes += note.isPaced() ? 0 : sign * note.size();
  }

  /**
   * While the node does not lag, the senders of notes wait, and that limits the queue. Scripts
   * pause last, at twice {@link #FULL_BYTES}, and only after they have published.
   */
  boolean hasCapacityFor(PeerNote note, long now) {
    return isSilentFor(STUCK_MILLIS, now)
        ? bytes <= FULL_BYTES
        : !lags || note.isPaced() || unpacedBytes <= 3 * FULL_BYTES;
  }

  /** Whether small notes have filled the queue, and the node still takes them. */
  boolean isFlooded(long now) {
    return unpacedBytes > FULL_BYTES && !isSilentFor(STUCK_MILLIS, now);
  }

  /** The notes to send now: a new batch, or one that is overdue. Null if there are none. */
  @Nullable List<PeerNote> toSend(long now) {
    if (queue.isEmpty() || (!batch.isEmpty() && now < retryAt)) {
      return null;
    }
    boolean isNew = batch.isEmpty();
    if (isNew) {
      beginBatch(now);
    }
    retryAt = now + (isNew ? FIRST_RETRY_MILLIS : WAIT_MILLIS) + batchBytes / MIN_BYTES_PER_MILLI;
    List<PeerNote> notes = new ArrayList<>(batch.size());
    batch.forEach(queued -> notes.add(queued.note));
    return notes;
  }

  private void beginBatch(long now) {
    batch = new ArrayList<>();
    batchBytes = 0;
    silentSince = now;
    for (Queued queued : queue) {
      if (!batch.isEmpty()
          && (batch.getLast().isQuestion || batchBytes + queued.note.size() > BATCH_BYTES)) {
        break;
      }
      batch.add(queued);
      batchBytes += queued.note.size();
    }
  }

  /** The position of the last note in flight; 0 if there is none. */
  long sequence() {
    return batch.isEmpty() ? 0 : batch.getLast().position;
  }

  void acknowledge(long now) {
    lags &= now - batch.getFirst().since > PROMPT_MILLIS;
    batch.forEach(_ -> count(queue.remove().note, -1));
    batch = List.of();
  }

  /** The node is alive, but has not handled the batch in flight. */
  void heard(long now) {
    silentSince = now;
  }

  /** Returns whether the node begins to lag now. */
  boolean beginsToLag(long now) {
    boolean begins = !lags && !queue.isEmpty() && now - queue.element().since >= WAIT_MILLIS;
    lags |= begins;
    return begins;
  }

  /** Removes a question that nobody waits for. {@code CLIENT KILL} must not act much later. */
  void withdraw(long position) {
    if (position == sequence()) { // its batch is resent under the same number
      batch.set(
          batch.size() - 1, new Queued(PeerNote.PROBE, position, batch.getLast().since, true));
    }
    for (var notes = queue.iterator(); position > sequence() && notes.hasNext(); ) {
      Queued queued = notes.next();
      if (queued.position == position) {
        notes.remove();
        count(queued.note, -1);
        return;
      }
    }
  }

  /** Whether a note up to that position is not acknowledged. */
  boolean holds(long position) {
    return !queue.isEmpty() && queue.element().position <= position;
  }

  boolean isSilentFor(long millis, long now) {
    return !batch.isEmpty() && now - silentSince >= millis;
  }

  boolean lags() {
    return lags;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  long bytes() {
    return bytes;
  }
}
