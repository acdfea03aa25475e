package dev.memdi.memory;

import dev.memdi.api.codec.MessageCopies;
import dev.memdi.table.HeapUse;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Pays for the requests of one connection, in any protocol, and decides whether it may read more.
 * Input that can't be paid for stays in its socket. A client that stalls while others wait loses
 * what it has paid in advance. It is a part of a {@link ConnectionAccount}. Thread-safe.
 */
public final class Intake {
  /** Less is a part of the connection's own memory. So small requests never wait or count. */
  public static final int FREE = 2 << 10;

  /** The least that a connection pays in advance. It covers one read while memory is short. */
  static final int STEP = 64 << 10;

  /**
   * An announced length costs a client nothing, so only this much of it is paid before it comes.
   */
  private static final int MAX_ADVANCE = 4 << 20;

  /** What each word of a command takes beside its bytes. */
  public static final int WORD_BYTES = 64;

  /** The connection. Its methods run on its event loop. */
  public interface Source {
    /** It may read again. */
    void resume();

    /** Whether its requests can't end before the client sends more. */
    boolean awaitsSender();
  }

  /** A connection that reads on while its client reads no replies. */
  public interface BacklogSource extends Source {
    /** A check has found that its output waits for the client. */
    void checkReader(boolean hasRead);

    /** Its backlog must go, since the client does not continue and the memory is full. */
    void dropBacklog();
  }

  volatile long held;
  volatile @Nullable Source source; // until the connection reads

  private final ConnectionAccount connection;
  private final Reservation reservation;
  private final Reservation backlog;
  private final Runnable resume;
  private final AtomicLong received = new AtomicLong(); // since the last check
  private volatile long advance; // the size to which the reservation has grown ahead of the input
  private volatile boolean closed;
  private volatile boolean isBacklogFull;
  private volatile int stalls; // checks in which the client has neither sent nor read

  Intake(ConnectionAccount connection, MemoryAccount node, ConnectionAccount.Socket socket) {
    this.connection = connection;
    this.reservation = node.reserve(Use.REQUESTS);
    this.backlog = node.reserve(Use.PIPELINES);
    this.resume = () -> socket.onLoop(Objects.requireNonNull(source)::resume);
  }

  /**
   * The heap for a request of that size: its arguments, and the message to its shard. The copies of
   * a very large one are all in the heap at once.
   */
  public static long costOf(long bytes) {
    return (bytes > MAX_ADVANCE ? MessageCopies.AT_ONCE : 2) * HeapUse.ofArray(bytes);
  }

  /**
   * What this node has paid in advance for the copies of a very large request, which its work may
   * use. A forwarded request has paid elsewhere, so at most the largest payment here counts.
   */
  public static long paidCopiesOf(long bytes, int words, MemoryAccount account) {
    long largest = account.child(Use.REQUESTS).largestBytes();
    boolean isVeryLarge = bytes + (long) WORD_BYTES * words > MAX_ADVANCE;
    return isVeryLarge ? Math.min(MessageCopies.AT_ONCE * bytes, largest) : 0;
  }

  /** Whether connections must read in small pieces, since each read is counted only afterwards. */
  public static boolean isShort(MemoryAccount account) {
    ChildAccount requests = account.child(Use.REQUESTS);
    return requests.used() > 0 && !requests.fits(4 * STEP);
  }

  /** Sets the heap that the connection's requests take. */
  public void holds(long bytes) {
    long counted = bytes > FREE ? bytes : 0;
    if (counted != held) {
      count(counted);
    }
  }

  private synchronized void count(long bytes) {
    held = bytes;
    reservation.set(Math.max(bytes, advance));
    if (closed && bytes == 0) {
      giveBack();
    } else if (bytes > 0) {
      connection.watch();
    }
  }

  /** The client has sent that many bytes. */
  public void moved(long bytes) {
    if (held > 0 || backlog.bytes() > 0) {
      received.addAndGet(bytes);
    }
  }

  /** Whether it may read while it has requests to execute. It never waits for that. */
  public boolean mayReadAhead() {
    return held == 0 || advance > held || !isShort(connection.node);
  }

  /**
   * Whether it may read input without which it can't continue. If not, it resumes later.
   *
   * @param expected what it will hold when the announced bytes have arrived
   */
  public boolean mayRead(long expected) {
    return held == 0 || payAhead(expected);
  }

  private synchronized boolean payAhead(long expected) {
    boolean isAnnounced = expected > held;
    if (closed || advance >= Math.min(isAnnounced ? expected : Long.MAX_VALUE, held + STEP)) {
      return true;
    }
    long wanted = isAnnounced ? Math.min(expected, 2 * held + MAX_ADVANCE) : held + 2 * STEP;
    boolean paid = reservation.growOrWait(wanted, resume);
    advance = paid ? wanted : advance;
    return paid;
  }

  /** Sets the input that waits until the client reads its replies. */
  public void holdsBacklog(long bytes) {
    if (bytes == 0) {
      backlog.close();
    } else {
      var _ = backlog.stopWaiting();
      backlog.set(bytes);
    }
  }

  /**
   * Whether a backlog of that size may grow by a read.
   *
   * @param mayTakeTurn if so, it waits for memory, and resumes later
   */
  public boolean mayExtendBacklog(long bytes, boolean mayTakeTurn) {
    isBacklogFull = !mayTakeTurn && !backlog.child().fits(STEP);
    return mayTakeTurn ? backlog.growOrWait(bytes + STEP, resume) : !isBacklogFull;
  }

  /** Whether its client stands still, while it or another one needs memory for a backlog. */
  boolean blocksBacklogs() {
    return stalls >= ConnectionAccount.SLOW_CHECKS
        && (isBacklogFull || backlog.child().hasWaiters());
  }

  long backlogBytes() {
    return backlog.bytes();
  }

  /** Whether all requests together are so far above their limit that what can't wait is refused. */
  public boolean isFarOverLimit() {
    return reservation.child().isOverdrawn();
  }

  /** Whether the input that it has not paid for must be refused. */
  public boolean isOverdrawn() {
    ChildAccount all = backlog.child();
    return (backlog.bytes() > 0 && !backlog.hasTurn() && all.used() > all.limit())
        || (held > advance && !reservation.hasTurn() && isFarOverLimit());
  }

  /** All complete requests have ended, so the next one queues behind those of other clients. */
  public void ended() {
    if (advance > 0 || reservation.ticket != 0) {
      giveBack();
    }
  }

  private synchronized void giveBack() {
    advance = 0;
    var _ = reservation.stopWaiting();
    reservation.set(held);
    reservation.child().endTurn(reservation);
  }

  /** It reads no more. Requests in flight keep their memory and turn until {@link #holds} ends. */
  public synchronized void close() {
    closed = true;
    advance = 0;
    var _ = reservation.stopWaiting();
    count(held);
  }

  boolean hasMemory() {
    return reservation.bytes() > 0;
  }

  boolean awaitsSender() {
    return hasMemory() && Objects.requireNonNull(source).awaitsSender() && !reservation.isWaiting();
  }

  long takeReceived() {
    return received.getAndSet(0);
  }

  /** Gives way to waiting clients. A blocking command may last, and a small one needs no turn. */
  synchronized void checked(boolean isSilent, boolean hasRead, boolean awaitsClient) {
    stalls = awaitsClient && isSilent && !hasRead && !backlog.isWaiting() ? stalls + 1 : 0;
    boolean pauses = awaitsClient ? connection.checks > 1 && !isFarOverLimit() : held < STEP;
    if (reservation.child().hasWaiters()
        && !reservation.isWaiting()
        && (connection.isSlow() || (isSilent && pauses))) {
      ended();
    }
  }
}
