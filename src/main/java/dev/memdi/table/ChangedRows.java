package dev.memdi.table;

import dev.memdi.api.Bytes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Names the rows of a {@link Table} that may have changed since some moment. A write that is undone
 * stays among them. Not thread-safe.
 *
 * <p>Its memory is bounded. At the bound it first forgets which elements of busy collections have
 * changed, and then it {@linkplain #hasOverflowed overflows}.
 */
public final class ChangedRows {
  /** The heap of an entry besides its key. */
  private static final int OVERHEAD = 112;

  /** A collection whose entries take less keeps them at the bound. */
  private static final int FEW_BYTES = 16 * OVERHEAD;

  /** The changed elements of one collection, by their keys in {@link Elements}. */
  public static final class OfCollection {
    private final Set<Bytes> elements = new LinkedHashSet<>();
    private final TreeMap<Bytes, Bytes> ranges = new TreeMap<>();
    private long bytes;

    public Set<Bytes> elements() {
      return elements;
    }

    /** The start and the exclusive end of each removed range. They do not overlap. */
    public SortedMap<Bytes, Bytes> ranges() {
      return ranges;
    }

    private void addRange(Bytes from, Bytes to) {
      Bytes start = from;
      Bytes end = to;
      for (var other = ranges.lowerEntry(to);
          other != null && other.getValue().compareTo(from) > 0;
          other = ranges.lowerEntry(to)) {
        start = other.getKey().compareTo(start) < 0 ? other.getKey() : start;
        end = other.getValue().compareTo(end) > 0 ? other.getValue() : end;
        ranges.remove(other.getKey());
      }
      ranges.put(start, end);
    }
  }

  private final long maxBytes;
  private final Map<Bytes, OptionalLong> keys = new LinkedHashMap<>(); // with their earlier numbers
  private final Map<Long, Optional<OfCollection>> collections =
      new HashMap<>(); // empty: all changed
  private long bytes;
  private boolean overflowed;
  private volatile boolean halfFull;

  public ChangedRows(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Whether changes are missing. */
  public boolean hasOverflowed() {
    return overflowed;
  }

  /** Whether it has reached half of its bound. Any thread may ask. */
  public boolean isHalfFull() {
    return halfFull;
  }

  /** The changed keys. A write that changes an element also changes its key. */
  public Set<Bytes> keys() {
    return keys.keySet();
  }

  /**
   * The changed elements of a changed key that now holds the collection with that number. Empty if
   * the key held something else before, or if any element may have changed.
   */
  public Optional<OfCollection> within(Bytes key, long number) {
    return OptionalLong.of(number).equals(keys.get(key)) ? of(number) : Optional.empty();
  }

  void key(byte[] key, @Nullable StoredValue before) {
    OptionalLong number =
        before != null && before.hasElements()
            ? OptionalLong.of(before.number())
            : OptionalLong.empty();
    if (!overflowed && keys.putIfAbsent(Bytes.wrap(key), number) == null) {
      grow(OVERHEAD + (long) key.length);
    }
  }

  void element(byte[] key) {
    OfCollection changed = of(Elements.numberOf(key)).orElse(null);
    if (changed != null && changed.elements.add(Bytes.wrap(key))) {
      grow(changed, OVERHEAD + (long) key.length);
    }
  }

  void range(byte[] from, byte[] to) {
    OfCollection changed = of(Elements.numberOf(from)).orElse(null);
    if (changed != null) {
      changed.addRange(Bytes.wrap(from), Bytes.wrap(to));
      grow(changed, OVERHEAD + (long) from.length + to.length);
    }
  }

  void collection(long number) {
    of(number)
        .ifPresent(changed -> {
          collections.put(number, Optional.empty());
          grow(-changed.bytes);
        });
  }

  private Optional<OfCollection> of(long number) {
    if (overflowed) {
      return Optional.empty();
    }
    return collections.computeIfAbsent(
        number,
        _ -> {
          bytes += 3 * OVERHEAD;
          return Optional.of(new OfCollection());
        });
  }

  private void grow(OfCollection changed, long more) {
    changed.bytes += more;
    grow(more);
  }

  private void grow(long more) {
    bytes += more;
    if (bytes > maxBytes / 2) {
      halfFull = true;
    }
    if (bytes <= maxBytes) {
      return;
    }
    for (var entry : collections.entrySet()) {
      long size = entry.getValue().map(changed -> changed.bytes).orElse(0L);
      if (size > FEW_BYTES) {
        entry.setValue(Optional.empty());
        bytes -= size;
      }
    }
    if (bytes > maxBytes - maxBytes / 4) { // else the next writes would repeat this pass
      overflowed = true;
      keys.clear();
      collections.clear();
    }
  }
}
