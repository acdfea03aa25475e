package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps dots to keys, for the writes that some replica may still lack. Anti-entropy resends these
 * keys. Beyond a limit, the oldest are forgotten, and replicas that lack them need a full sync.
 */
final class RecentWrites {
  /** The memory of a write, besides the bytes of its key. */
  static final int BYTES_EACH = 64;

  private static final int BLOCK_BITS = 6;

  /** Writes of one writer that follow each other. */
  private static final class Block {
    private final @Nullable Key[] keys = new Key[1 << BLOCK_BITS];
    private int size;
  }

  /** All of one writer. */
  private static final class Written {
    private final TreeMap<Long, Block> blocks = new TreeMap<>();
    private long bytes;

    @Nullable Key get(long count) {
      Block block = blocks.get(count >> BLOCK_BITS);
      return block == null ? null : block.keys[at(count)];
    }

    private static int at(long count) {
      return (int) count & ((1 << BLOCK_BITS) - 1);
    }

    void put(long count, Key key) {
      Block block = blocks.computeIfAbsent(count >> BLOCK_BITS, _ -> new Block());
      Key before = block.keys[at(count)];
      block.keys[at(count)] = key;
      block.size += before == null ? 1 : 0;
      bytes += bytes(key) - (before == null ? 0 : bytes(before));
    }

    /** Removes the keys of a run. */
    void remove(long first, long last, Consumer<Key> removed) {
      long end = last >> BLOCK_BITS;
      Map.Entry<Long, Block> next = blocks.ceilingEntry(first >> BLOCK_BITS);
      while (next != null && next.getKey() <= end) {
        long begin = next.getKey() << BLOCK_BITS;
        Block block = next.getValue();
        for (long count = Math.max(first, begin);
            count <= Math.min(last, begin + block.keys.length - 1);
            count++) {
          Key key = block.keys[at(count)];
          if (key != null) {
            block.keys[at(count)] = null;
            block.size--;
            bytes -= bytes(key);
            removed.accept(key);
          }
        }
        if (block.size == 0) {
          blocks.remove(next.getKey());
        }
        next = blocks.higherEntry(next.getKey());
      }
    }

    /** Removes the oldest block. */
    void removeOldest() {
      long oldest = blocks.firstKey();
      remove(oldest << BLOCK_BITS, ((oldest + 1) << BLOCK_BITS) - 1, _ -> {});
    }
  }

  private final LongSupplier maxBytes;
  private final Map<Long, Written> byWriter = new HashMap<>();
  private long bytes;

  RecentWrites(LongSupplier maxBytes) {
    this.maxBytes = maxBytes;
  }

  private static long bytes(Key key) {
    return (long) BYTES_EACH + key.bytes().length();
  }

  void add(Dot dot, Key key) {
    Written of = byWriter.computeIfAbsent(dot.writer(), _ -> new Written());
    bytes -= of.bytes;
    of.put(dot.count(), key);
    bytes += of.bytes;
    shrink();
  }

  private void shrink() {
    while (bytes > maxBytes.getAsLong()) {
      forgetOldest();
    }
  }

  private void forgetOldest() {
    Written largest = Collections.max(byWriter.values(), Comparator.comparingLong(of -> of.bytes));
    bytes -= largest.bytes;
    largest.removeOldest();
    bytes += largest.bytes;
    byWriter.values().removeIf(of -> of.blocks.isEmpty());
  }

  void add(DotSet dots, Key key) {
    dots.forEachRun((writer, first, last) -> {
      for (long count = first; count <= last; count++) {
        add(new Dot(writer, count), key);
      }
    });
  }

  /**
   * Forgets writes that every replica has, and those for which there is no free memory any more.
   */
  void forget(DotSet dots) {
    remove(dots, _ -> {});
    shrink();
  }

  /** Forgets these writes, and returns their keys. */
  List<Key> take(DotSet dots) {
    List<Key> keys = new ArrayList<>();
    remove(dots, keys::add);
    return keys;
  }

  private void remove(DotSet dots, Consumer<Key> removed) {
    byWriter.forEach((writer, written) -> { // few, unlike the writers in dots
      bytes -= written.bytes;
      dots.of(writer).forEachRun((_, first, last) -> written.remove(first, last, removed));
      bytes += written.bytes;
    });
    byWriter.values().removeIf(of -> of.blocks.isEmpty());
  }

  long bytes() {
    return bytes;
  }

  void forEachKey(Consumer<Key> visitor) {
    byWriter.values().stream()
        .flatMap(of -> of.blocks.values().stream())
        .flatMap(block -> Arrays.stream(block.keys))
        .filter(Objects::nonNull)
        .forEach(visitor);
  }

  int size() {
    return byWriter.values().stream()
        .flatMap(of -> of.blocks.values().stream())
        .mapToInt(block -> block.size)
        .sum();
  }

  /**
   * The keys of these writes, each with its writes, in the order of the first ones. Empty if the
   * key of any is forgotten.
   */
  Optional<Map<Key, DotSet>> keysOf(DotSet dots) {
    Map<Key, DotSet> keys = new LinkedHashMap<>();
    List<Dot> forgotten = new ArrayList<>();
    dots.forEachRun((writer, first, last) -> {
      Written of = byWriter.getOrDefault(writer, new Written());
      for (long count = first; count <= last && forgotten.isEmpty(); count++) {
        Key key = of.get(count);
        if (key == null) {
          forgotten.add(new Dot(writer, count));
        } else {
          keys.merge(key, DotSet.ofRun(writer, count, count), DotSet::union);
        }
      }
    });
    return forgotten.isEmpty() ? Optional.of(keys) : Optional.empty();
  }
}
