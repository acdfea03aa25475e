package dev.memdi.leaderless.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Timing;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.core.version.VisibleCollection;
import dev.memdi.leaderless.core.version.VisibleVersions;
import dev.memdi.store.Sums;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Changes hashes and sets on one replica. They are add-wins CRDTs (observed-remove sets): each
 * element has its own row, so concurrent changes of different elements add up.
 */
final class CollectionOperations {
  private final PartitionState state;
  private final KeyTable table;
  private final KeyReader reader;
  private final LocalWrites writes;

  CollectionOperations(PartitionState state, KeyReader reader, LocalWrites writes) {
    this.state = state;
    this.table = state.table();
    this.reader = reader;
    this.writes = writes;
  }

  /** Executes what needs no {@code Sequencer}. What has expired of the key must be gone. */
  Result edit(Step.Alter alter) {
    Timing timing = VisibleCollection.timing(table.get(TableKeys.of(alter.key())));
    if (!timing.equals(Timing.NONE) || !reader.mayHold(alter.key(), alter.type())) {
      Optional<Version> shown = reader.shown(alter.key());
      if (shown.isPresent() && !KeyReader.holds(shown.get(), alter.type())) {
        return new Result.Failed(KeyReader.wrongType(alter.key(), shown.get()));
      }
      timing = shown.isEmpty() ? Timing.NONE : timing;
    }
    return switch (alter.edit()) {
      case ElementEdit.Put(List<Element> elements, _) -> put(alter, timing, elements);
      case ElementEdit.Remove(List<Bytes> names) -> remove(alter, names);
      case ElementEdit.Increase(Bytes name, long delta) -> increase(alter, timing, name, delta);
      case ElementEdit.Retime(Optional<Duration> ttl) -> {
        boolean exists = reader.shown(alter.key()).isPresent();
        if (exists) {
          long deadline = ttl.map(writes::deadline).orElse(Version.NO_DEADLINE);
          writes.retime(TableKeys.of(alter.key()), deadline);
        }
        yield new Result.Counted(exists ? 1 : 0);
      }
      case ElementEdit.Restore _, ElementEdit.Patch _ ->
          throw new IllegalArgumentException("needs a leader");
      case ElementEdit.Take _, ElementEdit.IncreaseDecimal _ ->
          throw new IllegalArgumentException("needs the sequencer: " + alter.edit().getClass());
    };
  }

  /** Also writes members that exist, so that they survive a removal at the same time. */
  private Result put(Step.Alter alter, Timing timing, List<Element> elements) {
    long added = 0;
    if (!elements.isEmpty()) {
      for (Element element : elements) {
        Key row = TableKeys.element(alter.key(), alter.type(), element.name());
        added += value(row).isEmpty() ? 1 : 0;
        writes.set(row, Replaced.of(state.seen(row)), Version.NO_DEADLINE, element.value());
      }
      writes.change(TableKeys.of(alter.key()), alter.type(), timing);
    }
    return new Result.Counted(added);
  }

  private Optional<Version> value(Key row) {
    return VisibleVersions.element(table.get(row));
  }

  private Result remove(Step.Alter alter, List<Bytes> names) {
    long removed = 0;
    for (Bytes name : names) {
      Key row = TableKeys.element(alter.key(), alter.type(), name);
      if (value(row).isPresent()) {
        writes.delete(row, Replaced.of(state.seen(row)));
        removed++;
      }
    }
    Key key = TableKeys.of(alter.key());
    if (removed == 0) {
      writes.foundDone(); // another removal may be in flight
    } else if (reader.shown(alter.key()).isEmpty()) {
      deleteElements(alter.key(), _ -> true); // those of another type, which were hidden
      writes.delete(key, Replaced.of(state.seen(key)));
    }
    return new Result.Counted(removed);
  }

  /** Adds to what this node has, like an increment of a key. */
  private Result increase(Step.Alter alter, Timing timing, Bytes name, long delta) {
    Key row = TableKeys.element(alter.key(), alter.type(), name);
    return switch (Sums.add(alter.key(), value(row).map(Version::value).orElse(null), delta)) {
      case Sums.None(Refusal refusal) -> new Result.Failed(refusal);
      case Sums.Sum(Bytes sum) -> {
        writes.add(row, delta);
        long stamp = writes.change(TableKeys.of(alter.key()), alter.type(), timing);
        yield new Result.Updated(sum, new Revision(stamp));
      }
    };
  }

  /**
   * Deletes versions of elements of any type, many of them by one write. Elements that keep a
   * version get a write each. So do counters, since each write records how much it cancels.
   */
  void deleteElements(Key key, Predicate<Version> which) {
    int[] whole = {0};
    Set<Key> others = new LinkedHashSet<>();
    scan(
        key,
        (row, versions) -> {
          if (versions.stream().allMatch(version -> !version.isCounter() && which.test(version))) {
            whole[0]++;
          } else {
            others.add(row);
          }
        });
    boolean atOnce = state.deletesAtOnce(whole[0]);
    deleteEach(key, row -> !atOnce || others.contains(row), which);
    if (atOnce && !writes.deleteElements(key, others)) {
      deleteEach(key, _ -> true, which);
    }
  }

  private void deleteEach(Key key, Predicate<Key> rows, Predicate<Version> which) {
    Map<Key, List<Version>> elements = new LinkedHashMap<>();
    scan(
        key,
        (row, versions) -> {
          if (rows.test(row)) {
            elements.put(row, versions);
          }
        });
    elements.forEach((row, versions) ->
        writes.deleteVersions(
            row, versions, version -> !version.isCancelled() && which.test(version)));
  }

  private void scan(Key key, BiConsumer<Key, List<Version>> visitor) {
    table
        .contents()
        .scanPrefix(
            TableKeys.elements(key),
            (row, versions) -> {
              visitor.accept(row, versions);
              return true;
            });
  }
}
