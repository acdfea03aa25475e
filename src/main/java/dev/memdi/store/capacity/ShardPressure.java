package dev.memdi.store.capacity;

import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.FillPolicy;
import dev.memdi.api.Quota;
import dev.memdi.store.eviction.Evictor;
import dev.memdi.store.eviction.KeySample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells a shard's leader how much to evict, and when writes must wait for that. Only the store
 * calls {@link #cutoff}, and only the replicator {@link #admission}. The other methods are
 * thread-safe.
 */
public final class ShardPressure implements Evictor.Demand {
  /** While a large excess is evicted, as after a smaller quota, writes pass after this time. */
  private static final long TURN_NANOS = Duration.ofMillis(100).toNanos();

  /** Eviction counts as stuck if no key of the keyspace was evicted for this time. */
  private static final long STUCK_NANOS = Duration.ofMillis(2500).toNanos();

  private static final long SEND_SAMPLE_MILLIS = 40;

  /** A leader with an older sample is woken by that of another shard. */
  private static final long RENEW_SAMPLE_MILLIS = 50;

  /** Each sample may wake all other shards. So one that has not reacted yet is left alone. */
  private static final long WAKE_AGAIN_MILLIS = 200;

  /** When eviction begins, a leader waits this long for the samples of the others. */
  private static final long AWAIT_SAMPLES_MILLIS = 500;

  /** If writes wait and no colder shard evicts for this time, each shard evicts its own keys. */
  private static final long AWAIT_OTHERS_MILLIS = 1_000;

  /** What happens to writes. */
  public enum Admission {
    /** They are accepted, however full the heap and the quota are. */
    ACCEPT,
    WAIT,
    /** Eviction frees no memory, so the limits apply. */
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

  private volatile long wakeFrom = Long.MIN_VALUE;
  private long samplingSince;
  private long sentAt = Long.MIN_VALUE;
  private long seenEvicted;
  private long progressAt;

  /**
   * @param review has the shard's {@link Evictor} review; any thread may call it
   */
  public ShardPressure(int shard, DataMemory memory, KeyspaceUse use, Runnable review) {
    this.shard = shard;
    this.memory = memory;
    this.use = use;
    memory
        .samples()
        .watch(
            shard,
            (other, now) -> {
              if (use.leads(shard)
                  && use.has(other)
                  && !memory.samples().hasSince(shard, now - RENEW_SAMPLE_MILLIS)
                  && now >= wakeFrom) {
                wakeFrom = now + WAKE_AGAIN_MILLIS;
                review.run();
              }
            });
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
    return fill(shard);
  }

  private double fill(int of) {
    return Math.max(use.fill(), memory.fill(of) / FillPolicy.CACHE_WAITS_AT);
  }

  @Override
  public boolean canEvict() {
    return use.canEvict();
  }

  @Override
  public Optional<KeySample.Cutoff> cutoff(KeySample own, long now) {
    KeySamples samples = memory.samples();
    double fill = fill();
    boolean begins = samples.of(shard, now).isEmpty();
    samplingSince = begins ? now : samplingSince;
    if (begins || fill < 1 || use.evicted() != seenEvicted) {
      seenEvicted = use.evicted();
      progressAt = now;
    }
    samples.put(shard, own, now);
    wakeFrom = now;
    if (now >= sentAt + SEND_SAMPLE_MILLIS) {
      sentAt = now;
      samples.send(shard, own);
    }
    List<KeySample> all = new ArrayList<>(List.of(own));
    for (int other : rivals(fill)) {
      Optional<KeySample> sample = samples.of(other, now).filter(it -> it.policy() == own.policy());
      if (sample.isEmpty() && now - samplingSince < AWAIT_SAMPLES_MILLIS) {
        return Optional.empty();
      }
      sample.ifPresent(all::add);
    }
    return Optional.of(
        all.size() == 1 || now - progressAt > AWAIT_OTHERS_MILLIS
            ? KeySample.Cutoff.NONE
            : own.among(all, use.fillByKeys() >= fill() ? KeySample::keys : KeySample::bytes));
  }

  /**
   * The keyspace's other shards that can free memory. One on other nodes than the full one can't.
   */
  private Set<Integer> rivals(double fill) {
    double min = Math.min(fill, 1) * 0.99;
    Set<Integer> rivals = memory.onFullNodesWith(shard, min * FillPolicy.CACHE_WAITS_AT);
    rivals.removeIf(other -> !use.has(other) || use.replicas().contains(other));
    for (int other : use.replicas()) {
      if (fill(other) >= min) {
        rivals.add(other);
      }
    }
    rivals.remove(shard);
    return rivals;
  }

  @Override
  public long accessBytes() {
    return memory.limit() / 4 / use.shards();
  }

  /** The store runs a long command. It evicts again afterwards, so eviction is not stuck. */
  public void awaitLongRun(long now) {
    evictedAt = now;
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
