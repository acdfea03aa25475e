package dev.memdi.store;

import static dev.memdi.store.TestShard.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.LiveFields;
import dev.memdi.table.StoredValue;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The TTLs of hash fields at chosen times, on both kinds of table. */
class FieldExpiryTest {
  private static final long NEVER = StoredValue.NO_DEADLINE;
  private static final List<String> KEYS = List.of("a", "b");

  private final TwinShards twins = new TwinShards(new Random(1), FlushRules.SOUND);
  private final StateMachine state = twins.memory.state;

  private record Field(long value, long deadline) {}

  private static final class Hash {
    final TreeMap<String, Field> fields = new TreeMap<>();
    long deadline = NEVER;

    /** What is left of it at that time. */
    Hash at(long time) {
      Hash left = new Hash();
      if (deadline > time) {
        left.fields.putAll(fields);
        left.fields.values().removeIf(field -> field.deadline <= time);
      }
      left.deadline = left.fields.isEmpty() ? NEVER : deadline;
      return left;
    }
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, TestProfile.count(1, 3));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void agreesWithAModel(long seed) {
    Random random = new Random(seed);
    Map<String, Hash> model = new TreeMap<>(Map.of("a", new Hash(), "b", new Hash()));
    List<Bytes> onDisk = List.of();
    for (int i = 0; i < 300; i++) {
      twins.stamp += random.nextInt(4);
      model.replaceAll((_, hash) -> hash.at(twins.stamp));
      change(random, model);
      switch (random.nextInt(30)) {
        case 0 -> twins.expire();
        case 1 -> onDisk = twins.flush();
        case 2 -> twins.restart(onDisk);
        case 3 -> assertSurvivesASnapshot();
        default -> twins.assertSameSizes();
      }
      StateMachine asked = random.nextBoolean() ? state : twins.layered.state;
      assertReads(asked, model, twins.stamp + random.nextInt(3) * 4L, random);
    }
    twins.assertSameState();
    twins.stamp += 1000;
    twins.expire();
    assertThat(state.nextDeadline()).isEqualTo(NEVER);
    long stored = 0;
    for (Hash hash : model.values()) {
      Map<String, Field> left = hash.at(twins.stamp).fields;
      stored += left.isEmpty() ? 0 : 1 + 9;
      for (Map.Entry<String, Field> field : left.entrySet()) {
        stored += (field.getKey() + field.getValue().value).length();
      }
    }
    assertThat(state.bytes()).as("no trace of a TTL is left").isEqualTo(stored);
  }

  /** Many fields get one deadline, so that writes meet expired fields that are still stored. */
  private void change(Random random, Map<String, Hash> model) {
    String key = KEYS.get(random.nextInt(2));
    String other = key.equals("a") ? "b" : "a";
    Hash hash = model.get(key);
    Map<String, Field> fields = hash.fields;
    int from = random.nextInt(random.nextBoolean() ? 3 : 150);
    List<String> names = names(from, random.nextBoolean() ? 150 : from + 2);
    String name = names.getLast();
    long present = names.stream().filter(fields::containsKey).count();
    long deadline = twins.stamp + 1 + random.nextInt(15);
    switch (random.nextInt(16)) {
      case 0, 1, 2 -> {
        assertThat(write(hset(key, names))).isEqualTo("" + (names.size() - present));
        names.forEach(each -> fields.put(each, new Field(1, NEVER)));
      }
      case 3 -> {
        boolean added = fields.putIfAbsent(name, new Field(7, NEVER)) == null;
        assertThat(write("HSETNX " + key + " " + name + " 7")).isEqualTo(added ? "1" : "0");
      }
      case 4, 5 -> {
        Field old = fields.getOrDefault(name, new Field(0, NEVER));
        fields.put(name, new Field(old.value + 2, old.deadline));
        assertThat(write("HINCRBY " + key + " " + name + " 2")).isEqualTo("" + (old.value + 2));
      }
      case 6 -> {
        assertThat(write("HDEL " + key + " " + String.join(" ", names))).isEqualTo("" + present);
        names.forEach(fields::remove);
      }
      case 7 -> {
        write("HPERSIST " + key + fields(List.of(name)));
        fields.computeIfPresent(name, (_, old) -> new Field(old.value, NEVER));
      }
      case 8 -> {
        write("HEXPIRE " + key + " 0" + fields(names));
        names.forEach(fields::remove);
      }
      case 9 -> {
        write("PEXPIRE " + key + " 25");
        hash.deadline = twins.stamp + 25;
      }
      case 10 -> {
        boolean renames = random.nextBoolean();
        write(renames ? "RENAME " + key + " " + other : "COPY " + key + " " + other + " REPLACE");
        if (!fields.isEmpty()) {
          model.put(other, hash.at(twins.stamp));
          model.put(key, renames ? new Hash() : hash);
        }
      }
      default -> {
        write("HPEXPIREAT " + key + " " + deadline + fields(names));
        names.forEach(
            each -> fields.computeIfPresent(each, (_, old) -> new Field(old.value, deadline)));
      }
    }
  }

  private void assertReads(StateMachine asked, Map<String, Hash> model, long time, Random random) {
    List<String> existing = new ArrayList<>();
    for (String key : KEYS) {
      TreeMap<String, Field> fields = model.get(key).at(time).fields;
      List<String> names = List.copyOf(fields.keySet());
      String name = "f" + random.nextInt(150);
      Field field = fields.get(name);
      assertThat(read(asked, "HLEN " + key, time)).isEqualTo("" + fields.size());
      assertThat(read(asked, "EXISTS " + key, time)).isEqualTo(fields.isEmpty() ? "0" : "1");
      assertThat(read(asked, "HKEYS " + key, time)).isEqualTo(String.join(" ", names));
      assertThat(read(asked, "HGET " + key + " " + name, time))
          .isEqualTo(field == null ? "null" : "" + field.value);
      assertThat(read(asked, "HPTTL " + key + fields(List.of(name)), time))
          .isEqualTo(
              field == null ? "-2" : field.deadline == NEVER ? "-1" : "" + (field.deadline - time));
      var page =
          (Result.Elements)
              asked.read(query(key, new ElementQuery.Page(Optional.empty(), 5)), time);
      assertThat(names(page)).isEqualTo(names.stream().limit(5).toList());
      assertThat(page.more()).isEqualTo(names.size() > 5);
      var sample = new ElementQuery.Sample(random.nextLong(), 1 + random.nextInt(3), true);
      assertThat(names((Result.Elements) asked.read(query(key, sample), time)))
          .hasSize(Math.min(sample.count(), names.size()))
          .doesNotHaveDuplicates()
          .allMatch(fields::containsKey);
      if (fields.size() != model.get(key).at(twins.stamp).fields.size()) {
        assertThat(asked.touchesDue(query(key, new ElementQuery.Size()), time)).isTrue();
      }
      if (!fields.isEmpty()) {
        existing.add(key);
      }
    }
    var keys =
        (Result.Page) asked.read(new Operation.Names(Bytes.EMPTY, Optional.empty(), 9), time);
    assertThat(keys.entries()).map(entry -> entry.key().toString()).isEqualTo(existing);
    assertThat(asked.read(new Operation.Count(Bytes.EMPTY), time))
        .isEqualTo(new Result.Counted(existing.size()));
  }

  private void assertSurvivesASnapshot() {
    twins.assertSameState();
    List<Bytes> chunks = TwinShards.chunks(twins.memory.capture(500));
    var stores = twins.stores("copy", new SimEngine(new Random(1)));
    TestShard layered = new TestShard(new LayeredTable(stores));
    layered.state.install(TwinShards.assemble(chunks, Optional.of(stores)));
    for (TestShard copy : List.of(layered, twins.memory.copy(StoreRules.SOUND))) {
      assertThat(StateMachines.digest(copy.state)).isEqualTo(StateMachines.digest(state));
      assertThat(copy.state.nextDeadline()).isEqualTo(state.nextDeadline());
    }
  }

  @Test
  void aHugeHashIsUsableAndBlocksNoKeyWhileItsFieldsAreRemoved() {
    TestShard shard = new TestShard();
    List<String> names = names(0, LiveFields.MAX_SKIPPED + 5000);
    for (String line :
        List.of(
            hset("a", names), "HPEXPIRE a 5" + fields(names), "HSET a kept 1", "SET b 1 PX 6")) {
      shard.apply((Operation.Write) operation(line, 0));
    }
    Operation.Read one = (Operation.Read) operation("HGET a f9999", 6);
    Operation.Read all = query("a", new ElementQuery.All(true));
    assertThat(shard.state.touchesDue(one, 6)).isTrue();

    shard.at(6).expire(6);

    assertThat(shard.state.keys()).isOne();
    assertThat(shard.state.touchesDue(one, 7)).isFalse();
    assertThat(read(shard.state, "HGET a f9999", 4)).as("a late read").isEqualTo("null");
    assertThat(read(shard.state, "HLEN a", 6)).isEqualTo("1");
    assertThat(shard.state.touchesDue(all, 7)).isFalse();
    assertThat(read(shard.state, "HGETALL a", 6)).isEqualTo("kept 1");
    assertThat(read(shard.state, "HRANDFIELD a", 6)).isEqualTo("kept");
    var inWrite =
        new Operation.Steps(List.of(), List.of(new Step.Inspect((Operation.Elements) all)));
    assertThat(shard.apply(inWrite).toString()).as("in an old log").contains("expired fields");
    var large = new WriteBounds(1 << 20, 1 << 20, 1 << 20, WriteBounds.Room.FREE);
    assertThat(shard.apply(large, inWrite).toString()).contains("kept");
    int entries = 1;
    for (; shard.state.nextDeadline() != NEVER; entries++) {
      shard.expire(6);
    }
    assertThat(entries).isBetween(4, 5);
    assertThat(read(shard.state, "HGETALL a", 6)).isEqualTo("kept 1");
  }

  @Test
  void reportsExpiredFieldsAndRemovesAWhollyExpiredHashAtOnce() {
    List<String> names = names(0, 100);
    write(hset("a", names));
    write("HPEXPIRE a 9" + fields(names));
    write("HPEXPIRE a 5 FIELDS 1 f0");
    write("HSET b f 1");
    write("HPEXPIRE b 9 FIELDS 1 f");
    write("PEXPIRE b 8");
    long from = state.appliedIndex() + 1;

    twins.stamp = 5;
    twins.expire();
    twins.stamp = 9;
    write("HSETNX a f 1");
    twins.expire();

    assertThat(twins.memory.causes(from))
        .containsExactly("a [HEXPIRED]", "a [HEXPIRED, DELETE, HSET]", "b [EXPIRED]");
    assertThat(state.bytes()).isEqualTo(1 + 9 + 2);
  }

  @Test
  void aRefusedCommandLeavesTheDeadlinesAlone() {
    write("HSET a f 1 g 1");
    write("HPEXPIRE a 9 FIELDS 1 f");
    WriteBounds full = new WriteBounds(1 << 20, 1 << 20, WriteBounds.Room.FULL);

    for (String line : List.of("HPEXPIRE a 5 FIELDS 2 f g", "HSET a f " + "x".repeat(200))) {
      assertThat(DataCommands.outcome(twins.apply(full, (Operation.Write) operation(line, 0))))
          .isEqualTo(new Outcome.Refused(Refusal.Busy.FULL));
    }

    assertThat(read(state, "HPTTL a FIELDS 2 f g", 0)).isEqualTo("9 -1");
    assertThat(state.nextDeadline()).isEqualTo(9);
    twins.assertSameState();
  }

  @Test
  void anAbsoluteTimeIsExactUnlessTheClocksAreFarApart() {
    twins.stamp = 10_000;
    write("HSET a f 1 g 1");
    twins.apply((Operation.Write) operation("HPEXPIREAT a 20000 FIELDS 1 f", 9_500));
    twins.apply((Operation.Write) operation("HPEXPIREAT a 20000 FIELDS 1 g", 5_000));

    assertThat(read(state, "HPEXPIRETIME a FIELDS 2 f g", 10_300)).isEqualTo("20000 25000");
  }

  @Test
  void aDirectReadLeavesExpiredFieldsToTheStore() {
    write("HSET a f 1 g 1");
    write("HPEXPIRE a 9 FIELDS 1 f");
    PublishedTable published = new PublishedTable();
    assertThat(published.look()).isNull();
    published.changed(state, StoreBounds.DEFAULT);
    PublishedTable.View view = published.look();

    for (var read :
        List.of(query("a", new ElementQuery.Size()), (Operation.Read) operation("HLEN a", 0))) {
      for (boolean local : List.of(false, true)) {
        assertThat(view.read(read, 8, local, new Assurance.Linearizable(), new LoopBudget()))
            .isNotNull();
        assertThat(view.read(read, 9, local, new Assurance.Linearizable(), new LoopBudget()))
            .isNull();
      }
    }
  }

  @Test
  void samplesAreThoseOfTheHashWithoutItsExpiredFields() {
    List<String> expired = List.of("f0", "f1", "f10", "f5", "f9");
    write(hset("a", names(0, 30)));
    write(hset("b", names(0, 30)));
    write("HPEXPIRE a 5" + fields(expired));
    write("HDEL b " + String.join(" ", expired));

    for (int seed = 0; seed < 100; seed++) {
      var sample = new ElementQuery.Sample(seed, 1 + seed % 9, seed % 2 == 0);
      assertThat(state.read(query("a", sample), 5)).isEqualTo(state.read(query("b", sample), 5));
    }
  }

  private String write(String line) {
    Outcome outcome = twins.apply((Operation.Write) operation(line, twins.stamp));
    return DataCommands.outcome(outcome) instanceof Outcome.Done done
        ? text(done.result())
        : "error";
  }

  private static String read(StateMachine asked, String line, long time) {
    return text(asked.read((Operation.Read) operation(line, time), time));
  }

  private static Operation operation(String line, long epochMillis) {
    return DataCommands.operation(
        DataCommands.step(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 0, epochMillis, 1));
  }

  private static Operation.Read query(String key, ElementQuery query) {
    return new Operation.Elements(key(key), CollectionType.HASH, query);
  }

  private static String text(Result result) {
    return text(((Result.Replied) result).value());
  }

  private static String text(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Int(long value) -> "" + value;
      case ReplyValue.Bulk(Bytes value) -> value.utf8();
      case ReplyValue.Null _ -> "null";
      case ReplyValue.Aggregate all ->
          all.items().stream().map(FieldExpiryTest::text).collect(Collectors.joining(" "));
      default -> reply.toString();
    };
  }

  private static List<String> names(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "f" + i).toList();
  }

  private static List<String> names(Result.Elements found) {
    return found.elements().stream().map(element -> element.name().utf8()).toList();
  }

  private static String hset(String key, List<String> names) {
    return "HSET " + key + " " + String.join(" 1 ", names) + " 1";
  }

  private static String fields(List<String> names) {
    return " FIELDS " + names.size() + " " + String.join(" ", names);
  }
}
