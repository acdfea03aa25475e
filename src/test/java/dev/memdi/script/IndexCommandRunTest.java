package dev.memdi.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.rdb.PieceCommands;
import dev.memdi.routing.search.IndexChanges;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.StoredIndex;
import dev.memdi.store.BatchExecutor;
import dev.memdi.store.StoreRules;
import dev.memdi.store.transaction.CommitRules;
import dev.memdi.store.transaction.LocalShards;
import dev.memdi.store.transaction.MergedTable;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Changes of index definitions, as a coordinator executes them on three shards. */
class IndexCommandRunTest implements LocalShards {
  private static final int SHARDS = 3;

  private final Table empty = new MemoryTable();
  private final MergedTable table = new MergedTable(this);
  private final BatchExecutor executor =
      new BatchExecutor(
          table, new KeyspaceScripts(new ScriptedShard().scripts, SHARDS), () -> false);
  private Step.Script.Allowed allowed = Step.Script.Allowed.ALL;
  private WriteBounds bounds = new WriteBounds(1 << 20, 32 << 20);

  @Test
  void storedFormatIsFixed() {
    var index = new StoredIndex(Bytes.utf8("i"), 2, 3, words("a"), words("b c"));
    assertThat(HexFormat.of().formatHex(index.encode().array()))
        .isEqualTo("010169" + "0000000000000002" + "03" + "010161" + "0201620163");
    assertThat(StoredIndex.decode(index.encode())).isEqualTo(index);
    assertThat(StoredIndex.firstKey(index.name()))
        .isEqualTo(ReservedHash.keyOf("search-index{06S}i"));
    assertThat(StoredIndex.DIRECTORY).isEqualTo(ReservedHash.keyOf("search-indexes{06S}"));
  }

  @Test
  void changesReachAllShardsWithoutLockingThemWhole() {
    ok("FT.CREATE {i} SCHEMA a TAG", "FT.ALIASADD other {i}", "FT.ALTER other SCHEMA ADD b TEXT");
    StoredIndex first = stored("{i}");
    assertThat(first.version()).isEqualTo(2);
    assertThat(first.aliases()).isEqualTo(words("other"));
    assertThat(first.definition().fields()).hasSize(2);
    assertThat(listed()).containsExactly("{i}");

    ok("FT.DROPINDEX other", "FT.CREATE {i} SCHEMA a TAG");
    assertThat(stored("{i}").identity()).isNotEqualTo(first.identity());
    ok("FT.DROPINDEX {i}");
    assertThat(table.wasListed()).isFalse();
    assertThat(names(StoredIndex.ALL_KEYS)).isEmpty();
  }

  @Test
  void namesAndAliasesNeverCollide() {
    ok("FT.CREATE i SCHEMA a TAG", "FT.CREATE j SCHEMA a TAG", "FT.ALIASADD x i");
    fails("FT.CREATE i SCHEMA b TAG", "Index already exists");
    fails("FT.CREATE x SCHEMA b TAG", "Index already exists");
    fails("FT.ALIASADD x j", "Alias already exists");
    fails("FT.ALIASADD j i", "Alias conflicts");
    fails("FT.ALIASUPDATE x absent", "Unknown index name");
    fails("FT.DROPINDEX i D", "Unknown argument D");
    assertThat(stored("i").aliases()).isEqualTo(words("x"));

    ok("FT.ALIASUPDATE x j");
    assertThat(stored("i").aliases()).isEmpty();
    ok("FT.DROPINDEX i", "FT.ALIASDEL x");
    fails("FT.ALIASDEL x", "Alias does not exist");
    fails("FT.DROPINDEX i", "Unknown index name");
  }

  @Test
  void changesNeedAllPrefixesOfEachAffectedIndex() {
    ok(
        "FT.CREATE read PREFIX 2 a r SCHEMA f TAG",
        "FT.CREATE hidden PREFIX 2 a w SCHEMA f TAG",
        "FT.ALIASADD x read");
    allowed = new Step.Script.Allowed(words("a r"), words("a w"), List.of(), "");
    ok("FT.CREATE own PREFIX 1 ab SCHEMA f TAG");
    for (String line :
        List.of(
            "FT.CREATE all SCHEMA f TAG",
            "FT.DROPINDEX read",
            "FT._REPAIR read",
            "FT.DROPINDEX hidden DD",
            "FT.ALTER read SCHEMA ADD g TAG",
            "FT.ALIASADD y read",
            "FT.ALIASUPDATE x own",
            "FT.ALIASDEL x")) {
      fails(line, "NOPERM");
    }
    assertThat(restore("read PREFIX 1 a SCHEMA f TAG", "y")).asString().contains("NOPERM");
    assertThat(listed()).containsExactly("own", "read");
  }

  @Test
  void onlyAFlushOfAllOfDatabaseZeroDropsIndexes() {
    ok("FT.CREATE i SCHEMA f TAG");
    execute(new Step.Script(words("FLUSHDB"), List.of(), 1, 0, 0));
    var limited = new Step.Script.Allowed(words("a"), words("a"), List.of(), "");
    execute(new Step.Script(words("FLUSHALL"), List.of(), 0, 0, 0).with(limited));
    assertThat(listed()).containsExactly("i");
    execute(new Step.Script(words("FLUSHDB"), List.of(), 0, 0, 0));
    assertThat(names(StoredIndex.ALL_KEYS)).isEmpty();
  }

  @Test
  void dropDeletesOnlyIndexedDocumentsOverSeveralPages() {
    IntStream.range(0, DocumentSweep.MAX_KEYS + 9)
        .forEach(i -> write("HSET a" + i + " n 1", "HSET c" + i + " other 1"));
    write(
        "HSET abad n x",
        "SET astring 1",
        "HSET b n 1",
        "JSON.SET cjson $ {\"n\":1}",
        "JSON.SET cbad $ {\"n\":\"x\"}");
    ok("FT.CREATE i PREFIX 3 c a a1 SCHEMA n NUMERIC", "FT.DROPINDEX i dd");
    assertThat(names(Bytes.EMPTY)).containsExactly("abad", "astring", "b", "cbad", "cjson");
    ok("FT.CREATE i ON JSON SCHEMA $.n NUMERIC", "FT.DROPINDEX i DD");
    assertThat(names(Bytes.EMPTY)).containsExactly("abad", "astring", "b", "cbad");
  }

  @Test
  void dropDoesNotContinueInANewIndexOfTheSameName() {
    IntStream.rangeClosed(0, DocumentSweep.MAX_KEYS).forEach(i -> write("HSET a" + i + " n 1"));
    ok("FT.CREATE i SCHEMA n TAG");
    ReplyValue page = execute(IndexCommand.step(words("FT.DROPINDEX i DD")));
    ok("FT.DROPINDEX i", "FT.CREATE i SCHEMA n TAG");
    assertThat(send(IndexCommand.continuation(page).orElseThrow()))
        .isEqualTo(new ReplyValue.Failure("Unknown index name"));
    assertThat(names(Bytes.EMPTY)).hasSize(1);
  }

  @Test
  void dropLeavesOtherDatabases() {
    execute(DataCommands.step(words("HSET a n 1"), 1, 0, 0));
    for (Bytes prefix : List.of(Bytes.EMPTY, Database.MARK, Database.prefix(1))) {
      var _ =
          send(
              PieceCommands.arguments(
                  words("FT.CREATE i PREFIX 1"), prefix, words("SCHEMA n TAG")));
      ok("FT.DROPINDEX i DD");
    }
    assertThat(names(Database.prefix(1))).hasSize(1);
  }

  @Test
  void restoreReplacesAnIndexOnceAndTakesItsAliases() {
    ok("FT.CREATE i SCHEMA old TAG", "FT.CREATE j SCHEMA a TAG", "FT.ALIASADD x j");
    StoredIndex old = stored("i");
    assertThat(restore("i SCHEMA saved TAG", "x")).isEqualTo(ReplyValue.OK);
    StoredIndex restored = stored("i");
    assertThat(restored.identity()).isNotEqualTo(old.identity());
    assertThat(restored.aliases()).isEqualTo(words("x"));
    assertThat(stored("j").aliases()).isEmpty();
    assertThat(restore("i SCHEMA saved TAG", "x")).isEqualTo(ReplyValue.OK);
    assertThat(stored("i")).isEqualTo(restored);
    fails("FT._RESTORE damaged", "unknown format");
  }

  @Test
  void restoreWritesManyAliasesAtOnce() {
    String aliases =
        IntStream.range(0, 2000).mapToObj(i -> "x" + i).collect(Collectors.joining(" "));
    assertThat(restore("i SCHEMA a TAG", aliases)).isEqualTo(ReplyValue.OK);
    assertThat(stored("i").aliases()).isEqualTo(words(aliases));
    assertThat(executor.writes(_ -> {}).get(1).getFirst().causes()).hasSizeLessThan(3);
  }

  @Test
  void oversizedDefinitionIsNotDecoded() {
    var large =
        new StoredIndex(
            Bytes.utf8("i"), 0, 1, List.of(), Collections.nCopies(512 << 10, Bytes.EMPTY));
    assertThatThrownBy(() -> StoredIndex.decode(large.encode())).hasMessageContaining("at most");
  }

  @Test
  void indexesThatShardZeroLostYieldTheirNamesToNewerOnes() {
    ok(
        "FT.CREATE i SCHEMA a TAG",
        "FT.CREATE j SCHEMA a TAG",
        "FT.CREATE k SCHEMA a TAG",
        "FT.ALIASADD x i",
        "FT.ALIASADD y i");
    words("i j k").forEach(name -> table.remove(StoredIndex.firstKey(name)));
    table.remove(StoredIndex.DIRECTORY);
    ok(
        "FT.DROPINDEX k",
        "FT.CREATE new SCHEMA a TAG",
        "FT.ALIASADD x new",
        "FT.ALIASADD j new",
        "FT._REPAIR i j k new");
    assertThat(listed()).containsExactly("i", "new");
    assertThat(stored("i").aliases()).isEqualTo(words("y"));
    assertThat(names(StoredIndex.PREFIX)).hasSize(2 * SHARDS);
    ok("FT.ALIASDEL x", "FT.ALIASDEL j");
  }

  @Test
  void fullMemoryRefusesOnlyWhatAddsToTheDefinitions() {
    ok("FT.CREATE i SCHEMA a TAG", "FT.CREATE j SCHEMA a TAG", "FT.ALIASADD x i");
    bounds = bounds.with(WriteBounds.Room.FULL);

    fails("FT.CREATE k SCHEMA a TAG", "OOM");
    fails("FT.ALTER i SCHEMA ADD b TAG", "OOM");
    fails("FT.ALIASADD y i", "OOM");
    assertThat(restore("k SCHEMA a TAG", "y")).asString().contains("OOM");

    ok("FT.ALIASUPDATE x j", "FT.ALIASDEL x");
    assertThat(stored("j").aliases()).isEmpty();
    ok("FT.DROPINDEX i");
    assertThat(listed()).containsExactly("j");
  }

  private ReplyValue restore(String definition, String alias) {
    var saved =
        StoredIndex.of(IndexDefinition.parse(words(definition)), 0, 1).withAliases(words(alias));
    return send(PieceCommands.arguments(IndexCommand.RESTORE.word(), saved.encode()));
  }

  /** The definition, which must be the same in all shards. */
  private StoredIndex stored(String name) {
    List<Key> keys =
        StoredIndex.prefixes(SHARDS).stream()
            .map(it -> new Key(it.concat(Bytes.utf8(name))))
            .toList();
    Bytes first = table.get(keys.getFirst()).value();
    assertThat(keys).map(table::shardOf).containsExactly(0, 1, 2);
    assertThat(keys).map(key -> table.get(key).value()).containsOnly(first);
    return StoredIndex.decode(first);
  }

  private Stream<String> listed() {
    return ((ReplyValue.Aggregate) send(words("FT._LIST")))
        .items().stream().map(it -> ((ReplyValue.Bulk) it).bytes().utf8());
  }

  private Stream<String> names(Bytes prefix) {
    return table.names(prefix, Optional.empty(), 1000).stream().map(key -> key.bytes().utf8());
  }

  private void ok(String... lines) {
    for (String line : lines) {
      assertThat(send(words(line))).as(line).isEqualTo(ReplyValue.OK);
    }
  }

  private void fails(String line, String error) {
    assertThat(send(words(line)))
        .as(line)
        .isInstanceOf(ReplyValue.Failure.class)
        .asString()
        .contains(error);
  }

  private void write(String... lines) {
    for (String line : lines) {
      execute(DataCommands.step(words(line), 0, 0, 0));
    }
  }

  private ReplyValue send(List<Bytes> command) {
    return IndexChanges.run(
            command,
            (operation, whenDone) -> {
              var step = (Step.Script) ((Operation.Exec) operation).steps().steps().getFirst();
              whenDone.accept(outcome(step.with(allowed)));
            })
        .join();
  }

  private ReplyValue execute(Step step) {
    return new StepAnswers(DataCommands.outcome(outcome(step))).replied(0);
  }

  private Outcome outcome(Step step) {
    return executor.execute(new Operation.Steps(List.of(), List.of(step)), bounds, Allowance.ANY);
  }

  private static List<Bytes> words(String line) {
    return Stream.of(line.split(" ")).map(Bytes::utf8).toList();
  }

  @Override
  public int count() {
    return SHARDS;
  }

  @Override
  public Table copy(int shard) {
    return empty;
  }

  @Override
  public long shardTime(int shard) {
    return 1;
  }

  @Override
  public long epochMicros() {
    return 1;
  }

  @Override
  public CommitRules rules() {
    return StoreRules.SOUND;
  }
}
