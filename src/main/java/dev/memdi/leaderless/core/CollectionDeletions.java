package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Writes that have deleted the elements of a collection. Each is sent as the whole state of the
 * collection after it, which is small. What is added later does not count, so that state is
 * remembered until every replica has the write.
 */
final class CollectionDeletions {
  private final PartitionState state;
  private final KeyTable table;
  private final KeyContexts contexts;
  private final LongSupplier maxBytes;
  private final TreeMap<Dot, Put> states = new TreeMap<>();
  private long bytes;

  /**
   * @param maxBytes beyond it the oldest deletions are forgotten, and replicas that lack them need
   *     a full sync
   */
  CollectionDeletions(PartitionState state, KeyContexts contexts, LongSupplier maxBytes) {
    this.state = state;
    this.table = state.table();
    this.contexts = contexts;
    this.maxBytes = maxBytes;
  }

  /**
   * Removes the elements from the table. Returns false, and does nothing, if too much has to stay.
   *
   * @param others those that stay
   */
  boolean delete(Key row, Set<Key> others) {
    Key collection = TableKeys.collection(row);
    long left = others.stream().mapToLong(key -> state.item(key, DotSet.NONE).bytes()).sum();
    if (left > PartitionState.MAX_BYTES || contexts.divide(collection, row)) {
      return false;
    }
    table.removeElements(collection, (key, _) -> !others.contains(key));
    return true;
  }

  /**
   * Applies another replica's deletion. Removes most elements at once, and returns the rest to
   * merge.
   */
  Page take(Put deletion, LeaderlessRules rules) {
    add(deletion);
    Page page = Page.of(deletion);
    Predicate<List<Version>> areReplaced = replacedBy(deletion, rules);
    Set<Key> left = new HashSet<>();
    page.items().forEach(item -> left.add(item.key()));
    table.removeElements(
        page.after().orElseThrow(),
        (key, versions) -> !left.contains(key) && areReplaced.test(versions.get()));
    return page;
  }

  /** Tests whether a deletion has replaced all versions of an element. */
  static Predicate<List<Version>> replacedBy(Put deletion, LeaderlessRules rules) {
    DotSet seen = deletion.versionVector().union(deletion.items().getFirst().state().open());
    return versions ->
        versions.stream()
            .allMatch(each -> rules.isReplaced(each, seen.contains(each.dot()), List.of()));
  }

  void add(Put deletion) {
    bytes += bytes(deletion);
    states.put(deletion.brings().first(), deletion);
    shrink();
  }

  private void shrink() {
    while (bytes > maxBytes.getAsLong()) {
      bytes -= bytes(states.pollFirstEntry().getValue());
    }
  }

  private static long bytes(Put deletion) {
    return RecentWrites.BYTES_EACH + deletion.versionVector().bytes() + deletion.bytes();
  }

  /** Whether those among these writes can be sent as they were. */
  boolean areKnown(Map<Key, DotSet> writes) {
    return writes.entrySet().stream()
        .allMatch(each ->
            !TableKeys.isDeletion(each.getKey()) || states.containsKey(each.getValue().first()));
  }

  /**
   * The message that replicates a deletion.
   *
   * @param row see {@link TableKeys#deletion}
   */
  Put get(Key row, DotSet dot) {
    return Optional.ofNullable(states.get(dot.first())).orElseGet(() -> present(row, dot));
  }

  /** The present state of the collection. */
  Put present(Key row, DotSet dot) {
    Key collection = TableKeys.collection(row);
    Set<Key> elements = contexts.elements(collection);
    table
        .contents()
        .scanPrefix(
            collection.bytes(),
            (key, _) -> {
              elements.add(key);
              return true;
            });
    List<Put.Item> items = new ArrayList<>();
    items.add(new Put.Item(row, state.get(collection), dot));
    elements.forEach(key -> items.add(state.item(key, DotSet.NONE)));
    return new Put(state.versionVector(), items);
  }

  void forget(DotSet dots) {
    if (!states.isEmpty()) {
      dots.forEachRun((writer, first, last) -> {
        Map<Dot, Put> held =
            states.subMap(new Dot(writer, first), true, new Dot(writer, last), true);
        held.values().forEach(deletion -> bytes -= bytes(deletion));
        held.clear();
      });
      shrink();
    }
  }
}
