package dev.memdi.memory;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of one {@link Use}, and the reservations that wait for it, the oldest first.
 *
 * <p>One reservation at a time has the <i>turn</i>, and may exceed the limit. So a request that is
 * larger than the limit runs too, and reservations that hold memory while they wait for more can't
 * block each other. A {@link #part} has its own limit, queue and turn. Thread-safe. It takes its
 * lock only while reservations wait.
 */
public final class ChildAccount {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryAccount.class);

  /** A shortage is over after this time without a wait or a refusal. */
  static final Duration QUIET = Duration.ofMinutes(1);

  volatile @Nullable Reservation turn;

  private final MemoryAccount account;
  private final Use use;
  private final @Nullable ChildAccount whole;
  private final LongSupplier limit;
  private final BooleanSupplier allowsTurn;
  private final List<ChildAccount> parts = new CopyOnWriteArrayList<>();
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong waits = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicBoolean isShort = new AtomicBoolean();
  private final NavigableSet<Reservation> waiting =
      new TreeSet<>(Comparator.comparingLong(reservation -> reservation.ticket));
  private volatile int waiters;
  private volatile @Nullable Reservation largest; // of those that have changed lately
  private long tickets;

  ChildAccount(MemoryAccount account, Use use) {
    this(account, use, null, () -> account.limit(use), () -> true);
  }

  private ChildAccount(
      MemoryAccount account,
      Use use,
      @Nullable ChildAccount whole,
      LongSupplier limit,
      BooleanSupplier allowsTurn) {
    this.account = account;
    this.use = use;
    this.whole = whole;
    this.limit = limit;
    this.allowsTurn = allowsTurn;
  }

  /** Opens a part whose memory, waits and refusals count here too. Its turn begins alone. */
  public ChildAccount part(LongSupplier limit, BooleanSupplier allowsTurn) {
    ChildAccount part = new ChildAccount(account, use, this, limit, allowsTurn);
    parts.add(part);
    return part;
  }

  /** Opens an empty reservation. */
  public Reservation reserve() {
    return new Reservation(this);
  }

  public Use use() {
    return use;
  }

  public long used() {
    return use == Use.RESHARDING ? used.get() + account.loan() : used.get();
  }

  /** What it may hold at the moment. That changes with the data and the other children. */
  public long limit() {
    return limit.getAsLong();
  }

  /** Whether it has free memory for that many more bytes, and nobody waits for them. */
  public boolean fits(long more) {
    long wanted = used() + more;
    return waiters == 0 && wanted <= limit();
  }

  /**
   * Whether it is so far above its limit that what can't wait must be refused. The largest request
   * does not count, or a later stage could refuse it for what its edge has paid.
   */
  public boolean isOverdrawn() {
    return isOverdrawnBeside(null);
  }

  /** Whether the reservation may not grow, since others have used up the limit. Counts that. */
  public boolean refusesAtLimit(Reservation own) {
    return refusedIf(used() - own.bytes() >= limit());
  }

  /** Whether even what can't wait is refused, since others hold far too much. Counts that. */
  public boolean refusesOverdraft(Reservation own) {
    return refusedIf(!own.hasTurn() && isOverdrawnBeside(own));
  }

  private boolean refusedIf(boolean isRefused) {
    if (isRefused) {
      refused();
    }
    return isRefused;
  }

  private boolean isOverdrawnBeside(@Nullable Reservation own) {
    Reservation most = largest;
    long others = used() - (own == null ? 0 : own.bytes());
    return others - (most == null || most.equals(own) ? 0 : most.bytes()) > 2 * limit();
  }

  long largestBytes() {
    Reservation most = largest;
    return most == null ? 0 : most.bytes();
  }

  void resized(Reservation reservation) {
    if (use == Use.REQUESTS && reservation.bytes() > Math.max(Intake.STEP, largestBytes())) {
      largest = reservation;
    }
  }

  /** Whether a reservation waits here or in a part. */
  boolean hasWaiters() {
    return waiters > 0 || parts.stream().anyMatch(ChildAccount::hasWaiters);
  }

  public int waiters() {
    return waiters;
  }

  void add(long bytes) {
    count(bytes);
    if (bytes > 0) {
      account.checkIfNeeded();
    } else {
      (whole == null ? this : whole).grantAll();
    }
  }

  private void count(long bytes) {
    used.addAndGet(bytes);
    if (whole != null) {
      whole.count(bytes);
    }
  }

  void grantAll() {
    if (waiters > 0) {
      grant();
    }
    parts.forEach(ChildAccount::grantAll);
  }

  private boolean isTurnFree() {
    return turn == null && (whole == null || used() == 0) && allowsTurn.getAsBoolean();
  }

  /** Returns false if another reservation has the turn, or waits for it. */
  public synchronized boolean takeTurn(Reservation reservation) {
    if (waiting.isEmpty() && isTurnFree()) {
      turn = reservation;
      reservation.ticket = ++tickets;
    }
    return reservation.hasTurn();
  }

  /** The reservation keeps its memory, but gives up the turn and its place in the queue. */
  public void endTurn(Reservation reservation) {
    if (reservation.ticket != 0) {
      var _ = leave(reservation);
    }
  }

  /** Returns whether the reservation has got its memory, or the turn, without waiting. */
  synchronized boolean enqueue(Reservation reservation, long bytes, Runnable whenGranted) {
    reservation.ticket = reservation.ticket == 0 ? ++tickets : reservation.ticket;
    reservation.wanted = bytes;
    reservation.whenGranted = null;
    boolean isNew = waiting.add(reservation);
    waiters = waiting.size(); // before the check, so that no release in between is missed
    grant();
    if (!waiting.contains(reservation)) {
      return true;
    }
    reservation.whenGranted = whenGranted;
    account.checkSoon();
    if (isNew && whole == null) {
      waited();
    } else if (isNew && whole != null && whole.used() - used() >= whole.limit()) {
      whole.waited(); // below that, a part only paces its work
    }
    return false;
  }

  /** Returns whether the reservation was still waiting. */
  synchronized boolean leave(Reservation reservation) {
    boolean waited = waiting.remove(reservation);
    reservation.ticket = 0;
    reservation.whenGranted = null;
    turn = reservation.hasTurn() ? null : turn;
    grant();
    return waited;
  }

  private synchronized void grant() {
    while (!waiting.isEmpty()) {
      Reservation next = waiting.first();
      if (used() + next.wanted - next.bytes() > limit() && !next.hasTurn()) {
        if (!isTurnFree()) {
          break;
        }
        turn = next;
      }
      waiting.remove(next);
      count(next.raiseTo(next.wanted));
      Runnable whenGranted = next.whenGranted;
      next.whenGranted = null;
      if (whenGranted != null) {
        whenGranted.run();
      }
    }
    waiters = waiting.size();
  }

  public long waits() {
    return waits.get();
  }

  /** How often something was refused, dropped or disconnected for lack of this memory. */
  public long refusals() {
    return refusals.get();
  }

  public void waited() {
    waits.incrementAndGet();
    account.waited(use);
    logShortage();
  }

  public void refused() {
    ChildAccount child = whole == null ? this : whole;
    child.refusals.incrementAndGet();
    child.logShortage();
  }

  private void logShortage() {
    if (!isShort.get() && isShort.compareAndSet(false, true)) {
      LOG.warn(
          "the memory for {} is full ({} MiB in use, {} MiB allowed now): {}. If that lasts, raise"
              + " the heap (-Xmx)",
          use.label(),
          used() >> 20,
          limit() >> 20,
          use.shortage);
      awaitQuiet();
    }
  }

  private void awaitQuiet() {
    long before = waits() + refusals();
    account.timer.accept(
        QUIET,
        () -> {
          if (waits() + refusals() == before) {
            isShort.set(false);
          } else {
            awaitQuiet();
          }
        });
  }
}
