package dev.memdi.store.eviction;

import dev.memdi.api.Burst;
import dev.memdi.api.Clock;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.table.Table;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a shard's leader evict keys while its keyspace or a node is nearly full, one log entry at a
 * time. All shards evict the same fraction of their keys, so their leaders need no messages.
 */
public final class Evictor {
  /** The time between two evictions, unless writes wait. */
  public static final Duration INTERVAL = Duration.ofMillis(5);

  /** Keys are evicted above this {@link Demand#fill}. */
  public static final double TARGET = 0.95;

  /** The part of the excess that one entry removes. Leaders see each other's evictions late. */
  private static final double GAIN = 0.25;

  /** While writes wait, even a shard with very few keys evicts one with this probability. */
  private static final double LEAST_WHEN_FULL = 0.2;

  private static final int MOST_KEYS = 1024;
  private static final long LOST_AFTER_MILLIS = 1_000;

  /** What the keyspace and the nodes ask of the shard. */
  public interface Demand {
    EvictionPolicy policy();

    /** Whether that policy and the present quota are known to be the cluster's. */
    boolean allows(EvictionPolicy policy);

    /** The use of the tightest limit. Writes wait from 1 on. */
    double fill();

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
  }

  public void follow() {
    leading = false;
    lostAt = Long.MIN_VALUE;
    accesses.stop();
  }

  /** Starts or stops recording accesses, if the policy has changed. */
  public void followPolicy() {
    Demand wanted = leading ? demand.get() : null;
    if (wanted != null && wanted.policy().evicts()) {
      accesses.start(wanted.policy().isLfu(), shardTime(), wanted.accessBytes());
      accesses.fit(table);
    } else if (accesses.isOn()) {
      accesses.stop();
    }
  }

  /** The table has changed, and the store has applied that many evictions so far. */
  public void changed(long applied) {
    boolean arrived = applied != evictions;
    evictions = applied;
    Demand wanted = accesses.isOn() ? demand.get() : null;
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
    Demand wanted = accesses.isOn() ? demand.get() : null;
    if (wanted == null || shardTime() < lostAt) {
      return;
    }
    EvictionPolicy policy = wanted.policy();
    double fill = wanted.allows(policy) ? wanted.fill() : 0;
    boolean isEmpty =
        policy.isVolatile() ? table.nextDeadline() == Long.MAX_VALUE : table.count() == 0;
    if (fill <= TARGET || isEmpty || !policy.evicts()) {
      return;
    }
    double share =
        Math.max(GAIN * table.count() * (1 - TARGET / fill), fill >= 1 ? LEAST_WHEN_FULL : 0);
    int count = (int) Math.min(MOST_KEYS, share + random.nextDouble());
    Map<Key, Long> chosen = count == 0 ? Map.of() : victims.choose(policy, count, shardTime());
    if (!chosen.isEmpty() && wanted.allows(policy)) { // both may have changed meanwhile
      lostAt = shardTime() + LOST_AFTER_MILLIS;
      proposer.accept(BurstEncoder.evict(chosen));
    } else if (count == 0 && fill >= 1) {
      reviewSoon.run();
    }
  }

  private long shardTime() {
    return clock.nanos() / 1_000_000 + offset;
  }
}
