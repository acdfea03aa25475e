package dev.memdi.sim.invariant;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StateMachines;
import dev.memdi.store.transaction.ShardLock;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * When a shard retires, the new shards have its keys, elements and revisions, and their logs are
 * beyond these revisions. No new shard opens before that. It follows one keyspace, and the replica
 * of each shard that is furthest ahead.
 */
public final class SuccessorHasSameData implements Invariant {
  /** Omits what a copy changes: the values of deadlines, and the number of a collection. */
  private record Content(String value, boolean expires, List<String> elements) {}

  private record Rows(long index, Map<Key, Content> contents, Map<Key, Long> revisions) {}

  private record Latest(long index, ShardLifecycle lifecycle, boolean lockedWhole) {}

  private static final Latest EMPTY = new Latest(0, ShardLifecycle.INITIAL, false);

  private final List<ShardGeneration> generations = new ArrayList<>();
  private final Map<Integer, Latest> latest = new HashMap<>();
  private final Map<Integer, Rows> loaded = new HashMap<>();

  public SuccessorHasSameData(ShardGeneration initial) {
    generations.add(initial);
  }

  /** The generations that the shards' logs have chosen, the oldest first. */
  public List<ShardGeneration> generations() {
    return generations;
  }

  public ShardLifecycle lifecycleOf(int shard) {
    return latest.getOrDefault(shard, EMPTY).lifecycle();
  }

  public boolean isLockedWhole(int shard) {
    return latest.getOrDefault(shard, EMPTY).lockedWhole();
  }

  @Override
  public void applied(int shard, String node, long index, StateMachine state) {
    Latest before = latest.getOrDefault(shard, EMPTY);
    if (index <= before.index()) {
      return;
    }
    ShardLifecycle now = state.lifecycle();
    boolean lockedWhole = state.transactions().lock().filter(ShardLock::isWhole).isPresent();
    latest.put(shard, new Latest(index, now, lockedWhole));
    Optional<ShardGeneration> own = generations.stream().filter(it -> it.holds(shard)).findAny();
    if (now.isLoading()) {
      loaded.put(shard, rowsOf(state));
    } else if (now.isRetired() && !before.lifecycle().isRetired()) {
      ShardGeneration successor = now.successor().orElseThrow();
      if (shard == generations.getLast().first()) {
        generations.add(successor);
      }
      Invariant.require(generations.contains(successor), "shard %d retires on its own", shard);
      compare(shard, own.orElseThrow(), rowsOf(state), successor);
    } else {
      Invariant.require(
          now.openedAt() == 0 || own.isPresent(), "shard %d opens before the commit", shard);
    }
  }

  private void compare(int shard, ShardGeneration from, Rows old, ShardGeneration to) {
    Set<Key> keys = new TreeSet<>(old.contents().keySet());
    IntStream.range(to.first(), to.end())
        .boxed()
        .flatMap(target -> loaded.get(target).contents().keySet().stream())
        .filter(key -> from.first() + from.shardOf(key) == shard)
        .forEach(keys::add);
    for (Key key : keys) {
      Rows copy = loaded.get(to.first() + to.shardOf(key));
      requireEqual("the rows differ", key, old.contents(), copy.contents());
      requireEqual("the revisions differ", key, old.revisions(), copy.revisions());
      Invariant.require(
          copy.index() >= old.revisions().get(key),
          "the revision would fall: %s has %d, and its new shard is at %d",
          key,
          old.revisions().get(key),
          copy.index());
    }
  }

  private static void requireEqual(String problem, Key key, Map<Key, ?> old, Map<Key, ?> copy) {
    Invariant.require(
        Objects.equals(old.get(key), copy.get(key)),
        "%s: %s has %s, and its copy %s",
        problem,
        key,
        old.get(key),
        copy.get(key));
  }

  private static Rows rowsOf(StateMachine state) {
    Rows rows = new Rows(state.appliedIndex(), new HashMap<>(), new HashMap<>());
    Table.View view = StateMachines.rows(state);
    List<StoredValue> keys = new ArrayList<>();
    view.keys().scan(new byte[0], null, keys::add);
    for (StoredValue stored : keys) {
      Key key = new Key(stored.key());
      if (Database.of(key) != Database.SCRIPTS) { // these get other names
        rows.contents().put(key, contentOf(stored, view.elements()));
        rows.revisions().put(key, stored.revision());
      }
    }
    view.release();
    return rows;
  }

  private static Content contentOf(StoredValue stored, OrderedCells cells) {
    if (!stored.isCollection()) {
      return new Content(text(stored.string(cells)), stored.hasDeadline(), List.of());
    }
    List<String> elements = new ArrayList<>();
    cells.scan(
        Elements.prefix(stored.number()),
        Elements.prefix(stored.number() + 1),
        row -> {
          int part = Elements.partOf(row);
          boolean isDeadline = stored.hasFieldDeadlines() && part != Elements.MAIN;
          String name =
              isDeadline && part == FieldDeadlines.BY_TIME ? "" : text(Elements.nameOf(row));
          return elements.add(part + "/" + name + "=" + (isDeadline ? "" : text(row.value())));
        });
    return new Content(stored.type().text(), stored.hasDeadline(), elements);
  }

  private static String text(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.array());
  }
}
