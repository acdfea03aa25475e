package dev.memdi.routing;

import dev.memdi.config.Settings;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.HeapGuard;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Spends the child of a node's account that pays for the replies and messages of all its clients,
 * like Redis' {@code maxmemory-clients}. Above its limit, large answers wait and the largest slow
 * clients are closed. Thread-safe. Small requests never take its lock. Callbacks run under the
 * lock, so they may only schedule their work.
 */
public final class ClientMemory implements Extension {
  /** A client that holds less is not counted, and a smaller answer waits only among thousands. */
  public static final int SMALL = 16 << 10;

  /** A client is slow if it moves less than {@link #PROGRESS} bytes in this many checks. */
  static final int SLOW_CHECKS = 8;

  public static final int PROGRESS = 1 << 20;

  /** The time for an answer to reach the queue of its connection's thread. */
  private static final Duration HANDOVER = Duration.ofMillis(50);

  private static final ExtensionId<ClientMemory> ID =
      new ExtensionId<>() {
        @Override
        public ClientMemory createExtension(ActorSystem<?> system) {
          return new ClientMemory(MemoryAccount.of(system), task -> afterHandover(system, task));
        }
      };

  private final Set<Account> holders = new LinkedHashSet<>();
  private final Lane ofModerate = new Lane(8);
  private final Lane ofLarge = new Lane(4);

  @SuppressWarnings("ArrayAsKeyOfSetOrMap") // by identity
  private final Map<byte[], Integer> references = new HashMap<>();

  private final MemoryAccount account;
  private final ChildAccount child;
  private final Reservation paid; // for used and reserved

  private final Executor later;

  private volatile LongSupplier freeForData = () -> 0;
  private volatile Iterable<? extends Executor> connectionThreads = List.of();
  private volatile boolean tight;
  private volatile long commandMemory = Runtime.getRuntime().maxMemory();

  private long used;

  private long evicted; // by clients whose threads have yet to close them
  private volatile boolean overrun;

  private long queued; // the part of used that clients can't free by reading

  /** {@code later} runs a task after {@link #HANDOVER}. */
  public ClientMemory(MemoryAccount account, Executor later) {
    this.later = later;
    this.account = account;
    this.child = account.child(Use.REPLIES);
    this.paid = account.reserve(Use.REPLIES);
  }

  /** That of the node that runs in this actor system. */
  public static ClientMemory of(ActorSystem<?> system, Settings settings) {
    ClientMemory memory = ID.apply(system);
    var _ = MemoryAccount.of(system, settings);
    memory.commandMemory = settings.limits().commandMemory();
    return memory;
  }

  private static void afterHandover(ActorSystem<?> system, Runnable task) {
    var _ = system.scheduler().scheduleOnce(HANDOVER, task, system.executionContext());
  }

  /** Names the source of {@link #freeForData}, which must be thread-safe. */
  public void besideData(LongSupplier free) {
    freeForData = free;
  }

  /** Names the threads on which connections count their answers. They must outlive the node. */
  public void countedOn(Iterable<? extends Executor> threads) {
    connectionThreads = threads;
  }

  /** The unused memory for data, which the copies of a large request may take for a moment. */
  long freeForData() {
    return freeForData.getAsLong();
  }

  /** The heap for requests and their copies. A lowered limit for commands does not shrink it. */
  public long memoryForRequests() {
    long usual = Math.max(commandMemory, Runtime.getRuntime().maxMemory() / 4);
    return account.commandLimit(usual) + freeForData();
  }

  public MemoryAccount account() {
    return account;
  }

  public HeapGuard guard() {
    return account.guard();
  }

  public long limit() {
    return child.limit();
  }

  /**
   * The limit from which reservations and allowances derive. It does not grow with the free memory,
   * since they also pace the writes that add much data, whose memory does not come back.
   */
  private long pace() {
    MemoryRules rules = account.rules();
    return rules.clientMemory() == MemoryRules.NO_CAP ? rules.heap() / 10 : rules.clientMemory();
  }

  public long used() {
    return child.used();
  }

  public synchronized int waitingReads() {
    return ofModerate.waiting.size() + ofLarge.waiting.size();
  }

  public long closedClients() {
    return child.refusals();
  }

  /** Whether a large answer would have to wait. */
  public boolean isTight() {
    return tight;
  }

  /**
   * Whether no further output may be built until the threads have closed the evicted clients. One
   * pass over many clients could otherwise fill the heap, since these no longer count.
   */
  public boolean isOverrun() {
    return overrun;
  }

  /** The largest answer without a reservation, if this many reads or writes are pending. */
  public long allowance(int requests) {
    return Math.max(SMALL, (tight ? 4 * SMALL : pace() / 32) / Math.max(1, requests));
  }

  /** Like {@link #allowance}, but thousands of small answers must not fill the heap either. */
  long allowanceOfReads(int reads) {
    return Math.min(allowance(reads), Math.max(SMALL / 16, pace() / 8 / Math.max(1, reads)));
  }

  /**
   * Requests a reservation for an answer or a large write. Grants are in FIFO order, but a moderate
   * one does not wait for large ones, which may take turns for minutes.
   */
  public synchronized AnswerSpace reserve(long bytes, Consumer<AnswerSpace> whenGranted) {
    AnswerSpace reservation = new AnswerSpace(laneOf(bytes), bytes, whenGranted);
    reservation.lane.waiting.add(reservation);
    grant();
    if (!reservation.granted && used >= limit()) {
      child.waited();
    }
    return reservation;
  }

  /** Reserves for an answer that has arrived, and that its connection can't count yet. */
  public synchronized AnswerSpace keep(long bytes) {
    AnswerSpace space = new AnswerSpace(laneOf(bytes), bytes, _ -> {});
    space.lane.reserved += bytes;
    space.granted = true;
    grant();
    return space;
  }

  private Lane laneOf(long bytes) {
    return bytes <= pace() / 64 ? ofModerate : ofLarge;
  }

  private void grant() {
    long limit = limit();
    ofModerate.grant(limit);
    ofLarge.grant(limit);
    tight = waitingReads() > 0 || used >= limit;
    paid.set(used + reserved());
  }

  private long reserved() {
    return ofModerate.reserved + ofLarge.reserved;
  }

  /** Reservations get only a part of the budget, since leaders and the transport copy answers. */
  private final class Lane {
    private final SequencedSet<AnswerSpace> waiting = new LinkedHashSet<>();
    private final int part;
    private long reserved;

    Lane(int part) {
      this.part = part;
    }

    /**
     * A sole reservation may exceed that part, or the largest answers would starve. It is also
     * granted if answers behind earlier commands fill the budget, since they may be waiting for it.
     */
    void grant(long limit) {
      while (!waiting.isEmpty()
          && (reserved == 0
              ? used < limit || used - queued < limit / 4
              : used + reserved() < limit
                  && reserved + waiting.getFirst().bytes <= pace() / part)) {
        AnswerSpace next = waiting.removeFirst();
        reserved += next.bytes;
        next.granted = true;
        next.whenGranted.accept(next);
      }
    }
  }

  /** Memory that is set aside for one answer or large write, until the outcome arrives. */
  public final class AnswerSpace {
    private final Lane lane;
    private final long bytes;
    private final Consumer<AnswerSpace> whenGranted;
    private boolean granted;

    private AnswerSpace(Lane lane, long bytes, Consumer<AnswerSpace> whenGranted) {
      this.lane = lane;
      this.bytes = bytes;
      this.whenGranted = whenGranted;
    }

    public long bytes() {
      return bytes;
    }

    boolean isGranted() {
      synchronized (ClientMemory.this) {
        return granted;
      }
    }

    /** Frees it when a connection that doesn't know of it has had time to count the answer. */
    public void releaseAfterHandover() {
      later.execute(() -> freeAfter(connectionThreads.iterator()));
    }

    /** A thread may be busy for long, also with encoding the answer. */
    private void freeAfter(Iterator<? extends Executor> threads) {
      if (threads.hasNext()) {
        threads.next().execute(() -> freeAfter(threads));
      } else {
        free();
      }
    }

    /**
     * Frees the reservation, or cancels the wait for it. A reservation that fills the budget stays
     * until the connection has had time to count the answer. Otherwise the next answer would be
     * admitted against stale usage, and exceed the hard limit.
     */
    public void release() {
      synchronized (ClientMemory.this) {
        if (granted && bytes > pace() / 4 && used + bytes >= limit()) {
          releaseAfterHandover();
        } else {
          free();
        }
      }
    }

    private void free() {
      synchronized (ClientMemory.this) {
        lane.reserved -= granted ? bytes : 0;
        granted = false;
        lane.waiting.remove(this);
        grant();
      }
    }
  }

  /** Opens the account of a connection. {@code disconnect} gets the bytes that it has held. */
  public Account open(LongConsumer disconnect) {
    return new Account(disconnect);
  }

  /** Closes the largest slow clients, unless they hold too little of the budget to matter. */
  private void closeSlowClients() {
    long limit = limit();
    while (used >= limit) {
      List<Account> slow =
          holders.stream().filter(account -> account.checks >= SLOW_CHECKS).toList();
      if (slow.stream().mapToLong(Account::size).sum() <= limit / 8) {
        return;
      }
      Collections.max(slow, Comparator.comparingLong(Account::size)).evict();
    }
  }

  /**
   * Closes clients above 1.5 times the budget, subscribers first, even if they are not slow. Pushed
   * messages take no reservations, so nothing else bounds them. The largest client does not count,
   * so that a sole client is always served. During a loan, most of it does: all subscribers may
   * share the same messages.
   */
  private void enforceHardLimit() {
    long floor = account.commandLimit(pace());
    long max = Math.max(limit(), floor) / 2 * 3;
    long exempt = account.isLending() ? floor : Long.MAX_VALUE;
    while (used - queued > max && used - queued - Math.min(exempt, largestOutput()) > max) {
      Collections.max(
              holders,
              Comparator.comparing((Account account) -> account.getsMessages)
                  .thenComparingLong(account -> account.output() * (1 + account.checks)))
          .evict();
    }
  }

  private long largestOutput() {
    return holders.stream().mapToLong(Account::output).max().orElse(0);
  }

  /** The memory that one connection holds. */
  public final class Account {
    private final LongConsumer disconnect;
    private final Queue<byte[]> arrays = new ArrayDeque<>(0);
    private long own;
    private long ownQueued; // a part of own
    private long shared;
    private long atEviction; // own, until the connection closes
    private volatile boolean getsMessages;
    private long movedBefore;
    private int checks; // since its last progress
    private boolean closed;

    private Account(LongConsumer disconnect) {
      this.disconnect = disconnect;
    }

    private long size() {
      return own + shared;
    }

    public long held() {
      synchronized (ClientMemory.this) {
        return size();
      }
    }

    private long output() {
      return size() - ownQueued;
    }

    /** Marks the client as a receiver of pushed messages, which can't wait for a reservation. */
    public void getsMessages() {
      if (!getsMessages) {
        getsMessages = true;
      }
    }

    /**
     * Sets the bytes that it holds, apart from the retained arrays.
     *
     * @param output what the client can free by reading
     * @param waiting answers that wait for those of earlier commands
     */
    public void hold(long output, long waiting) {
      synchronized (ClientMemory.this) {
        if (!closed) {
          used += output + waiting - own;
          queued += waiting - ownQueued;
          own = output + waiting;
          ownQueued = waiting;
          changed();
          enforceHardLimit();
        }
      }
    }

    /** Holds an array, which counts once however many connections hold it. */
    public void retain(byte[] array) {
      synchronized (ClientMemory.this) {
        if (!closed) {
          arrays.add(array);
          shared += array.length;
          used += references.merge(array, 1, Integer::sum) == 1 ? array.length : 0;
          changed();
          enforceHardLimit();
        }
      }
    }

    /** Releases the array that was retained first. */
    public void releaseOldest() {
      synchronized (ClientMemory.this) {
        byte[] array = arrays.poll();
        if (array != null) {
          shared -= array.length;
          if (references.computeIfPresent(array, (_, n) -> n == 1 ? null : n - 1) == null) {
            used -= array.length;
          }
          changed();
        }
      }
    }

    private void changed() {
      if (size() > 0) {
        holders.add(this);
      } else {
        holders.remove(this);
        checks = 0;
      }
      grant();
    }

    /**
     * Checks whether the client is slow. The connection calls this periodically while it holds
     * memory. It counts checks instead of time, or every client would look slow after a GC pause.
     *
     * @param moved the bytes that the client has read since it connected
     */
    public void check(long moved) {
      synchronized (ClientMemory.this) {
        if (size() == 0 || moved - movedBefore >= PROGRESS) {
          movedBefore = moved;
          checks = 0;
        } else if (++checks >= SLOW_CHECKS && (holders.size() > 1 || waitingReads() > 0)) {
          closeSlowClients();
        }
        grant(); // the limit may have risen
      }
    }

    private void evict() {
      child.refused();
      disconnect.accept(size());
      long unfreed = own;
      close();
      countEvicted(unfreed);
    }

    private void countEvicted(long bytes) {
      evicted += bytes - atEviction;
      atEviction = bytes;
      overrun = evicted > pace() / 2;
    }

    /** Releases all memory of the account, and ignores later updates. */
    public void close() {
      synchronized (ClientMemory.this) {
        closed = true;
        countEvicted(0);
        used -= own;
        queued -= ownQueued;
        own = 0;
        ownQueued = 0;
        while (!arrays.isEmpty()) {
          releaseOldest();
        }
        changed();
      }
    }
  }
}
