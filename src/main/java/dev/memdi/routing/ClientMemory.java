package dev.memdi.routing;

import dev.memdi.api.Refusal;
import dev.memdi.config.Settings;
import dev.memdi.routing.memory.HeapGuard;
import dev.memdi.routing.memory.InputBudget;
import dev.memdi.routing.memory.SearchBudget;
import dev.memdi.routing.memory.StateBudget;
import dev.memdi.routing.memory.WriteBudget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * A node's budget for the replies, messages and open transactions of all its clients, like Redis'
 * {@code maxmemory-clients}. Above it, large answers wait and the largest slow clients are closed.
 * Thread-safe. Small requests never take its lock. Callbacks run under the lock, so they may only
 * schedule their work. It also holds the node's budgets for requests.
 */
public final class ClientMemory implements Extension {
  /** A client that holds less is not counted, and a smaller answer never waits. */
  public static final int SMALL = 16 << 10;

  public static final Refusal FULL =
      new Refusal.Busy("the memory for all clients (memdi.node.client-memory)");

  /** A client is slow if it moves less than {@link #PROGRESS} bytes in this many checks. */
  static final int SLOW_CHECKS = 8;

  public static final int PROGRESS = 1 << 20;

  /** The time that a connection gets to count an answer that has arrived. */
  private static final Duration HANDOVER = Duration.ofMillis(50);

  private static final ExtensionId<ClientMemory> ID =
      new ExtensionId<>() {
        @Override
        public ClientMemory createExtension(ActorSystem<?> system) {
          return new ClientMemory(0, task -> afterHandover(system, task));
        }
      };

  private final Set<Account> holders = new LinkedHashSet<>();
  private final SequencedSet<Reservation> waiting = new LinkedHashSet<>();

  @SuppressWarnings("ArrayAsKeyOfSetOrMap") // by identity
  private final Map<byte[], Integer> references = new HashMap<>();

  private final WriteBudget writes = new WriteBudget(this::memoryForRequests);
  private final InputBudget input =
      new InputBudget(Runtime.getRuntime().maxMemory() / 4, SMALL, writes);
  private final InputBudget anonymousInput =
      new InputBudget(Runtime.getRuntime().maxMemory() / 64, 1 << 10, writes);
  private final StateBudget state = new StateBudget(this::limit);
  private final SearchBudget searches = new SearchBudget(() -> limit() / 4, SMALL);
  private final AtomicLong aggregations = new AtomicLong();
  private final HeapGuard guard = new HeapGuard();
  private final Executor later;
  private volatile long limit;
  private volatile LongSupplier freeForData = () -> 0;
  private volatile boolean tight;
  private volatile long commandMemory = Runtime.getRuntime().maxMemory();

  private long used;
  private long reserved;
  private long queued; // the part of used that clients can't free by reading
  private long backlog; // bytes of queued requests, which have a separate limit of the same size
  private long closedClients;

  /** {@code later} runs a task after {@link #HANDOVER}. */
  public ClientMemory(long limit, Executor later) {
    this.later = later;
    this.limit = limit;
  }

  /** The budget of the node that runs in this actor system. */
  public static ClientMemory of(ActorSystem<?> system, Settings settings) {
    ClientMemory memory = ID.apply(system);
    memory.limit = settings.node().clientMemory();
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

  /** The unused memory for data, which the copies of a large request may take for a moment. */
  long freeForData() {
    return freeForData.getAsLong();
  }

  /** The heap for requests and their copies. A lowered limit for commands does not shrink it. */
  public long memoryForRequests() {
    return Math.max(commandMemory, Runtime.getRuntime().maxMemory() / 4) + freeForData();
  }

  /** The budget for the requests of all clients, on all ports. */
  public InputBudget input() {
    return input;
  }

  /** The budget for the incomplete requests of unauthenticated clients. */
  public InputBudget anonymousInput() {
    return anonymousInput;
  }

  /** Counts a request that is arriving, and returns whether it may grow to that size. */
  public boolean admits(InputBudget.Part request, long bytes) {
    request.holds(bytes);
    return !request.isTooMuch() && !guard.refuses(bytes);
  }

  WriteBudget writes() {
    return writes;
  }

  public SearchBudget searches() {
    return searches;
  }

  /** The bytes that all running aggregations hold. */
  public AtomicLong aggregations() {
    return aggregations;
  }

  public StateBudget state() {
    return state;
  }

  public HeapGuard guard() {
    return guard;
  }

  public long limit() {
    return limit;
  }

  public synchronized long used() {
    return used + reserved;
  }

  /** Counts a request that waits in a {@link Backlog}. Returns false if the backlogs are full. */
  synchronized boolean addToBacklog(long bytes) {
    boolean fits = backlog < limit;
    backlog += fits ? bytes : 0;
    return fits;
  }

  synchronized void removeFromBacklog(long bytes) {
    backlog -= bytes;
  }

  public synchronized int waitingReads() {
    return waiting.size();
  }

  public synchronized long closedClients() {
    return closedClients;
  }

  /** Whether a large answer would have to wait. */
  public boolean isTight() {
    return tight;
  }

  /** The largest answer without a reservation, if this many reads or writes are pending. */
  public long allowance(int requests) {
    return Math.max(SMALL, (tight ? 4 * SMALL : limit / 32) / Math.max(1, requests));
  }

  /** Requests a reservation for an answer or a large write. Grants are in FIFO order. */
  public synchronized Reservation reserve(long bytes, Consumer<Reservation> whenGranted) {
    Reservation reservation = new Reservation(bytes, whenGranted);
    waiting.add(reservation);
    grant();
    return reservation;
  }

  /**
   * Reservations get a quarter of the budget, since leaders and the transport copy answers in
   * flight. A sole reservation may exceed that, or the largest answers would starve. It is also
   * granted if open transactions fill the budget, since they may be waiting for its answer.
   */
  private void grant() {
    while (!waiting.isEmpty()
        && (reserved == 0
            ? used < limit || used - queued < limit / 4
            : used + reserved < limit && reserved + waiting.getFirst().bytes <= limit / 4)) {
      Reservation next = waiting.removeFirst();
      reserved += next.bytes;
      next.granted = true;
      next.whenGranted.accept(next);
    }
    tight = !waiting.isEmpty() || used >= limit;
  }

  /** Memory that is set aside for one answer or large write, until the outcome arrives. */
  public final class Reservation {
    private final long bytes;
    private final Consumer<Reservation> whenGranted;
    private boolean granted;

    private Reservation(long bytes, Consumer<Reservation> whenGranted) {
      this.bytes = bytes;
      this.whenGranted = whenGranted;
    }

    long bytes() {
      return bytes;
    }

    /**
     * Frees the reservation, or cancels the wait for it. A reservation that fills the budget stays
     * until the connection has had time to count the answer. Otherwise the next answer would be
     * admitted against stale usage, and exceed the hard limit.
     */
    public void release() {
      synchronized (ClientMemory.this) {
        if (granted && bytes > limit / 4 && used + bytes >= limit) {
          later.execute(this::free);
        } else {
          free();
        }
      }
    }

    private void free() {
      synchronized (ClientMemory.this) {
        reserved -= granted ? bytes : 0;
        granted = false;
        waiting.remove(this);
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
   * messages and answers from an earlier release take no reservations, so nothing else bounds them.
   * The largest client does not count, so that a sole client is always served.
   */
  private void enforceHardLimit() {
    long max = limit + limit / 2;
    while (used - queued > max
        && used - queued - holders.stream().mapToLong(Account::output).max().orElse(0) > max) {
      Collections.max(
              holders,
              Comparator.comparing((Account account) -> account.getsMessages)
                  .thenComparingLong(account -> account.output() * (1 + account.checks)))
          .evict();
    }
  }

  /** The memory that one connection holds. */
  public final class Account {
    private final LongConsumer disconnect;
    private final Queue<byte[]> arrays = new ArrayDeque<>(0);
    private long own;
    private long ownQueued; // a part of own
    private long shared;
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
     * @param waiting its open transaction, and answers that wait for those of earlier commands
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
     * Whether the connection may queue more commands in its transaction. Transactions may exceed
     * the budget by a quarter, since replies would otherwise starve them.
     */
    public boolean mayGrow() {
      synchronized (ClientMemory.this) {
        if (used - size() >= limit) {
          closeSlowClients();
        }
        return used - size() < limit + limit / 4;
      }
    }

    /**
     * Checks whether the client is slow. The connection calls this periodically while it holds
     * memory. It counts checks instead of time, or every client would look slow after a GC pause.
     *
     * @param moved the bytes that the client has read or queued since it connected
     */
    public void check(long moved) {
      synchronized (ClientMemory.this) {
        if (size() == 0 || moved - movedBefore >= PROGRESS) {
          movedBefore = moved;
          checks = 0;
        } else if (++checks >= SLOW_CHECKS && (holders.size() > 1 || !waiting.isEmpty())) {
          closeSlowClients();
        }
      }
    }

    private void evict() {
      closedClients++;
      disconnect.accept(size());
      close();
    }

    /** Releases all memory of the account, and ignores later updates. */
    public void close() {
      synchronized (ClientMemory.this) {
        closed = true;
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
