package dev.memdi.store.eviction;

import dev.memdi.api.Burst;
import dev.memdi.api.Clock;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.FillPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.table.Table;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a shard's leader evict keys while its keyspace or a node is nearly full, one log entry at a
 * time. It evicts the more, the colder its {@link KeySample} is than those of the other shards.
 */
public final class Evictor {
  /** The time between two evictions, unless writes wait. */
  public static final Duration INTERVAL = Duration.ofMillis(5);

  /** Keys are evicted above this {@link Demand#fill}. */
  public static final double TARGET = FillPolicy.CACHE_TARGET;

  /** The part of the excess that one entry removes. Leaders see each other's evictions late. */
  private static final double GAIN = 0.25;

  /** While writes wait, even a shard with very few keys evicts one with this probability. */
  private static final double MIN_WHEN_FULL = 0.2;

  private static final int MAX_KEYS = 1024;
  private static final long LOST_AFTER_MILLIS = 1_000;

  /** What the keyspace and the nodes ask of the shard. */
  public interface Demand {
    EvictionPolicy policy();

    /** Whether that policy and the present quota are known to be the cluster's. */
    boolean allows(EvictionPolicy policy);

    /** The use of the tightest limit. Writes wait from 1 on. */
    double fill();

    /** Whether any shard seems to have a key for the policy. */
    boolean canEvict();

    /** Publishes the shard's sample, and compares it. Empty while it waits for the others'. */
    Optional<KeySample.Cutoff> cutoff(KeySample own, long nowMillis);

    /** The heap that the shard's {@link KeyAccesses} may take. */
    long accessBytes();
  }

  private final Table table;
  private final KeyAccesses accesses;
  private final Supplier<@Nullable Demand> demand;
  private final Consumer<Burst> proposer;
  private final Runnable reviewSoon;
  private final Clock clock;
  private final SplittableRandom random;
  private final Victims victims;
  private boolean leading;
  private long offset;
  private long evictions;
  private long lostAt = Long.MIN_VALUE; // of the proposal in flight, in shard time

  /**
   * @param proposer appends a burst to the log if it can, and need not report when it can't
   * @param reviewSoon has {@link #review} called within {@link #INTERVAL}
   */
  public Evictor(
      Table table,
      KeyAccesses accesses,
      Supplier<@Nullable Demand> demand,
      Consumer<Burst> proposer,
      Runnable reviewSoon,
      Clock clock) {
    this.table = table;
    this.accesses = accesses;
    this.demand = demand;
    this.proposer = proposer;
    this.reviewSoon = reviewSoon;
    this.clock = clock;
    this.random = new SplittableRandom(clock.nanos());
    this.victims = new Victims(table, accesses, random);
  }

  /** This replica leads; shard time is its clock's milliseconds plus {@code offsetMillis}. */
  public void lead(long offsetMillis) {
    leading = true;
    offset = offsetMillis;
    followPolicy();
  }

  public void follow() {
    leading = false;
    lostAt = Long.MIN_VALUE;
    accesses.stop();
  }

  /** Makes a leader record the accesses that its policy needs. */
  public void followPolicy() {
    Demand wanted = leading ? demand.get() : null;
    if (wanted != null) {
      accesses.start(wanted.policy(), this::shardTime, wanted.accessBytes());
    } else if (accesses.isOn()) {
      accesses.stop();
    }
  }

  /** The table has changed, and the store has applied that many evictions so far. */
  public void changed(long applied) {
    boolean arrived = applied != evictions;
    evictions = applied;
    Demand wanted = accesses.recordsWrites() ? demand.get() : null;
    if (wanted != null) {
      lostAt = arrived ? Long.MIN_VALUE : lostAt;
      if (arrived && wanted.fill() >= 1) {
        review();
      }
      reviewSoon.run();
    }
  }

  /**
   * Proposes an eviction if one is due. Without candidates, the next write or heartbeat retries.
   */
  public void review() {
    followPolicy();
    Demand wanted = accesses.recordsWrites() ? demand.get() : null;
    if (wanted == null || shardTime() < lostAt) {
      return;
    }
    EvictionPolicy policy = wanted.policy();
    double fill = wanted.allows(policy) ? wanted.fill() : 0;
    if (fill <= TARGET || !policy.evicts() || !wanted.canEvict()) {
      return;
    }
    KeySample.Cutoff cutoff =
        policy == EvictionPolicy.ALLKEYS_RANDOM || policy == EvictionPolicy.VOLATILE_RANDOM
            ? KeySample.Cutoff.NONE
            : wanted
                .cutoff(victims.sample(policy, shardTime()), clock.nanos() / 1_000_000)
                .orElse(null);
    if (policy.isVolatile() ? table.nextDeadline() == Long.MAX_VALUE : table.count() == 0) {
      return;
    } else if (cutoff == null) {
      reviewSoon.run();
      return;
    }
    double part = GAIN * table.count() * (1 - TARGET / fill) * cutoff.factor();
    double share = Math.max(part, fill >= 1 && part > 0 ? MIN_WHEN_FULL : 0);
    int count = (int) Math.min(MAX_KEYS, share + random.nextDouble());
    Map<Key, Long> chosen =
        count == 0 ? Map.of() : victims.choose(policy, count, cutoff.worth(), shardTime());
    if (!chosen.isEmpty() && wanted.allows(policy)) { // both may have changed meanwhile
      lostAt = shardTime() + LOST_AFTER_MILLIS;
      proposer.accept(BurstEncoder.evict(chosen));
    } else if (fill >= 1 && part > 0 && (count == 0 || !cutoff.equals(KeySample.Cutoff.NONE))) {
      reviewSoon.run(); // a shard without cold keys waits to be woken
    }
  }

  private long shardTime() {
    return clock.nanos() / 1_000_000 + offset;
  }
}
