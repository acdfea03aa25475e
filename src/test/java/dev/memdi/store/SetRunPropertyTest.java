package dev.memdi.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.testing.FewerTries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;

/** A run has the effects and the answers of its writes on the general path. */
@AddLifecycleHook(FewerTries.class)
class SetRunPropertyTest {
  private static final long RUNS = 5;

  @Property(tries = 300)
  void runEqualsItsWrites(@ForAll long seed) {
    Random random = new Random(seed);
    TestShard fast = new TestShard();
    TestShard general = new TestShard();
    SetRun.Builder builder = new SetRun.Builder();
    for (int round = 1; round <= 20; round++) {
      WriteBounds bounds = bounds(random);
      BurstEncoder oneByOne = new BurstEncoder(RUNS, bounds);
      List<Operation.Steps> writes = new ArrayList<>();
      for (int i = random.nextInt(4); i >= 0; i--) {
        writes.add(addWrite(random, builder));
        oneByOne.add(10L * round + writes.size(), writes.getLast());
      }
      SetRun run = builder.build();
      BurstEncoder together = new BurstEncoder(RUNS, bounds);
      together.add(10L * round, run);
      Operation.Write other = other(random);
      together.add(10L * round + 9, other);
      oneByOne.add(10L * round + 9, other);
      List<Burst> bursts = List.of(together.build(0), oneByOne.build(0));
      for (int sent = random.nextInt(2); sent >= 0; sent--) { // a retry changes nothing
        List<Outcome> actual = fast.at(round).entry(bursts.getFirst());
        List<Outcome> expected = general.at(round).entry(bursts.getLast());
        assertThat(actual.removeLast()).isEqualTo(expected.removeLast());
        assertThat(refusals(actual)).isEqualTo(refusals(expected));
      }
      assertThat(run.keys()).isEqualTo(writes.stream().flatMap(w -> w.keys().stream()).toList());
      if (random.nextBoolean()) {
        fast.expire(round);
        general.expire(round);
      }
    }
    fast.forget(RUNS); // only the kept outcomes differ
    general.forget(RUNS);
    assertThat(StateMachines.digest(fast.state)).isEqualTo(StateMachines.digest(general.state));
    assertThat(fast.state.changes(Bytes.EMPTY, 1, 1 << 20, ChangeDetail.VALUES))
        .isEqualTo(general.state.changes(Bytes.EMPTY, 1, 1 << 20, ChangeDetail.VALUES));
    assertThat(fast.state.footprint()).isEqualTo(general.state.footprint());
    assertThat(fast.state.nextDeadline()).isEqualTo(general.state.nextDeadline());
  }

  @Example
  void lockHoldsOnlyTheWritesOfItsKeys() {
    TestShard shard = new TestShard();
    BatchId id = new BatchId(0, 1, 1);
    var lock = new CommitMessage.Lock(id, List.of(TestShard.key("a")), false);
    shard.entry(TestShard.burst(9, 1, 1, TransactionCodec.operation(lock)));
    SetRun.Builder builder = new SetRun.Builder();
    for (byte name : new byte[] {'a', 'b'}) {
      builder.beginWrite();
      builder.add(Bytes.EMPTY, new byte[] {name, 'v'}, 0, 1, 1, 1);
    }
    SetRun run = builder.build();
    Burst whole = TestShard.burst(RUNS, 1, 1, run);

    assertThat(shard.entry(whole)).containsExactly(WriteTransaction.done(SetRun.LOCKED));
    assertThat(shard.entry(TestShard.burst(RUNS, 1, 2, run.split().getFirst()))).isEmpty();
    assertThat(shard.state.keys()).isZero();
    assertThat(shard.entry(TestShard.burst(RUNS, 1, 3, run.split().getLast())))
        .containsExactly(WriteTransaction.done(new Result.Counted(1)));

    var release = new CommitMessage.Release(id, Optional.empty());
    shard.entry(TestShard.burst(9, 1, 2, TransactionCodec.operation(release)));
    shard.entry(whole);
    assertThat(shard.state.keys()).as("a late repetition of the whole run does nothing").isOne();
  }

  @Example
  void besideAnExpiredKeyTheBoundOnMemoryAppliesAsInEarlierReleases() {
    TestShard shard = new TestShard();
    shard.at(1).entry(TestShard.burst(9, 1, 1, TestShard.set("other", "timed", 1)));
    SetRun.Builder builder = new SetRun.Builder();
    builder.beginWrite();
    for (byte name = 'a'; name <= 'z'; name++) {
      builder.add(Bytes.EMPTY, new byte[] {name, 'v'}, 0, 1, 1, 1);
    }
    var burst = new BurstEncoder(RUNS, new WriteBounds(30, 1 << 20, 2000, WriteBounds.Room.FREE));
    burst.add(1, builder.build());

    assertThat(refusals(shard.at(10).entry(burst.build(0))).getLast())
        .containsInstanceOf(Refusal.TooLarge.class);
  }

  @Example
  void storedFormatStaysTheSame() {
    assertThat(HexFormat.of().formatHex(twoWrites().bytes().array()))
        .endsWith("0a14" + "80000001000000016b76".repeat(2));
  }

  @Example
  void burstWithAnotherCountIsMalformed() {
    assertThat(twoWrites().count()).isEqualTo(2);
    assertMalformed(new Burst(1, twoWrites().bytes()));
    assertMalformed(new Burst(3, twoWrites().bytes()));
  }

  @Example
  void runWithAWrongLengthIsMalformed() {
    for (int at = 0; at < 8; at++) {
      for (int wrong : List.of(0x7F, 0xFF)) {
        byte[] bytes = twoWrites().bytes().array();
        bytes[bytes.length - 10 + at] = (byte) wrong;
        assertMalformed(new Burst(2, Bytes.wrap(bytes)));
      }
    }
  }

  private static void assertMalformed(Burst burst) {
    assertThatThrownBy(() -> new BurstDecoder(burst).forEachRemaining(_ -> {}))
        .isInstanceOf(MalformedBytesException.class);
  }

  private static Burst twoWrites() {
    SetRun.Builder builder = new SetRun.Builder();
    for (int i = 0; i < 2; i++) {
      builder.beginWrite();
      builder.add(Bytes.EMPTY, new byte[] {'k', 'v'}, 0, 1, 1, 1);
    }
    return TestShard.burst(RUNS, 1, 1, builder.build());
  }

  private static Operation.Steps addWrite(Random random, SetRun.Builder builder) {
    builder.beginWrite();
    int database = random.nextInt(4) / 3;
    List<Step> steps = new ArrayList<>();
    for (int i = random.nextInt(8); i >= 0; i--) {
      Bytes name = Bytes.utf8(random.nextBoolean() ? name(random) : "n" + random.nextInt(500));
      Bytes value = Bytes.utf8(Integer.toString(random.nextInt(10)).repeat(random.nextInt(30)));
      builder.add(
          Database.prefix(database),
          name.concat(value).array(),
          0,
          name.length(),
          name.length(),
          value.length());
      steps.add(new Step.Make(Operation.Set.of(Database.key(database, name), value)));
    }
    return new Operation.Steps(List.of(), steps);
  }

  private static String name(Random random) {
    return "k".repeat(random.nextInt(12));
  }

  private static WriteBounds bounds(Random random) {
    return switch (random.nextInt(8)) {
      case 0 -> new WriteBounds(30, 50);
      case 1 -> new WriteBounds(30, 1 << 20, WriteBounds.Room.OVER_QUOTA);
      default -> new WriteBounds(30, 1 << 20);
    };
  }

  /** Leaves TTLs and collections for later sets to replace. */
  private static Operation.Write other(Random random) {
    return random.nextBoolean()
        ? TestShard.set(name(random), "timed", 1 + random.nextInt(5))
        : (Operation.Write)
            DataCommands.operation(
                DataCommands.step(
                    Stream.of("RPUSH", name(random), "x").map(Bytes::utf8).toList(), 0, 0, 0));
  }

  private static List<Optional<Refusal>> refusals(List<Outcome> outcomes) {
    List<Optional<Refusal>> all = new ArrayList<>();
    for (Outcome outcome : outcomes) {
      Result result = ((Outcome.Done) outcome).result();
      if (result instanceof Result.Counted(long sets)) {
        all.addAll(Collections.nCopies((int) sets, Optional.empty()));
      } else {
        for (Result one : ((Result.Many) result).results()) {
          all.add(one instanceof Result.Failed(Refusal why) ? Optional.of(why) : Optional.empty());
        }
      }
    }
    return all;
  }
}
