package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Changes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.PieceConverter;
import dev.memdi.command.RandomCalls;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.types.DataTypes;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.ValueWriter;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import dev.memdi.table.layered.FlushRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Collections with several parts in backups, copies and snapshots. */
class AllTypesTest {
  private final Table table = new MemoryTable();
  private final TestShard shard = new TestShard(table);

  @ParameterizedTest
  @ValueSource(ints = {1, 300, 1 << 20})
  void aRestoredShardAnswersAsItsSourceDoes(int pageBytes) {
    Random random = new Random(pageBytes);
    IntStream.range(0, 300).forEach(_ -> apply(shard, RandomCalls.write(random)));
    TestShard restored = new TestShard();
    restore(collections(shard, pageBytes, 0), restored);

    for (int i = 0; i < 200; i++) {
      Operation.Call read = RandomCalls.read(random);
      assertThat(restored.state.read(read, 0)).as("%s", read).isEqualTo(shard.state.read(read, 0));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1 << 20})
  void fieldsKeepTheTimeThatTheyHadLeft(int pageBytes) {
    List<Element> fields =
        Stream.of("a", "b", "c").map(name -> Element.named(bytes(name))).toList();
    apply(
        shard.at(1000),
        new Step.Alter(key("h"), CollectionType.HASH, new ElementEdit.Put(fields, true)));
    run("HPEXPIRE h 100 FIELDS 1 a");
    run("HPEXPIRE h 700 FIELDS 1 b");

    TestShard restored = new TestShard().at(50_000);
    restore(collections(shard, pageBytes, 1200), restored);

    Operation.Read all =
        new Operation.Elements(key("h"), CollectionType.HASH, new ElementQuery.All(true));
    assertThat(restored.state.read(all, 50_499))
        .isEqualTo(new Result.Elements(fields.subList(1, 3), false));
    restored.expire(50_000);
    assertThat(restored.state.nextDeadline()).isEqualTo(50_500);
    assertThat(restored.state.read(all, 50_500))
        .isEqualTo(new Result.Elements(fields.subList(2, 3), false));
  }

  /** A log may have a {@code DUMP} in a transaction, so its units of work must never change. */
  @ParameterizedTest
  @CsvSource({
    "LIST, 6, RPUSH k a b",
    "SORTED_SET, 6, ZADD k 2 a 1 b",
    "HASH, 8, HSET k a 1 b 2; HPEXPIRE k 700 FIELDS 1 b",
    "STREAM, 27, XADD k 1 a 1 b 2 c 3 d 4; XADD k 2 a 1; XGROUP CREATE k g 0; XGROUP CREATE k h 0;"
        + " XREADGROUP GROUP g x COUNT 1 STREAMS k >; XREADGROUP GROUP g y STREAMS k >"
  })
  void dumpCostsTheSameWorkAndHasThePiecesOfACopy(CollectionType type, long work, String lines) {
    for (String line : lines.split("; ", -1)) {
      var arguments = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
      var _ =
          shard.apply(
              (Operation.Write) DataCommands.operation(DataCommands.step(arguments, 0, 0, 0)));
    }
    PieceConverter converter = DataTypes.of(type).converter(0);
    List<Piece> pieces = new ArrayList<>();
    for (Result.Entry entry : collections(shard, 1, 0)) {
      CollectionPart part = CollectionPart.of(entry.value());
      pieces.addAll(converter.add(part.part(), part.elements()));
    }
    pieces.addAll(converter.end());

    CommandKeys keys =
        new CommandKeys(
            table::get, table.elements().cells(), 0, 0, 0, new LoopBudget(), Long.MAX_VALUE);
    long before = keys.bytesLeft();
    assertThat(keys.run(DataCommands.step(List.of(bytes("DUMP"), bytes("k")), 0, 0, 0).call()))
        .isEqualTo(
            new Result.Replied(ReplyValue.bulk(ValueWriter.payload(pieces::forEach, _ -> {}))));
    assertThat(32 + (before - keys.bytesLeft()) / 256).isEqualTo(work);
  }

  @Test
  void hashesAndSetsTakeNoRawParts() {
    for (CollectionType type : List.of(CollectionType.HASH, CollectionType.SET)) {
      for (int part = 1; part <= 2; part++) {
        ElementEdit edit = new ElementEdit.Restore(part, false, List.of(Element.named(bytes("a"))));
        assertThat(apply(shard, new Step.Alter(key("k"), type, edit)))
            .asString()
            .contains("no backup of a");
      }
    }
  }

  @Test
  void theRestOfAKeyThatIsGoneIsNotRestored() {
    List<Element> elements = List.of(Element.named(bytes("a")));
    for (int part = 0; part < 2; part++) {
      ElementEdit edit = new ElementEdit.Restore(part, false, elements);
      assertThat(apply(shard, new Step.Alter(key("z"), CollectionType.SORTED_SET, edit)))
          .isEqualTo(new Result.Counted(0));
    }
    assertThat(shard.state.bytes()).isZero();
  }

  @Test
  void aCopyHasAllPartsAndMemoryCountsThem() {
    run("XADD x 1-1 f v");
    long entries = memory("x");
    run("XGROUP CREATE x " + "g".repeat(1000) + " 0");
    apply(shard, new Step.Copy(key("x"), key("y"), false, false));

    assertThat(memory("y")).isEqualTo(memory("x")).isGreaterThan(entries + 1000);
    assertThat(run("XINFO STREAM y FULL"))
        .isInstanceOf(Result.Replied.class)
        .isEqualTo(run("XINFO STREAM x FULL"));
  }

  @Test
  void aHugeListIsNotCopied() {
    Step push = RandomCalls.of("RPUSH l" + " v".repeat(50_001));
    IntStream.range(0, 4).forEach(_ -> apply(shard, push));

    assertThat(apply(shard, new Step.Copy(key("l"), key("m"), false, false)))
        .asString()
        .contains("too many elements");
    assertThat(shard.state.keys()).isEqualTo(1);
  }

  @Test
  void snapshotsHaveANewVersionFromTheFirstCommandOn() {
    TwinShards twins = new TwinShards(new Random(1), FlushRules.SOUND);
    twins.apply(TestShard.set("k", "v"));
    assertThat(twins.memory.capture(100).chunk(0).at(0)).isEqualTo((byte) 1);
    assertThat(twins.flush().getFirst().at(0)).isEqualTo((byte) 3);

    // It leaves no key, but its outcome is in a session.
    twins.apply(new Operation.Steps(List.of(), List.of(RandomCalls.of("LPOP l"))));
    List<Bytes> onDisk = twins.flush();
    twins.restart(onDisk);

    assertThat(onDisk).allMatch(chunk -> chunk.at(0) == 5).noneMatch(SnapshotAssembler::isSound);
    for (TestShard each : List.of(twins.layered, twins.memory.copy(StoreRules.SOUND))) {
      assertThat(TwinShards.chunks(each.capture(100)))
          .allMatch(chunk -> chunk.at(0) == 4)
          .allMatch(SnapshotAssembler::isSound);
    }
  }

  @ParameterizedTest
  @EnumSource
  void watchesGetOnlyCausesThatEveryReleaseKnows(Cause cause) {
    for (Optional<Bytes> value : List.of(Optional.of(Bytes.EMPTY), Optional.<Bytes>empty())) {
      assertThat(watched(value, cause))
          .flatMap(Changes.Event::causes)
          .allMatch(known -> known.code() <= 12);
    }
  }

  @Test
  void watchesSeeEachChangeOfAValue() {
    assertThat(watched(Optional.of(Bytes.EMPTY), Cause.SETBIT))
        .flatMap(Changes.Event::causes)
        .containsExactly(Cause.OVERWRITE);
    assertThat(watched(Optional.empty(), Cause.ZUNIONSTORE))
        .flatMap(Changes.Event::causes)
        .containsExactly(Cause.DELETE);
    assertThat(watched(Optional.empty(), Cause.LPUSH)).isEmpty();
  }

  private static List<Changes.Event> watched(Optional<Bytes> value, Cause cause) {
    Changes.Event event = new Changes.Event(key("k"), new Revision(1), value, List.of(cause));
    return new Changes(0, 1, 2, false, List.of(event)).ofValues().events();
  }

  private long memory(String name) {
    var read = new Operation.Elements(key(name), CollectionType.STREAM, new ElementQuery.Memory());
    return ((Result.Counted) shard.state.read(read, 0)).keys();
  }

  private Result run(String line) {
    return apply(shard, RandomCalls.of(line));
  }

  private static Result apply(TestShard shard, Step step) {
    Outcome outcome = shard.apply(new Operation.Steps(List.of(), List.of(step)));
    return ((Result.Many) ((Outcome.Done) outcome).result()).results().getFirst();
  }

  private static void restore(List<Result.Entry> entries, TestShard into) {
    for (Result.Entry entry : entries) {
      CollectionPart part = CollectionPart.of(entry.value());
      assertThat(apply(into, new Step.Alter(entry.key(), part.type(), part.toEdit())))
          .isInstanceOf(Result.Counted.class);
    }
  }

  private static List<Result.Entry> collections(TestShard shard, int pageBytes, long now) {
    ShardSnapshot snapshot = shard.capture(100);
    List<Result.Entry> entries = new ArrayList<>();
    for (var page = snapshot.page(0, pageBytes, now);
        ;
        page = snapshot.page(page.next(), pageBytes, now)) {
      entries.addAll(page.collections() ? page.entries() : List.of());
      if (page.last()) {
        return entries;
      }
    }
  }
}
