package dev.memdi.memory;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What one connection holds, in any protocol: its requests, replies and state. It also notices a
 * client without progress. {@link ConnectionAccounts} closes clients by both. Thread-safe.
 */
public final class ConnectionAccount {
  /** A client is slow if it moves less than {@link #PROGRESS} bytes in this many checks. */
  static final int SLOW_CHECKS = 12;

  public static final int PROGRESS = 512 << 10;

  /** The connection's channel. */
  public interface Socket {
    /** Runs a task on its event loop. */
    void onLoop(Runnable task);

    /** The bytes that the client has read so far. Runs on the loop. */
    long moved();

    /** Whether its output can't end before the client reads. Runs on the loop. */
    boolean awaitsReader();

    /** Closes it, since it holds memory of that use; null for the real heap. Runs on the loop. */
    void close(@Nullable Use use, long bytes);
  }

  final MemoryAccount node;
  final Reservation idle;
  final Intake intake;
  volatile boolean getsMessages;
  volatile boolean isWatched;
  volatile int checks; // since its last progress

  private final Socket socket;
  private final ConnectionAccounts all;
  private final Reservation state;
  private final Reservation anonymousState; // apart, so that strangers can't take that of users
  private final Reservation unsent;
  private final Reservation queued;
  private volatile BooleanSupplier isAnonymous = () -> false;
  private volatile boolean isCheckDue;
  private long movedAtCheck;
  private long movedAtProgress;

  // The lock of "all" guards these.
  private final Queue<byte[]> arrays = new ArrayDeque<>(0);
  private volatile long shared;
  private long unfreed; // from its eviction until its loop has closed it
  private boolean closed;

  /** {@code idleBytes} is the heap of an idle connection, which it pays until the close. */
  public ConnectionAccount(MemoryAccount node, int idleBytes, Socket socket) {
    this.node = node;
    this.socket = socket;
    all = node.connections();
    idle = node.reserve(Use.CONNECTIONS);
    state = node.reserve(Use.STATE);
    anonymousState = node.reserve(Use.ANONYMOUS);
    unsent = all.unsent.reserve();
    queued = all.queued.reserve();
    intake = new Intake(this, node, socket);
    idle.set(idleBytes);
    all.add(this);
  }

  /** Pays for the requests of that source. */
  public Intake intakeOf(Intake.Source source) {
    intake.source = source;
    return intake;
  }

  /** Names the thread-safe test whether the client has yet to authenticate. */
  public void anonymousWhile(BooleanSupplier test) {
    isAnonymous = test;
  }

  boolean isAnonymous() {
    return isAnonymous.getAsBoolean();
  }

  /** Pays for what the connection retains between requests. Its holder closes it. */
  public Reservation state(boolean ofAnonymous) {
    return ofAnonymous ? anonymousState : state;
  }

  /** Marks the client as a receiver of pushed messages, which can't wait for a reservation. */
  public void getsMessages() {
    if (!getsMessages) {
      getsMessages = true;
    }
  }

  /**
   * Sets the size of its replies, apart from the retained arrays.
   *
   * @param output what the client can free by reading
   * @param waiting answers that wait for those of earlier commands
   */
  public void hold(long output, long waiting) {
    if (output != unsent.bytes() || waiting != queued.bytes()) {
      synchronized (all) {
        if (!closed) {
          unsent.set(Math.max(output, unsent.bytes())); // so no grant sees a move as a release
          queued.set(waiting);
          unsent.set(output);
          all.repliesChanged(this);
        }
      }
    }
  }

  /** Holds an array, which counts once however many connections hold it. */
  public void retain(byte[] array) {
    synchronized (all) {
      if (!closed) {
        arrays.add(array);
        share(array, 1);
        all.repliesChanged(this);
      }
    }
  }

  /** Releases the array that was retained first. */
  public void releaseOldest() {
    synchronized (all) {
      if (!arrays.isEmpty()) {
        share(arrays.remove(), -1);
      }
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock
  private void share(byte[] array, int references) {
    shared += (long) references * array.length;
    all.share(array, references);
  }

  /** The replies and messages that the client can free by reading. */
  long output() {
    return unsent.bytes() + shared;
  }

  /** What it holds of a child. */
  public long bytes(Use use) {
    return switch (use) {
      case REPLIES -> output() + queued.bytes();
      case REQUESTS -> intake.held;
      case PIPELINES -> intake.backlogBytes();
      case STATE -> state.bytes() + anonymousState.bytes();
      default -> 0;
    };
  }

  /** The heap that closing it would free. Only strangers are closed for a mere connection. */
  long heapBytes() {
    long requests = bytes(Use.REQUESTS) / 2 + bytes(Use.PIPELINES); // without copies
    return requests + bytes(Use.REPLIES) + bytes(Use.STATE) + (isAnonymous() ? idle.bytes() : 0);
  }

  /** Whether it holds memory that its client must free by sending or reading. */
  boolean needsChecks() {
    return bytes(Use.REPLIES) > 0 || intake.hasMemory();
  }

  void watch() {
    if (!isWatched) {
      all.watch(this);
    }
  }

  boolean isSlow() {
    return checks >= SLOW_CHECKS;
  }

  void checkSoon() {
    if (!isCheckDue) {
      isCheckDue = true;
      socket.onLoop(this::check);
    }
  }

  /** Counts turns of its loop instead of time, or a busy node would take its clients for slow. */
  private void check() {
    isCheckDue = false;
    boolean awaitsReader = socket.awaitsReader();
    boolean awaitsClient = awaitsReader || intake.awaitsSender();
    long received = intake.takeReceived();
    movedAtProgress -= awaitsReader ? 0 : received; // sending frees no reply
    boolean progresses = !awaitsClient || socket.moved() - movedAtProgress >= PROGRESS;
    checks = progresses ? 0 : Math.min(SLOW_CHECKS, checks + 1);
    movedAtProgress = progresses ? socket.moved() : movedAtProgress;
    boolean hasRead = socket.moved() > movedAtCheck;
    movedAtCheck = socket.moved();
    intake.checked(received == 0, hasRead, awaitsClient);
    if (awaitsReader && intake.source instanceof Intake.BacklogSource source) {
      source.checkReader(hasRead);
    }
    all.unwatchIfIdle(this);
  }

  /** Its replies count as free at once, so that the next client is closed only if necessary. */
  void evict(@Nullable Use use, long bytes) {
    if (use == Use.PIPELINES && intake.source instanceof Intake.BacklogSource source) {
      socket.onLoop(source::dropBacklog); // it tells its client, and then closes itself
      return;
    }
    long own = unsent.bytes() + queued.bytes();
    close();
    unfreed = own;
    all.countUnfreed(own);
    socket.onLoop(() -> socket.close(use, bytes));
  }

  /** Frees its replies, and ignores later ones. Requests and state stay until they have ended. */
  public void close() {
    synchronized (all) {
      closed = true;
      all.remove(this);
      all.countUnfreed(-unfreed);
      unfreed = 0;
      while (!arrays.isEmpty()) {
        releaseOldest();
      }
      unsent.close();
      queued.close();
      idle.close();
    }
  }
}
