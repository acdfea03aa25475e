package dev.memdi.coordination;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.table.StoredValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator's estimate of each shard's clock, and of its <em>skew</em> from the home's clock.
 *
 * <p>A batch runs at one moment of the home's clock, and a shard's time is that moment plus its
 * skew. Keys with the same TTL expire together only while the skews are constant. So a skew is 0
 * until the clock is far off, changes rarely, and is stored in a hidden key for the next
 * coordinator.
 */
final class ShardClocks {
  /** The hidden key that stores the skews, once any is needed. Its hash tag maps to slot 0. */
  static final Key SKEWS =
      Database.key(Database.SCRIPTS, Bytes.utf8(Database.CLOCK + "skews{06S}"));

  /** The tolerated error of a skew. A batch may wait this long for a slow clock. */
  static final long MAX_ERROR_MILLIS = 100;

  private final int home;
  private final Map<Integer, Long> offsets = new HashMap<>(); // to the node's clock
  private final Map<Integer, Long> skews = new TreeMap<>();
  private boolean loaded;
  private boolean changed; // since the skews were stored

  ShardClocks(int home) {
    this.home = home;
  }

  /** Records that the home's clock had reached {@code shardTime} at node time {@code millis}. */
  void arrived(long shardTime, long millis) {
    offsets.merge(home, shardTime - millis, Math::max);
  }

  /** Records a shard's clock reading, taken between two readings of the node's clock. */
  void measured(int shard, long shardTime, long sentAt, long receivedAt) {
    long offset = Math.clamp(timeOf(shard, 0), shardTime - receivedAt, shardTime - sentAt);
    offsets.put(shard, offset);
    if (loaded) {
      reviewSkew(shard);
    }
  }

  private void reviewSkew(int shard) {
    long skew = timeOf(shard, 0) - timeOf(home, 0);
    if (Math.abs(skew - skewOf(shard)) > MAX_ERROR_MILLIS) {
      skews.put(shard, Math.abs(skew) > MAX_ERROR_MILLIS ? skew : 0);
      changed = true;
    }
  }

  /** The estimated time of a shard when the node's clock shows {@code millis}. */
  long timeOf(int shard, long millis) {
    Long offset = offsets.get(shard);
    return millis + (offset != null ? offset : offsets.getOrDefault(home, 0L) + skewOf(shard));
  }

  long skewOf(int shard) {
    return skews.getOrDefault(shard, 0L);
  }

  boolean isLoaded() {
    return loaded;
  }

  /** Loads the skews from the stored value of {@link #SKEWS}. */
  void load(@Nullable StoredValue stored) {
    loaded = true;
    ByteReader in = new ByteReader(stored == null ? Bytes.EMPTY : stored.value());
    while (in.remaining() > 0) {
      skews.put((int) in.takeVarint(), in.takeSigned());
    }
    offsets.keySet().forEach(this::reviewSkew);
  }

  /** The value of {@link #SKEWS} for the next commit, if it has changed. */
  Optional<StoredValue> unsaved() {
    if (!changed) {
      return Optional.empty();
    }
    ByteWriter out = new ByteWriter();
    skews.forEach((shard, skew) -> {
      out.putVarint(shard);
      out.putSigned(skew);
    });
    return Optional.of(StoredValue.of(SKEWS.bytes(), out, 0, StoredValue.NO_DEADLINE));
  }

  void saved() {
    changed = false;
  }
}
