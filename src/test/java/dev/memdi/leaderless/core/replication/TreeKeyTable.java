package dev.memdi.leaderless.core.replication;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleVersions;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The simplest possible table. */
public final class TreeKeyTable implements KeyTable {
  private final TreeMap<Key, List<Version>> keys = new TreeMap<>();

  @Override
  public List<Version> get(Key key) {
    return keys.getOrDefault(key, List.of());
  }

  @Override
  public void put(Key key, List<Version> versions) {
    if (versions.isEmpty()) {
      keys.remove(key);
    } else {
      keys.put(key, List.copyOf(versions));
    }
  }

  @Override
  public void removeElements(Key collection, BiPredicate<Key, Supplier<List<Version>>> which) {
    keys.subMap(collection, TableKeys.endOf(collection))
        .entrySet()
        .removeIf(each -> which.test(each.getKey(), each::getValue));
  }

  @Override
  public long nextDeadline() {
    return keys.values().stream()
        .mapToLong(TreeKeyTable::deadline)
        .min()
        .orElse(Version.NO_DEADLINE);
  }

  private static long deadline(List<Version> versions) {
    return VisibleVersions.deadline(versions);
  }

  @Override
  public List<Key> due(long now, Predicate<Key> which, int limit) {
    return keys.entrySet().stream()
        .filter(each -> deadline(each.getValue()) <= now && which.test(each.getKey()))
        .sorted(
            Comparator.<Map.Entry<Key, List<Version>>>comparingLong(
                    each -> deadline(each.getValue()))
                .thenComparing(Map.Entry::getKey))
        .limit(limit)
        .map(Map.Entry::getKey)
        .toList();
  }

  @Override
  public boolean hasCancelledElements() {
    return keys.entrySet().stream()
        .anyMatch(each ->
            TableKeys.isElement(each.getKey())
                && each.getValue().stream().allMatch(Version::isCancelled));
  }

  @Override
  public void clear() {
    keys.clear();
  }

  @Override
  public View contents() {
    return new Contents(keys);
  }

  @Override
  public View view() {
    return new Contents(new TreeMap<>(keys));
  }

  @Override
  public long addedBytes() {
    return 0;
  }

  @Override
  public long removedBytes() {
    return 0;
  }

  @Override
  public boolean isInEngine() {
    return false;
  }

  @Override
  public OptionalLong shownKeys() {
    return OptionalLong.empty();
  }

  private record Contents(TreeMap<Key, List<Version>> keys) implements View {
    @Override
    public void scanKeys(Bytes from, boolean inclusive, Visitor visitor) {
      scan(from, inclusive, visitor);
    }

    @Override
    public void scanPrefix(Bytes prefix, Bytes from, Visitor visitor) {
      scan(
          from,
          true,
          (key, versions) -> key.bytes().startsWith(prefix) && visitor.visit(key, versions));
    }

    @Override
    public List<Version> get(Key key) {
      return keys.getOrDefault(key, List.of());
    }

    private List<Map.Entry<Key, List<Version>>> with(Bytes prefix) {
      return keys.entrySet().stream()
          .filter(each -> each.getKey().bytes().startsWith(prefix))
          .toList();
    }

    @Override
    public long count(Bytes elements) {
      return with(elements).size();
    }

    @Override
    public long weight(Bytes elements) {
      return with(elements).stream()
          .mapToLong(each -> 32L + each.getKey().bytes().length() + 64L * each.getValue().size())
          .sum();
    }

    @Override
    public void select(Bytes elements, long[] ranks, Visitor visitor) {
      List<Map.Entry<Key, List<Version>>> all = with(elements);
      scan(
          LongStream.of(ranks)
              .filter(rank -> rank < all.size())
              .mapToObj(rank -> all.get((int) rank)),
          visitor);
    }

    @Override
    public void scan(Bytes from, boolean inclusive, Visitor visitor) {
      scan(keys.tailMap(new Key(from), inclusive).entrySet().stream(), visitor);
    }

    @Override
    public void release() {}

    @Override
    public void checkScanned(long keys) {}

    private static void scan(Stream<Map.Entry<Key, List<Version>>> entries, Visitor visitor) {
      var _ = entries.allMatch(each -> visitor.visit(each.getKey(), each.getValue()));
    }
  }

  @Override
  public void explain(Step.Alter command) {}

  @Override
  public void endChanges() {}
}
