package dev.memdi.store;

import dev.memdi.api.Burst;
import dev.memdi.api.Clock;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.table.StoredValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Makes the leader remove expired keys soon, and close the sessions of clients that are gone, both
 * through the log.
 */
final class ExpiryScheduler {
  /**
   * The time between two removals that no read waits for, as with Redis' default {@code hz}. Each
   * removal is a log entry, which costs an fsync on every replica.
   */
  private static final long INTERVAL_MILLIS = 100;

  /** Leaves time for other work while a backlog of expired keys is removed. */
  private static final long MIN_WAIT_MILLIS = 10;

  /** The scheduler does not accept delays of years. */
  private static final long MAX_WAIT_MILLIS = 3_600_000;

  private static final int MAX_IN_FLIGHT = 4;

  /** A proposal that is not applied within this time counts as lost. */
  private static final long LOST_AFTER_MILLIS = 1_000;

  /** A proposal to remove the keys that are due at {@code until}. */
  private record InFlight(long until, long proposedAt) {}

  private final StateMachine state;
  private final Clock clock;
  private final StoreRules rules;
  private final TimerScheduler<Store.Command> timers;
  private final Consumer<Burst> proposer;
  private final Deque<InFlight> inFlight = new ArrayDeque<>();

  private boolean leading;
  private long idleCheckAt; // for idle sessions, in shard time
  private long offset;
  private long proposedUntil; // by the last proposal, in shard time
  private long alarmAt = StoredValue.NO_DEADLINE; // in shard time

  /** {@code proposer} appends a burst to the log if it can, and need not report when it can't. */
  ExpiryScheduler(
      StateMachine state,
      Clock clock,
      StoreRules rules,
      Consumer<Burst> proposer,
      TimerScheduler<Store.Command> timers) {
    this.state = state;
    this.clock = clock;
    this.rules = rules;
    this.timers = timers;
    this.proposer = proposer;
  }

  /**
   * This replica became leader: its shard time is its clock's milliseconds plus {@code
   * offsetMillis}.
   */
  void lead(long offsetMillis) {
    leading = true;
    offset = offsetMillis;
    proposedUntil = Long.MIN_VALUE;
    idleCheckAt = shardTime() + Sessions.IDLE_CHECK_MILLIS;
    review();
  }

  /** This replica stepped down as leader. */
  void follow() {
    leading = false;
    inFlight.clear();
    timers.cancel(Store.ExpiryTimer.class);
    alarmAt = StoredValue.NO_DEADLINE;
  }

  boolean leads() {
    return leading;
  }

  /** The alarm went off. */
  void rang() {
    alarmAt = StoredValue.NO_DEADLINE;
    if (leading && nextRemoval() <= shardTime()) {
      propose(state.nextDeadline(), shardTime());
    }
    if (leading && idleCheckAt <= shardTime()) {
      idleCheckAt = shardTime() + Sessions.IDLE_CHECK_MILLIS;
      state.idleSessions(shardTime()).forEach(id -> proposer.accept(BurstEncoder.forget(id)));
    }
    review();
  }

  /** A read waits for an entry with a stamp at or after that shard time. */
  void hurry(long due) {
    propose(due, shardTime());
    review();
  }

  /** The log removed the keys that were due at that time. */
  void applied(long until) {
    while (!inFlight.isEmpty() && inFlight.getFirst().until <= until) {
      inFlight.removeFirst();
    }
  }

  /**
   * Sets the alarm for the next removal or, with removals pending, for the time when they count as
   * lost. And for the next look at the sessions, if there are any.
   */
  void review() {
    long wake = inFlight.isEmpty() ? nextRemoval() : lostAt();
    if (state.hasClients()) {
      wake = Math.min(wake, idleCheckAt);
    }
    if (wake == StoredValue.NO_DEADLINE && alarmAt != StoredValue.NO_DEADLINE) {
      timers.cancel(Store.ExpiryTimer.class);
      alarmAt = StoredValue.NO_DEADLINE;
    }
    if (!leading || wake >= alarmAt) {
      return; // too early: the alarm is set again
    }
    alarmAt = wake;
    long now = shardTime();
    long wait =
        wake > now + MAX_WAIT_MILLIS ? MAX_WAIT_MILLIS : Math.max(wake - now, MIN_WAIT_MILLIS);
    timers.startSingleTimer(
        Store.ExpiryTimer.class, new Store.ExpiryTimer(), Duration.ofMillis(wait));
  }

  /**
   * Ensures that the keys due at {@code needed} will be removed, and proposes to remove all that
   * are due at {@code now}.
   */
  private void propose(long needed, long now) {
    if (!inFlight.isEmpty() && lostAt() <= now) {
      inFlight.clear();
    }
    boolean isProposed = !inFlight.isEmpty() && inFlight.getLast().until >= needed;
    if (!isProposed && inFlight.size() < MAX_IN_FLIGHT) {
      long until = Math.max(needed, now);
      proposedUntil = until;
      inFlight.addLast(new InFlight(until, now));
      proposer.accept(BurstEncoder.expire(until));
    }
  }

  /** Keys that the last removal has left do not wait, or the interval would limit their rate. */
  private long nextRemoval() {
    long deadline = state.nextDeadline();
    return deadline <= proposedUntil
        ? deadline
        : Math.max(deadline, proposedUntil + INTERVAL_MILLIS);
  }

  /** When the oldest proposal counts as lost; there must be one. */
  private long lostAt() {
    return inFlight.getFirst().proposedAt + LOST_AFTER_MILLIS;
  }

  long shardTime() {
    return rules.shardTime(clock.nanos() / 1_000_000, offset);
  }
}
