package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.resharding.ReshardingMessage;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.RandomComparison;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineOptions;
import dev.memdi.engine.SimEngine;
import dev.memdi.engine.rocksdb.RocksEngine;
import dev.memdi.search.StoredIndex;
import dev.memdi.store.load.LoadPage;
import dev.memdi.store.load.TableCopy;
import dev.memdi.store.load.TableFeed;
import dev.memdi.store.transaction.ScriptClock;
import dev.memdi.table.ChangedRows;
import dev.memdi.table.Elements;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** New shards get the rows of old ones, whatever is written between the rounds of the copy. */
class TableCopyTest {
  private static final WriteBounds LARGE =
      new WriteBounds(1 << 20, 1 << 24, 1 << 26, WriteBounds.Room.FREE);
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;
  private static final long SHIFT = 50;

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("sim.seeds", TestProfile.count(1, 100)))
        .map(seed -> seed + TestProfile.firstSeed());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void newShardsEqualOldOnesAfterRandomCommands(long seed) throws IOException {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    compare(new Run(random, 1 + random.nextInt(3), 1 + random.nextInt(4), 1 << random.nextInt(12)));
  }

  @Test
  @Tag("long")
  void newShardsEqualOldOnesInRocksDb(@TempDir Path directory) throws IOException {
    Random random = new Random(TestProfile.firstSeed());
    try (RocksEngine engine = new RocksEngine(new EngineOptions(directory, 64 << 20))) {
      compare(new Run(random, 2, 3, 500, () -> tableIn(engine, random)));
    }
  }

  private static Table tableIn(Engine engine, Random random) {
    return new LayeredTable(
        new ReplicaStores(
            "test", engine, "r" + random.nextInt(1 << 30), random::nextLong, FlushRules.SOUND));
  }

  private static void compare(Run run) throws IOException {
    Random random = run.random;
    var generators = RandomComparison.generators();
    List<String> calls = new ArrayList<>(List.of("- HSET h a 1 b 2 c 3", "- SADD s a b c"));
    calls.addAll(Files.readAllLines(CallLogTest.FILE)); // has each write command
    for (int step = 0; step < calls.size(); step++) {
      run.call(0, "{calls}", CallLogTest.parse(calls.get(step).split(" ", 2)[1]));
      int generator = step * generators.size() / calls.size();
      for (int i = 0; i < 3; i++) {
        run.call(
            generator % Database.COUNT,
            "{" + generator + "}",
            generators.get(generator).apply(random).stream()
                .map(word -> Bytes.wrap(word.getBytes(StandardCharsets.ISO_8859_1)))
                .toList());
      }
      run.disturb();
      if (step > 60 && random.nextInt(3) == 0) {
        run.round(random.nextInt(4), run::disturb);
      }
      if (step > 130 && step % 15 == 0) {
        run.assertCopied();
      }
    }
    run.assertCopied();
    assertThat(rows(run.targets, 0)).hasSizeGreaterThan(20);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LTRIM {t}l 700 -700",
        "RENAME {t}m {t}l",
        "RENAME {t}l {t}a",
        "DEL {t}l",
        "SET {t}l x",
        "LPUSH {t}l x"
      })
  void collectionMayChangeWhileTheScanIsWithinIt(String command) {
    Run run = new Run(new Random(command.hashCode()), 1, 2, 2000);
    run.call("RPUSH {t}l" + " element".repeat(1500));
    run.call("RPUSH {t}m" + " other".repeat(200));
    run.round(2);
    assertThat(run.loadedBytes).isBetween(4000L, 4100L);
    run.call(command);
    run.assertCopied();
  }

  @Test
  void longQueueIsCopiedOnce() {
    Run run = new Run(new Random(1), 1, 2, 2000);
    run.call("RPUSH q" + " element".repeat(2000));
    run.assertCopied();
    run.loadedBytes = 0;
    List.of(
            "LTRIM q 600 -1",
            "LPUSH q a",
            "LTRIM q 600 -1",
            "LPUSH q b",
            "RPOP q",
            "PEXPIRE q 9000")
        .forEach(run::call);
    run.assertCopied();
    assertThat(run.loadedBytes).isLessThan(200);
  }

  @Test
  void rangeStaysWhenItsRemovalWasUndone() {
    Run run = new Run(new Random(1), 1, 2, 2000);
    run.call("RPUSH q" + " element".repeat(1000));
    run.assertCopied();
    Table table = run.sources.getFirst().table;
    long number = table.get(Key.utf8("q")).number();
    table.elements().removeRange(Elements.start(number, 0), Elements.start(number, 1)).undo().run();
    run.call("RPUSH q a");
    run.assertCopied();
  }

  @Test
  void mergedShardGetsAllRecentScriptsAndTheLatestTime() {
    Run run = new Run(new Random(1), 3, 1, 100);
    List<Key> recent = Database.hiddenInEachShard(ScriptCommand.RECENT_SCRIPTS, 3);
    for (int shard = 0; shard < 3; shard++) {
      run.apply(
          new Step.Alter(
              recent.get(shard),
              CollectionType.HASH,
              new ElementEdit.Put(
                  List.of(
                      Element.named(Bytes.utf8("own" + shard)),
                      new Element(Bytes.utf8("shared"), Bytes.utf8("" + shard))),
                  true)));
      for (String name :
          List.of(ScriptClock.KEY_NAME, ScriptCommand.COPIED_FUNCTIONS, Database.CLOCK + "skews")) {
        run.apply(
            new Step.Make(
                Operation.Set.of(
                    Database.hiddenInEachShard(name, 3).get(shard),
                    time(shard == 1 ? 900 : 800, 7))));
      }
    }
    run.round(Integer.MAX_VALUE);
    run.apply(new Step.Make(Operation.Delete.of(recent.get(2))));
    run.round(0);
    Shard merged = run.targets.getFirst();
    merged.log.apply(new ReshardingMessage.Open().operation());

    assertThat(merged.table.count()).isEqualTo(2);
    assertThat(
            merged
                .table
                .get(Database.hiddenInEachShard(ScriptClock.KEY_NAME, 1).getFirst())
                .value())
        .isEqualTo(time(900, 7 + SHIFT));
    StoredValue scripts =
        merged.table.get(Database.hiddenInEachShard(ScriptCommand.RECENT_SCRIPTS, 1).getFirst());
    assertThat(all(merged.table.elements().cells(), new byte[0]))
        .allMatch(field -> Elements.numberOf(field.key().array()) == scripts.number())
        .map(field -> Elements.nameOf(field).utf8() + "=" + field.value().utf8())
        .containsExactly("own0=", "own1=", "shared=1");
  }

  @ParameterizedTest
  @CsvSource({"1, 3", "3, 1", "3, 4"})
  void eachNewShardGetsTheFinalIndexDefinitions(int before, int after) {
    Run run = new Run(new Random(1), before, after, 100);
    Bytes last = Bytes.utf8("in pieces".repeat(5000));
    List<Function<Bytes, Operation.Change>> changes =
        List.of(
            prefix ->
                Operation.Set.of(new Key(prefix.concat(Bytes.utf8("{a}"))), Bytes.utf8("first")),
            prefix ->
                Operation.Set.of(new Key(prefix.concat(Bytes.utf8("b"))), Bytes.utf8("dropped")),
            prefix -> Operation.Set.of(new Key(prefix.concat(Bytes.utf8("{a}"))), last),
            prefix -> Operation.Delete.of(new Key(prefix.concat(Bytes.utf8("b")))));
    for (var change : changes) {
      for (Bytes prefix : StoredIndex.prefixes(before)) {
        run.apply(new Step.Make(change.apply(prefix)));
        run.round(1);
      }
    }
    run.round(Integer.MAX_VALUE);

    assertThat(rows(run.targets, 0))
        .containsOnlyKeys(
            StoredIndex.prefixes(after).stream().map(it -> it.concat(Bytes.utf8("{a}"))).toList())
        .allSatisfy((_, row) -> assertThat(row).endsWith(last));
  }

  @Test
  void changesForgetElementsBeforeTheyOverflow() {
    Run run = new Run(new Random(1), 1, 1, 100);
    run.call("RPUSH q a");
    Table table = run.sources.getFirst().table;
    ChangedRows changes = new ChangedRows(5000);
    table.recordChangesIn(changes);
    run.call("RPUSH q" + " a".repeat(100));
    assertThat(changes.keys()).containsExactly(Bytes.utf8("q"));
    assertThat(changes.within(Bytes.utf8("q"), table.get(Key.utf8("q")).number())).isEmpty();
    assertThat(changes.hasOverflowed()).isFalse();
    IntStream.range(0, 50).forEach(i -> run.call("SET k" + i + " v"));
    assertThat(changes.hasOverflowed()).isTrue();
    assertThat(changes.keys()).isEmpty();
  }

  private static Bytes time(long micros, long shardTime) {
    return Bytes.wrap(ByteBuffer.allocate(16).putLong(micros).putLong(shardTime).array());
  }

  private static List<StoredValue> all(OrderedCells cells, byte[] prefix) {
    List<StoredValue> all = new ArrayList<>();
    cells.scan(prefix, OrderedCells.behind(prefix), all::add);
    return all;
  }

  /** Each key's rows, with shifted deadlines and without the number of its collection. */
  private static Map<Bytes, List<Object>> rows(List<Shard> shards, long shift) {
    Map<Bytes, List<Object>> rows = new TreeMap<>();
    for (Shard shard : shards) {
      OrderedCells elements = shard.table.elements().cells();
      for (StoredValue key : all(shard.table.keys(), new byte[0])) {
        assertThat(HashSlot.shardOf(HashSlot.of(new Key(key.key())), shards.size()))
            .isEqualTo(shards.indexOf(shard));
        List<Object> row = new ArrayList<>(List.of(key.revision(), key.shiftedDeadline(shift)));
        row.add(key.isCollection() ? key.type() : key.string(elements));
        if (key.hasFieldDeadlines()) {
          FieldDeadlines fields = new FieldDeadlines(elements, key.number());
          assertThat(List.of(key.firstFieldDeadline(), key.endOfFields()))
              .containsExactly(fields.first(), fields.end());
        }
        if (key.isCollection()) {
          all(elements, Elements.prefix(key.number()))
              .forEach(element -> row.add(describe(key, element, shift)));
        }
        rows.put(key.key(), row);
      }
    }
    return rows;
  }

  private static List<Object> describe(StoredValue key, StoredValue element, long shift) {
    int part = Elements.partOf(element);
    Bytes name = Elements.nameOf(element);
    return switch (key.hasFieldDeadlines() ? part : Elements.MAIN) {
      case FieldDeadlines.BY_FIELD ->
          List.of(name, FieldDeadlines.encode(FieldDeadlines.decode(element.value()) + shift));
      case FieldDeadlines.BY_TIME ->
          List.of(FieldDeadlines.encode(FieldDeadlines.decode(name) + shift), name.from(6));
      default -> List.of(part, name, element.value());
    };
  }

  private static final class Shard {
    final Table table;
    final TestShard log;
    final TableFeed feed = new TableFeed(() -> 1 << 20);
    final SortedMap<Integer, LoadPage> pages = new TreeMap<>();

    Shard(Table table) {
      this.table = table;
      log = new TestShard(table);
      log.state.usePieces(1024);
    }

    void flush() {
      ShardSnapshot snapshot = log.capture(1000);
      snapshot.release();
      snapshot
          .delta()
          .ifPresent(delta -> {
            delta.flush();
            log.state.flushed(delta);
          });
    }
  }

  private static final class Run {
    final Random random;
    final ShardGeneration from;
    final List<Shard> sources;
    final List<Shard> targets;
    final List<TableCopy> copies = new ArrayList<>();
    long stamp = 1000;
    long loadedBytes;

    Run(Random random, int before, int after, int pageBytes) {
      this(
          random,
          before,
          after,
          pageBytes,
          () -> random.nextBoolean() ? new MemoryTable() : tableIn(new SimEngine(random), random));
    }

    Run(Random random, int before, int after, int pageBytes, Supplier<Table> tables) {
      this.random = random;
      this.from = new ShardGeneration(0, before);
      this.sources = Stream.generate(tables).limit(before).map(Shard::new).toList();
      this.targets = Stream.generate(tables).limit(after).map(Shard::new).toList();
      ShardGeneration to = new ShardGeneration(before, after);
      targets.forEach(target -> target.log.apply(new ReshardingMessage.BeginLoading().operation()));
      for (Shard source : sources) {
        TableCopy.targets(copies.size(), from, to)
            .forEach(target -> source.pages.put(target, new LoadPage(SHIFT, _ -> {})));
        copies.add(new TableCopy(to, source.pages, pageBytes, ReshardingRules.ALL));
      }
    }

    void call(String line) {
      apply(RandomCalls.of(line));
    }

    /** Runs a command if it writes, with a hash tag before each key. */
    void call(int database, String tag, List<Bytes> words) {
      DataCommand row = DataCommands.find(words);
      if (row == null || !row.has(DataCommand.Trait.WRITE) || !row.takes(words.size())) {
        return;
      }
      Step step;
      try {
        List<Bytes> tagged = new ArrayList<>(words);
        row.keys()
            .find(words)
            .forEach(use ->
                tagged.set(use.position(), Bytes.utf8(tag).concat(words.get(use.position()))));
        step = row.step(tagged, database, EPOCH_MILLIS, random.nextLong());
      } catch (CommandException malformed) {
        return; // the generators also make commands that an edge refuses
      }
      if (!step.keys().isEmpty()) {
        apply(step);
      }
    }

    void apply(Step step) {
      apply(LARGE, step);
    }

    void apply(WriteBounds bounds, Step step) {
      sources
          .get(from.shardOf(step.keys().getFirst()))
          .log
          .at(stamp)
          .apply(bounds, new Operation.Steps(List.of(), List.of(step)));
    }

    void disturb() {
      stamp += random.nextInt(20);
      apply(RandomCalls.write(random));
      Shard source = sources.get(random.nextInt(sources.size()));
      switch (random.nextInt(10)) {
        case 0 -> source.log.at(stamp).expire(stamp);
        case 1 -> source.flush();
        case 2 -> targets.get(random.nextInt(targets.size())).flush();
        case 3 ->
            apply(
                new Step.Copy(
                    RandomCalls.key(random), RandomCalls.key(random), random.nextBoolean(), true));
        case 4 -> apply(LARGE.with(WriteBounds.Room.FULL), RandomCalls.write(random)); // is undone
        case 5 -> call("SETRANGE long %d x".formatted(random.nextInt(20_000)));
        case 6 -> call("SET k%d v PX %d".formatted(random.nextInt(9), 1 + random.nextInt(500)));
        case 7 -> call("HSET timed f%d v".formatted(random.nextInt(6)));
        default ->
            call(
                "HSETEX timed PX %d FIELDS 1 f%d v"
                    .formatted(1 + random.nextInt(300), random.nextInt(6)));
      }
    }

    void round(int scannedPages) {
      round(scannedPages, () -> {});
    }

    void round(int scannedPages, Runnable meanwhile) {
      for (int source = 0; source < sources.size(); source++) {
        Shard shard = sources.get(source);
        TableFeed.Capture capture =
            shard.feed.next(shard.table, shard.log.state.appliedIndex()).orElseThrow();
        TableCopy.Round round = copies.get(source).begin(capture);
        meanwhile.run();
        while (round.hasChanges()) {
          round.writeChanges();
          load(source);
        }
        for (int page = 0; page < scannedPages && !copies.get(source).isScanned(); page++) {
          round.scan();
          load(source);
        }
        capture.view().release();
      }
    }

    private void load(int source) {
      sources
          .get(source)
          .pages
          .forEach((target, page) -> {
            if (page.size() > 0) {
              TestShard log = targets.get(target).log;
              loadedBytes += page.size();
              log.apply(
                  new ReshardingMessage.Load(
                          source, log.state.lifecycle().lastLoad(source) + 1, page.take())
                      .operation());
            }
          });
    }

    void assertCopied() {
      round(Integer.MAX_VALUE);
      Map<Bytes, List<Object>> copied = rows(targets, 0);
      rows(sources, SHIFT)
          .forEach((key, row) -> assertThat(copied.remove(key)).as("key %s", key).isEqualTo(row));
      assertThat(copied.keySet()).isEmpty();
      assertThat(bytes(targets))
          .as("bytes, which include orphaned elements")
          .isEqualTo(bytes(sources));
      assertThat(targets).allMatch(target -> target.log.state.lastChange() == 0);
    }

    private static long bytes(List<Shard> shards) {
      return shards.stream().mapToLong(shard -> shard.table.bytes()).sum();
    }
  }
}
