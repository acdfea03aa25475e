package dev.memdi.api.resharding;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shard's part in reshardings. It belongs to the replicated state.
 *
 * @param successor present if and only if the shard is retired
 * @param cancelled the latest generation that must not succeed this shard; only shard 0 has one
 * @param openedAt the index at which the loading has ended, or 0
 * @param loads the number of applied loads by source, while the shard is loading
 */
public record ShardLifecycle(
    Phase phase,
    Optional<ShardGeneration> successor,
    Optional<ShardGeneration> cancelled,
    long openedAt,
    SortedMap<Integer, Long> loads) {
  /** An empty shard is open, since a keyspace in memory may restart without its log. */
  public static final ShardLifecycle INITIAL =
      new ShardLifecycle(
          Phase.OPEN, Optional.empty(), Optional.empty(), 0, Collections.emptySortedMap());

  /** Only an open shard serves clients, and expires or evicts keys. The positions are stored. */
  public enum Phase {
    OPEN,
    LOADING,
    RETIRED
  }

  public boolean isOpen() {
    return phase == Phase.OPEN;
  }

  public boolean isLoading() {
    return phase == Phase.LOADING;
  }

  public boolean isRetired() {
    return phase == Phase.RETIRED;
  }

  public boolean hasCancelled(ShardGeneration generation) {
    return cancelled.isPresent() && !generation.isAfter(cancelled.get());
  }

  /** The number of the last load from that source; 0 before the first. */
  public long lastLoad(int source) {
    return loads.getOrDefault(source, 0L);
  }

  public ShardLifecycle beginLoading() {
    return equals(INITIAL)
        ? new ShardLifecycle(Phase.LOADING, successor, cancelled, 0, loads)
        : this;
  }

  public ShardLifecycle loaded(int source, long number) {
    SortedMap<Integer, Long> more = new TreeMap<>(loads);
    more.merge(source, number, Math::max);
    return new ShardLifecycle(phase, successor, cancelled, openedAt, more);
  }

  public ShardLifecycle open(long index) {
    return !isLoading()
        ? this
        : new ShardLifecycle(Phase.OPEN, successor, cancelled, index, INITIAL.loads);
  }

  public ShardLifecycle cancel(ShardGeneration generation) {
    return isRetired() || hasCancelled(generation)
        ? this
        : new ShardLifecycle(phase, successor, Optional.of(generation), openedAt, loads);
  }

  public ShardLifecycle retire(ShardGeneration next) {
    return isRetired()
        ? this
        : new ShardLifecycle(Phase.RETIRED, Optional.of(next), cancelled, openedAt, INITIAL.loads);
  }
}
