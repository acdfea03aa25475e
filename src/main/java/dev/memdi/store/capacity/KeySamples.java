package dev.memdi.store.capacity;

import dev.memdi.store.eviction.KeySample;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The latest {@link KeySample} of each shard, from the leaders on all nodes. Times are milliseconds
 * of this node's clock. Thread-safe.
 */
public final class KeySamples {
  /** The leader of an older sample has no excess any more, or is gone. */
  private static final long LIFE_MILLIS = 1_000;

  /** Learns of each sample, on any thread. */
  interface Watcher {
    void sampled(int shard, long now);
  }

  private record Taken(KeySample sample, long at) {}

  private final Map<Integer, Taken> samples = new ConcurrentHashMap<>();
  private final Map<Integer, Watcher> watchers = new ConcurrentHashMap<>(); // by their shard
  private volatile BiConsumer<Integer, KeySample> others = (_, _) -> {};

  /** Names the way to the other nodes. */
  public void sendBy(BiConsumer<Integer, KeySample> sender) {
    others = sender;
  }

  void send(int shard, KeySample sample) {
    others.accept(shard, sample);
  }

  public void put(int shard, KeySample sample, long now) {
    samples.put(shard, new Taken(sample, now));
    watchers.values().forEach(watcher -> watcher.sampled(shard, now));
  }

  Optional<KeySample> of(int shard, long now) {
    return Optional.ofNullable(samples.get(shard))
        .filter(taken -> now - taken.at < LIFE_MILLIS)
        .map(taken -> taken.sample.after(now - taken.at));
  }

  boolean hasSince(int shard, long time) {
    Taken taken = samples.get(shard);
    return taken != null && taken.at >= time;
  }

  void watch(int shard, Watcher watcher) {
    watchers.put(shard, watcher);
  }

  void forget(int shard) {
    samples.remove(shard);
    watchers.remove(shard);
  }
}
