package dev.memdi.store.capacity;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Quota;
import dev.memdi.store.eviction.Evictor;
import java.time.Duration;

/**
 * Tells a shard's leader how much to evict, and when writes must wait for that. The methods of
 * {@link Evictor.Demand} are thread-safe; only the replicator calls {@link #admission}.
 */
public final class ShardPressure implements Evictor.Demand {
  /** Writes wait at this part of a node's limit. The rest is for keyspaces that can't evict. */
  private static final double OF_MEMORY = 0.95;

  /** While a large excess is evicted, as after a smaller quota, writes pass after this time. */
  private static final long TURN_NANOS = Duration.ofMillis(100).toNanos();

  /** Eviction counts as stuck if no key of the keyspace was evicted for this time. */
  private static final long STUCK_NANOS = Duration.ofMillis(2500).toNanos();

  /** What happens to writes. */
  public enum Admission {
    /** They are accepted, however full the heap and the quota are. */
    ACCEPT,
    WAIT,
    /** Eviction makes no room, so the limits apply. */
    CHECK_ROOM
  }

  private final int shard;
  private final DataMemory memory;
  private final KeyspaceUse use;
  private Quota quota = Quota.NONE;
  private boolean full;
  private double lastAccepted; // the fill when it got full, or when writes last passed since
  private long evicted;
  private long evictedAt;

  public ShardPressure(int shard, DataMemory memory, KeyspaceUse use) {
    this.shard = shard;
    this.memory = memory;
    this.use = use;
  }

  @Override
  public EvictionPolicy policy() {
    return use.policy();
  }

  @Override
  public boolean allows(EvictionPolicy policy) {
    return use.allows(policy);
  }

  @Override
  public double fill() {
    return Math.max(use.fill(), memory.fill(shard) / OF_MEMORY);
  }

  @Override
  public long accessBytes() {
    return memory.limit() / 4 / use.shards();
  }

  /** Decides on writes of which the oldest has waited for {@code waited} nanoseconds. */
  public Admission admission(long waited, long now) {
    boolean canEvict = use.canEvict();
    double fill = canEvict ? fill() : 0;
    if (fill < 1) {
      full = false;
      return canEvict ? Admission.ACCEPT : Admission.CHECK_ROOM;
    }
    full &= quota.equals(use.quota()); // the fill by another quota can't be compared
    quota = use.quota();
    if (!full || use.evicted() != evicted) {
      lastAccepted = full ? lastAccepted : fill;
      full = true;
      evicted = use.evicted();
      evictedAt = now;
    }
    if (now - evictedAt > STUCK_NANOS) {
      return Admission.CHECK_ROOM;
    }
    if (waited < TURN_NANOS || fill >= lastAccepted) {
      return Admission.WAIT;
    }
    lastAccepted = fill; // it only falls, so writes can't outrun eviction
    return Admission.ACCEPT;
  }
}
