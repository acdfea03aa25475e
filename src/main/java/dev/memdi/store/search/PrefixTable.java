package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.table.Cell;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the indexes whose prefixes a key has, by a binary search that allocates nothing. */
final class PrefixTable {
  /** The heap for one prefix of one index. */
  static final int ENTRY_BYTES = 64;

  /** The indexes with one prefix. {@code shorter} has the longest other prefix of that prefix. */
  static final class Entry {
    final List<IndexHandle> indexes;
    final @Nullable Entry shorter;
    private final Bytes prefix;

    private Entry(Bytes prefix, List<IndexHandle> indexes, @Nullable Entry shorter) {
      this.prefix = prefix;
      this.indexes = List.copyOf(indexes);
      this.shorter = shorter;
    }
  }

  private final List<Entry> ascending = new ArrayList<>();

  PrefixTable(List<IndexHandle> indexes) {
    SortedMap<Bytes, List<IndexHandle>> byPrefix = new TreeMap<>();
    for (IndexHandle index : indexes) {
      index
          .prefixes()
          .forEach(it -> byPrefix.computeIfAbsent(it, _ -> new ArrayList<>()).add(index));
    }
    byPrefix.forEach((prefix, owners) -> {
      Entry shorter = ascending.isEmpty() ? null : ascending.getLast();
      while (shorter != null && !prefix.startsWith(shorter.prefix)) {
        shorter = shorter.shorter;
      }
      ascending.add(new Entry(prefix, owners, shorter));
    });
  }

  /** The entry of the key's longest prefix. Each of its prefixes starts the last one up to it. */
  @Nullable Entry longestPrefixOf(StoredValue key) {
    Entry found = null;
    int low = 0;
    int high = ascending.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Cell.compare(key.cell(), ascending.get(middle).prefix.array()) < 0) {
        high = middle;
      } else {
        found = ascending.get(middle);
        low = middle + 1;
      }
    }
    while (found != null && !key.startsWith(found.prefix)) {
      found = found.shorter;
    }
    return found;
  }
}
