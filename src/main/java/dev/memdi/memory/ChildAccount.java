package dev.memdi.memory;

import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of one {@link Use}, and the reservations that wait for it, the oldest first.
 *
 * <p>One reservation at a time has the <i>turn</i>, and may exceed the limit. So a request that is
 * larger than the limit runs too, and reservations that hold memory while they wait for more can't
 * block each other. Thread-safe. It takes its lock only while reservations wait.
 */
public final class ChildAccount {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryAccount.class);

  /** A shortage is over after this time without a wait or a refusal. */
  static final Duration QUIET = Duration.ofMinutes(1);

  private final MemoryAccount account;
  private final Use use;
  private final AtomicLong used = new AtomicLong();
  private final AtomicLong waits = new AtomicLong();
  private final AtomicLong refusals = new AtomicLong();
  private final AtomicBoolean isShort = new AtomicBoolean();
  private final NavigableSet<Reservation> waiting =
      new TreeSet<>(Comparator.comparingLong(reservation -> reservation.ticket));
  private volatile boolean hasWaiters;
  private volatile @Nullable Reservation turn;
  private volatile @Nullable Reservation largest; // of those that have changed lately
  private long tickets;

  ChildAccount(MemoryAccount account, Use use) {
    this.account = account;
    this.use = use;
  }

  public Use use() {
    return use;
  }

  public long used() {
    return use == Use.RESHARDING ? used.get() + account.loan() : used.get();
  }

  /** What it may hold at the moment. That changes with the data and the other children. */
  public long limit() {
    return account.limit(use);
  }

  /** Whether it has free memory for that many more bytes, and nobody waits for them. */
  public boolean fits(long more) {
    long wanted = used() + more;
    return !hasWaiters && wanted <= limit();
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
    return refusedIf(!hasTurn(own) && isOverdrawnBeside(own));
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

  boolean hasWaiters() {
    return hasWaiters;
  }

  boolean hasTurn(Reservation reservation) {
    return reservation.equals(turn);
  }

  void add(long bytes) {
    used.addAndGet(bytes);
    if (bytes > 0) {
      account.checkIfNeeded();
    } else if (hasWaiters) {
      grant();
    }
  }

  /** Returns false if another reservation has the turn, or waits for it. */
  public synchronized boolean takeTurn(Reservation reservation) {
    if (turn == null && waiting.isEmpty()) {
      turn = reservation;
      reservation.ticket = ++tickets;
    }
    return hasTurn(reservation);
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
    hasWaiters = true; // before the check, so that no release in between is missed
    grant();
    if (!waiting.contains(reservation)) {
      return true;
    }
    reservation.whenGranted = whenGranted;
    if (isNew) {
      waited();
      account.checkIfNeeded();
    }
    return false;
  }

  /** Returns whether the reservation was still waiting. */
  synchronized boolean leave(Reservation reservation) {
    boolean waited = waiting.remove(reservation);
    reservation.ticket = 0;
    reservation.whenGranted = null;
    turn = hasTurn(reservation) ? null : turn;
    grant();
    return waited;
  }

  synchronized void grant() {
    while (!waiting.isEmpty()) {
      Reservation next = waiting.first();
      if (used() + next.wanted - next.bytes() > limit() && !hasTurn(next)) {
        if (turn != null) {
          break;
        }
        turn = next;
      }
      waiting.remove(next);
      used.addAndGet(next.raiseTo(next.wanted));
      Runnable whenGranted = next.whenGranted;
      next.whenGranted = null;
      if (whenGranted != null) {
        whenGranted.run();
      }
    }
    hasWaiters = !waiting.isEmpty();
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
    refusals.incrementAndGet();
    logShortage();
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
