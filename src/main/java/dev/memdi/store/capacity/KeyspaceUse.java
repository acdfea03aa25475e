package dev.memdi.store.capacity;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Quota;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreListener;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Compares what a keyspace holds with its quota, for the leaders on this node. The node counts the
 * replicas that it has, of leaders and followers alike. For shards that it has no replica of, it
 * assumes the mean of the others: hashing spreads keys evenly. Thread-safe.
 */
public final class KeyspaceUse {
  private static final double NANOS = 1e9;

  private record Held(long bytes, long keys) {}

  private static final Held NOTHING = new Held(0, 0);

  private final int first;
  private final int shards;
  private final Map<Integer, Held> held = new ConcurrentHashMap<>();
  private final Set<Integer> led = ConcurrentHashMap.newKeySet();
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong keys = new AtomicLong();
  private volatile Quota quota;
  private final Set<Integer> withDeadlines = ConcurrentHashMap.newKeySet();
  private final AtomicLong evicted = new AtomicLong();
  private volatile Supplier<EvictionPolicy> policy = () -> EvictionPolicy.NOEVICTION;
  private volatile BiPredicate<EvictionPolicy, Quota> confirmed = (_, _) -> true;
  private double writesLeft = Double.MAX_VALUE; // negative after a burst that was too large
  private long filledAt;

  public KeyspaceUse(int first, int shards, Quota quota) {
    this.first = first;
    this.shards = shards;
    this.quota = quota;
  }

  /** An account for a keyspace that never gets a quota. */
  public static KeyspaceUse unlimited() {
    return new KeyspaceUse(0, 1, Quota.NONE);
  }

  public void limit(Quota changed) {
    quota = changed;
  }

  /** Names the source of the eviction policy, which must be thread-safe. */
  public void evictBy(Supplier<EvictionPolicy> current) {
    policy = current;
  }

  /** Names a thread-safe test. A policy and a quota reach this object at different times. */
  public void evictOnlyIf(BiPredicate<EvictionPolicy, Quota> belongTogether) {
    confirmed = belongTogether;
  }

  boolean allows(EvictionPolicy used) {
    Quota limits = quota;
    return !lacksUnit(limits) && confirmed.test(used, limits);
  }

  public EvictionPolicy policy() {
    return lacksUnit(quota) ? EvictionPolicy.NOEVICTION : policy.get();
  }

  private static boolean lacksUnit(Quota limits) {
    return !EvictionPolicy.appliesTo(limits.bytes());
  }

  /** Whether the policy evicts, and a replica on this node seems to have a key for it. */
  public boolean canEvict() {
    EvictionPolicy current = policy();
    return current.evicts() && (current.isVolatile() ? !withDeadlines.isEmpty() : keys.get() > 0);
  }

  /** The number of keys that were evicted from the replicas on this node. */
  long evicted() {
    return evicted.get();
  }

  Quota quota() {
    return quota;
  }

  int shards() {
    return shards;
  }

  boolean has(int shard) {
    return shard >= first && shard - first < shards;
  }

  /** The shards that this node has a replica of. */
  Set<Integer> replicas() {
    return held.keySet();
  }

  boolean leads(int shard) {
    return led.contains(shard);
  }

  /** This node leads the shard, or does no longer. */
  public void leads(int shard, boolean leads) {
    if (leads) {
      led.add(shard);
    } else {
      led.remove(shard);
    }
  }

  /** This node has no data of the shard. */
  public void left(int shard) {
    withDeadlines.remove(shard);
    Held before = held.remove(shard);
    if (before != null) {
      count(before, NOTHING);
    }
  }

  private void holds(int shard, StateMachine state) {
    holds(shard, state.bytes(), state.keys());
    if (state.nextDeadline() == Long.MAX_VALUE) {
      withDeadlines.remove(shard);
    } else if (!withDeadlines.contains(shard)) { // needs no lock
      withDeadlines.add(shard);
    }
  }

  void holds(int shard, long ofBytes, long ofKeys) {
    Held now = new Held(ofBytes, ofKeys);
    Held before = held.put(shard, now);
    count(before == null ? NOTHING : before, now);
  }

  private void count(Held before, Held now) {
    bytes.addAndGet(now.bytes - before.bytes);
    keys.addAndGet(now.keys - before.keys);
  }

  /** Counts what a replica on this node holds. */
  public StoreListener listener(int shard) {
    return new StoreListener() {
      private long counted;

      // On another event loop, a requester's next write may arrive before applied runs.
      @Override
      public void answering(StateMachine state) {
        holds(shard, state);
      }

      @Override
      public void applied(long firstIndex, long lastIndex, StateMachine state) {
        if (state.evictedKeys() != counted) {
          evicted.addAndGet(state.evictedKeys() - counted);
          counted = state.evictedKeys();
        }
      }

      @Override
      public void installed(StateMachine state) {
        holds(shard, state);
      }
    };
  }

  /** Whether the keyspace holds all that it may. */
  public boolean isFull() {
    return quota.limitsData() && fill() >= 1;
  }

  /** Whether the quota limits bytes or keys. */
  public boolean limitsData() {
    return quota.limitsData();
  }

  /** The part of its quota that the keyspace uses; 0 without one. */
  double fill() {
    return Math.max(part(bytes.get(), quota.bytes()), fillByKeys());
  }

  double fillByKeys() {
    return part(keys.get(), quota.keys());
  }

  private double part(long counted, long limit) {
    int replicas = Math.max(1, held.size());
    return limit > 0 ? (double) counted * shards / replicas / limit : 0;
  }

  public boolean limitsRate() {
    return quota.writesPerSecond() > 0;
  }

  /**
   * Whether a leader on this node may accept that number of writes now. The leaders on a node share
   * the part of the quota that belongs to their shards.
   */
  public boolean admits(int writes, long nanos) {
    long perSecond = quota.writesPerSecond();
    return perSecond == 0 || admits(writes, nanos, perSecond);
  }

  private synchronized boolean admits(int writes, long nanos, long perSecond) {
    double rate = (double) perSecond * Math.max(1, led.size()) / shards;
    writesLeft = Math.min(rate, writesLeft + (nanos - filledAt) / NANOS * rate);
    filledAt = nanos;
    if (writesLeft <= 0) {
      return false;
    }
    writesLeft -= writes;
    return true;
  }
}
