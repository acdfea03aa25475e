package dev.memdi.store;

import static dev.memdi.store.StringShards.step;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Condition;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.testing.TestProfile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Strings in pieces behave as plain arrays: for commands, reads, backups and watches, in both
 * tables, with undone writes, coordinators, restarts, and writes of an earlier feature level.
 */
class StringPiecesPropertyTest {
  private static final byte[] NONE = {};
  private static final Operation.Check ALL_OR_NOTHING =
      new Operation.Check(Database.key(Database.SCRIPTS, Bytes.EMPTY), Condition.ALWAYS);

  static LongStream seeds() {
    return LongStream.range(0, Integer.getInteger("sim.seeds", TestProfile.count(3, 100)))
        .map(seed -> seed + TestProfile.firstSeed());
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void piecesBehaveAsOneArray(long seed) {
    new Run(new Random(seed), seed % 2 == 0 ? 16 : 300).play(); // large ones change in place
  }

  private static final class Run {
    final Random random;
    final int pieceBytes;
    final StringShards shards;
    final Map<Long, Map<String, byte[]>> past = new HashMap<>(); // by revision
    Map<String, byte[]> model = new TreeMap<>();

    Run(Random random, int pieceBytes) {
      this.pieceBytes = pieceBytes;
      this.random = random;
      this.shards = new StringShards(random);
    }

    void play() {
      TwinShards twins = shards.twins;
      twins.memory.state.usePieces(pieceBytes);
      twins.layered.state.usePieces(pieceBytes);
      for (int i = 1; i <= 120; i++) {
        write();
        if (i % 40 == 0) {
          List.of(twins.memory, twins.layered).forEach(this::checkWatch);
        }
        if (i % 12 == 0) {
          List.of(twins.memory, twins.layered, twins.memory.copy(StoreRules.SOUND))
              .forEach(this::checkReads);
          twins.assertSameState();
          List<Bytes> onDisk = twins.flush();
          if (random.nextInt(4) == 0) {
            twins.restart(onDisk);
            twins.layered.state.usePieces(pieceBytes);
          }
        }
      }
      shards.run("del", "a", "b", "c");
      assertThat(twins.memory.state.bytes()).as("pieces without a key").isZero();
      past.put(shards.twins.memory.state.appliedIndex(), Map.of());
      checkWatch(shards.twins.memory);
    }

    void write() {
      Map<String, byte[]> before = new TreeMap<>(model);
      List<Step> steps = new ArrayList<>();
      List<Result> expected = new ArrayList<>();
      for (int i = random.nextInt(5); i >= 0; i--) {
        expected.add(new Result.Replied(command(steps)));
      }
      boolean undone = random.nextInt(6) == 0;
      Operation.Steps write = StringShards.pipeline(steps);
      if (undone) {
        steps.add(step("setrange", "a", 1L << 31, "too long"));
        write = new Operation.Steps(List.of(ALL_OR_NOTHING), steps);
        model = before;
      }
      Outcome outcome =
          switch (random.nextInt(6)) {
            case 0 -> shards.twins.apply(WriteBounds.WIDEST, write);
            case 1, 2 -> shards.coordinate(write);
            default -> shards.twins.apply(StringShards.LARGE, write);
          };
      if (undone) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
      } else {
        assertThat(StringShards.results(outcome)).as("%s", steps).isEqualTo(expected);
      }
      past.put(shards.twins.memory.state.appliedIndex(), new TreeMap<>(model));
    }

    /** Adds a command, applies it to the model, and returns its reply. */
    ReplyValue command(List<Step> steps) {
      String key = name();
      byte[] old = model.getOrDefault(key, NONE);
      int at = random.nextInt(random.nextBoolean() ? old.length + 3 : 700);
      int bit = 8 * at + random.nextInt(8);
      byte[] bytes = bytes(1 + random.nextInt(40));
      switch (random.nextInt(18)) {
        case 0 -> {
          model.put(key, bytes(random.nextInt(900)));
          steps.add(step("set", key, model.get(key)));
          return ReplyValue.OK;
        }
        case 1 -> {
          return move(key, name(), steps);
        }
        case 2, 3 -> {
          steps.add(step("append", key, bytes));
          return splice(key, old.length, bytes);
        }
        case 4, 5, 6 -> {
          steps.add(step("setrange", key, at, bytes));
          return splice(key, at, bytes);
        }
        case 7, 8 -> {
          int value = random.nextInt(2);
          steps.add(step("setbit", key, bit, value));
          return setBits(key, bit, 1, value);
        }
        case 9, 10 -> {
          int value = random.nextInt(1 << 20);
          steps.add(step("bitfield", key, "set", "u20", bit, value, "set", "u9", bit + 15, 5));
          return ReplyValue.array(
              List.of(setBits(key, bit, 20, value), setBits(key, bit + 15, 9, 5)));
        }
        case 11 -> {
          return combine(key, steps);
        }
        default -> {
          return read(key, old, bit, steps);
        }
      }
    }

    ReplyValue read(String key, byte[] old, int bit, List<Step> steps) {
      int last = bit + random.nextInt(random.nextBoolean() ? 40 : 4000);
      IntStream ones = IntStream.rangeClosed(bit, last).filter(at -> bit(old, at) == 1);
      switch (random.nextInt(5)) {
        case 0 -> {
          steps.add(step("strlen", key));
          return ReplyValue.integer(old.length);
        }
        case 1 -> {
          steps.add(step("getbit", key, bit));
          return ReplyValue.integer(bit(old, bit));
        }
        case 2 -> {
          steps.add(step("bitcount", key, bit, last, "bit"));
          return ReplyValue.integer(ones.count());
        }
        case 3 -> {
          int wanted = old.length == 0 ? 1 : random.nextInt(2);
          steps.add(step("bitpos", key, wanted, bit, last, "bit"));
          IntStream range = IntStream.range(bit, Math.min(last + 1, 8 * old.length));
          return ReplyValue.integer(
              range.filter(at -> bit(old, at) == wanted).findFirst().orElse(-1));
        }
        default -> {
          steps.add(step("getrange", key, bit / 8, last / 8));
          int to = Math.min(last / 8 + 1, old.length);
          return ReplyValue.bulk(Bytes.copyOf(old, Math.min(bit / 8, to), to));
        }
      }
    }

    ReplyValue combine(String key, List<Step> steps) {
      List<String> names = List.of(name(), name(), name());
      String operation = List.of("and", "or", "xor").get(random.nextInt(3));
      steps.add(step("bitop", operation, key, names.get(0), names.get(1), names.get(2)));
      List<byte[]> sources = names.stream().map(name -> model.getOrDefault(name, NONE)).toList();
      byte[] result = new byte[sources.stream().mapToInt(bytes -> bytes.length).max().orElse(0)];
      for (int at = 0; at < 8 * result.length; at++) {
        int ones = bit(sources.get(0), at) + bit(sources.get(1), at) + bit(sources.get(2), at);
        int bit =
            operation.equals("and")
                ? ones / 3
                : operation.equals("or") ? Math.min(ones, 1) : ones % 2;
        result[at / 8] |= (byte) (bit << (7 - at % 8));
      }
      model.compute(key, (_, _) -> result.length == 0 ? null : result);
      return ReplyValue.integer(result.length);
    }

    ReplyValue move(String key, String other, List<Step> steps) {
      if (key.equals(other) || !model.containsKey(key)) {
        steps.add(step("del", key));
        return ReplyValue.flag(model.remove(key) != null);
      }
      boolean copies = random.nextBoolean();
      steps.add(copies ? step("copy", key, other, "replace") : step("rename", key, other));
      model.put(other, copies ? model.get(key) : model.remove(key));
      return copies ? ReplyValue.integer(1) : ReplyValue.OK;
    }

    ReplyValue splice(String key, int at, byte[] bytes) {
      byte[] now = grown(key, at + bytes.length);
      System.arraycopy(bytes, 0, now, at, bytes.length);
      return ReplyValue.integer(now.length);
    }

    ReplyValue setBits(String key, int from, int width, int value) {
      byte[] now = grown(key, (from + width + 7) / 8);
      long before = 0;
      for (int at = from; at < from + width; at++) {
        before = 2 * before + bit(now, at);
        int differs = bit(now, at) ^ (value >> (from + width - 1 - at) & 1);
        now[at / 8] ^= (byte) (differs << (7 - at % 8));
      }
      return ReplyValue.integer(before);
    }

    byte[] grown(String key, int length) {
      byte[] old = model.getOrDefault(key, NONE);
      model.put(key, Arrays.copyOf(old, Math.max(old.length, length)));
      return model.get(key);
    }

    static int bit(byte[] bytes, int at) {
      return at / 8 < bytes.length ? bytes[at / 8] >> (7 - at % 8) & 1 : 0;
    }

    String name() {
      return List.of("a", "b", "c").get(random.nextInt(3));
    }

    /** Has runs of zeros, which pieces leave out, or of ones. */
    byte[] bytes(int length) {
      byte[] bytes = new byte[length];
      random.nextBytes(bytes);
      int from = random.nextInt(length + 1);
      byte filler = (byte) (random.nextInt(4) == 0 ? -1 : 0);
      Arrays.fill(bytes, from, Math.min(length, from + random.nextInt(60)), filler);
      return bytes;
    }

    void checkReads(TestShard shard) {
      Map<Key, Bytes> expected = new HashMap<>();
      model.forEach((key, value) -> expected.put(Key.utf8(key), Bytes.wrap(value)));
      expected.forEach((key, value) ->
          assertThat(((Result.Found) shard.state.read(new Operation.Get(key), 0)).value())
              .isEqualTo(value));
      var scan = new Operation.Scan(Bytes.EMPTY, Optional.empty(), 10);
      assertThat(values(((Result.Page) shard.state.read(scan, 0)).entries())).isEqualTo(expected);

      ShardSnapshot snapshot = shard.capture(64);
      List<Result.Entry> backup = new ArrayList<>();
      for (var page = snapshot.page(0, 500, 0); ; page = snapshot.page(page.next(), 500, 0)) {
        backup.addAll(page.entries());
        if (page.last()) {
          break;
        }
      }
      snapshot.release();
      assertThat(values(backup)).isEqualTo(expected);
    }

    static Map<Key, Bytes> values(List<Result.Entry> entries) {
      Map<Key, Bytes> values = new HashMap<>();
      entries.forEach(entry -> assertThat(values.put(entry.key(), entry.value())).isNull());
      return values;
    }

    /** Only a restart leaves a gap, since all values fit into the history. */
    void checkWatch(TestShard shard) {
      long from = shard.state.changes(Bytes.EMPTY, 1, 1, ChangeDetail.KEYS_AND_CREATIONS).from();
      while (from <= shard.state.appliedIndex()) {
        Changes page =
            shard.state.changes(Bytes.EMPTY, from, random.nextInt(1, 20_000), ChangeDetail.VALUES);
        assertThat(page.gap()).isFalse();
        for (Changes.Event event : page.events()) {
          byte[] value = past.get(event.revision().index()).get(event.key().bytes().utf8());
          assertThat(event.value()).isEqualTo(Optional.ofNullable(value).map(Bytes::wrap));
        }
        from = page.next();
      }
    }
  }
}
