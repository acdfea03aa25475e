package dev.memdi.store.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.LocalScripts;
import dev.memdi.command.Scripts;
import dev.memdi.command.StepAnswers;
import dev.memdi.store.BatchExecutor;
import dev.memdi.store.StoreRules;
import dev.memdi.table.Elements;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.FetchedRows;
import dev.memdi.table.layered.RowPages;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MergedTableTest implements LocalShards {
  private static final long NOW = 10;

  private final List<Table> shards = List.of(new MemoryTable(), new MemoryTable());
  private final MergedTable table = new MergedTable(this);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void pagesAndCountsFollowTheChanges(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    NavigableSet<Key> model = new TreeSet<>();
    for (int i = 0; i < 400; i++) {
      Key key = key(i % 2, i / 2);
      boolean isDue = random.nextInt(10) == 0;
      store(key, isDue ? NOW : StoredValue.NO_DEADLINE);
      var _ = isDue || model.add(key);
    }
    for (int i = 0; i < 1000; i++) {
      int database = random.nextInt(2);
      Key key = key(database, random.nextInt(250));
      Bytes prefix = Database.key(database, Bytes.utf8(random.nextBoolean() ? "" : "k1")).bytes();
      Optional<Key> after = Optional.of(key).filter(_ -> random.nextBoolean());
      int limit = 1 + random.nextInt(20);
      List<Key> all = under(prefix, model);
      assertThat(table.count(prefix)).isEqualTo(all.size());
      assertThat(table.names(prefix, after, limit))
          .isEqualTo(
              all.stream()
                  .filter(it -> after.isEmpty() || it.compareTo(key) > 0)
                  .limit(limit)
                  .toList());
      if (i == 900) {
        table.flush(prefix, 1, 0).forEach(table::remove);
        all.forEach(model::remove);
      } else if (random.nextInt(4) == 0) {
        table.put(key.bytes().array(), value(key, StoredValue.NO_DEADLINE));
        model.add(key);
      } else {
        table.remove(key);
        model.remove(key);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void scanningAndDeletingReadsEachKeyAFewTimes(boolean fromTheStart) {
    int keys = 4000;
    for (int i = 0; i < keys; i++) {
      store(key(0, i), StoredValue.NO_DEADLINE);
    }
    Optional<Key> after = Optional.empty();
    while (table.count(Bytes.EMPTY) > 0) {
      List<Key> page = table.names(Bytes.EMPTY, after, 10);
      page.forEach(table::remove);
      after = fromTheStart ? after : Optional.of(page.getLast());
    }
    assertThat(table.visited()).isLessThan(5L * keys);
  }

  @Test
  void keysReturnWhenAFlushIsUndone() {
    for (int i = 100; i < 200; i++) {
      store(key(0, i), StoredValue.NO_DEADLINE);
    }
    assertThat(table.flush(Bytes.utf8("k"), 1, 0)).isEmpty();
    assertThat(table.count(Bytes.EMPTY)).isZero();
    table.undoFlushes(1, 0);
    assertThat(table.count(Bytes.EMPTY)).isEqualTo(100);
    assertThat(table.names(Bytes.EMPTY, Optional.empty(), 1000)).hasSize(100);
  }

  /** The middle of a large range is never fetched, and nothing is fetched after the run. */
  @Test
  void anElementWhoseRemovalWithARangeIsUndoneHasNoEffect() {
    Table leader = new MemoryTable();
    for (int i = 1000; i < 4000; i++) {
      leader.elements().put(element(1, i));
    }
    List<FetchedRows> running = new ArrayList<>();
    FetchedRows.Waiter waiter =
        _ -> {
          running.forEach(rows -> rows.add(RowPages.answer(leader, rows.takeQuery(0), 1 << 20)));
          return !running.isEmpty();
        };
    running.add(new FetchedRows(waiter, 1 << 20, true));
    MergedElements elements = new MergedElements();
    long number = elements.add(running.getFirst().table().elements(), 1, Optional.empty());

    Elements.Removed range =
        elements.removeRange(
            element(number, 1001).key().array(), element(number, 3999).key().array());
    assertThat(elements.put(element(number, 2500))).isNull();
    elements.remove(element(number, 2500).key().array());
    range.undo().run();
    elements.put(element(number, 5000));
    running.clear();

    var set =
        StoredValue.collection(Bytes.EMPTY, CollectionType.SET, number, 1, StoredValue.NO_DEADLINE);
    assertThat(elements.writeOf(set, List.of(), new ElementPacker(false, _ -> {})).elements())
        .singleElement()
        .isInstanceOf(ShardEffects.ElementWrite.Put.class);
  }

  @Test
  void scriptsOfABatchSeeEachChangeOfAHiddenHash() {
    SplittableRandom random = new SplittableRandom(TestProfile.firstSeed());
    Key hash = Database.key(Database.SCRIPTS, Bytes.utf8("texts"));
    Map<Bytes, Bytes> model = new HashMap<>();
    Scripts scripts =
        new LocalScripts((_, keys) -> {
          Map<Bytes, Bytes> seen = new HashMap<>(model);
          for (int i = 0; i < 6; i++) {
            Bytes field = Bytes.utf8("f" + random.nextInt(3));
            var read = new ElementQuery.Named(List.of(field));
            Step step = new Step.Inspect(new Operation.Elements(hash, CollectionType.HASH, read));
            assertThat(new StepAnswers(keys.run(step)).elements(0).stream().map(Element::value))
                .containsExactlyElementsOf(Optional.ofNullable(seen.get(field)).stream().toList());
            if (random.nextInt(4) == 0) {
              Bytes value = random.nextBoolean() ? null : Bytes.utf8("v" + random.nextInt());
              seen.compute(field, (_, _) -> value);
              ElementEdit edit =
                  value == null
                      ? new ElementEdit.Remove(List.of(field))
                      : new ElementEdit.Put(List.of(new Element(field, value)), true);
              var _ = keys.run(new Step.Alter(hash, CollectionType.HASH, edit));
            }
          }
          if (random.nextInt(3) == 0) {
            return new Outcome.Refused(Refusal.Invalid.ofCommand("ERR undone"));
          }
          model.clear();
          model.putAll(seen);
          return new Outcome.Done(new Result.Missing(), new Assurance.Linearizable());
        });
    BatchExecutor executor = new BatchExecutor(table, scripts, () -> false);
    Step script = new Step.Script(List.of(Bytes.utf8("any")), List.of(), 0, 0, 0);

    for (int i = 0; i < 300; i++) {
      var request = new Operation.Steps(List.of(), List.of(script));
      assertThat(executor.execute(request, WriteBounds.WIDEST, Allowance.ANY))
          .isInstanceOf(Outcome.Done.class);
    }
  }

  private static StoredValue element(long number, int name) {
    byte[] key = Elements.key(number, Elements.MAIN, Bytes.utf8("e" + name));
    return StoredValue.of(Bytes.wrap(key), Bytes.EMPTY, 0, StoredValue.NO_DEADLINE);
  }

  private static List<Key> under(Bytes prefix, NavigableSet<Key> model) {
    return model.stream()
        .filter(key -> key.bytes().startsWith(prefix))
        .filter(key -> Database.of(key) == Database.of(new Key(prefix)))
        .toList();
  }

  private static Key key(int database, int number) {
    return Database.key(database, Bytes.utf8("k" + number));
  }

  private static StoredValue value(Key key, long deadline) {
    return StoredValue.of(key.bytes(), Bytes.EMPTY, 1, deadline);
  }

  private void store(Key key, long deadline) {
    var _ = shards.get(table.shardOf(key)).put(value(key, deadline));
  }

  @Override
  public int count() {
    return shards.size();
  }

  @Override
  public Table copy(int shard) {
    return shards.get(shard);
  }

  @Override
  public long shardTime(int shard) {
    return NOW;
  }

  @Override
  public long epochMicros() {
    return 1;
  }

  @Override
  public CommitRules rules() {
    return StoreRules.SOUND;
  }

  @Override
  public ShardQuestion.Answer ask(int shard, ShardQuestion question) {
    long count = shards.get(shard).countAt(question.name(), question.number());
    return new ShardQuestion.Answer(count, Optional.empty());
  }

  @Override
  public boolean allowsLargeData() {
    return true;
  }
}
