package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Burst;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.RandomCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A burst without its refused writes has the same outcomes and effects as the whole one. */
class BurstDryRunTest {
  private static final WriteBounds FREE =
      new WriteBounds(1 << 20, 1 << 20, 64 << 20, WriteBounds.Room.FREE);
  private static final WriteBounds FULL = FREE.with(WriteBounds.Room.FULL);
  private static final String LARGE = "v".repeat(100_000);

  private final TestShard shard = new TestShard();
  private final TestShard plain = new TestShard(); // gets the whole bursts
  private long sequence = 1;
  private long now;

  @BeforeEach
  void fill() {
    applyBoth(burst(FREE, set("large", LARGE), set("small", "v"), set("timed", "v", 1000)));
  }

  @Test
  void refusedWritesLoseTheirValues() {
    Operation.Check always = new Operation.Check(key("small"), Condition.ALWAYS);
    Burst logged =
        applyBoth(
            burst(
                FULL,
                set("new", LARGE),
                set("small", LARGE),
                set("timed", LARGE),
                new Operation.Append(key("large"), bytes(LARGE)),
                new Operation.SetMany(List.of(set("small", "w"), set("new", LARGE))),
                new Operation.Steps(List.of(always), List.of(put("hash", LARGE)))));

    assertThat(logged.bytes().length()).isLessThan(100);
  }

  @Test
  void pipelineKeepsTheStepsThatAddNothing() {
    Burst logged =
        applyBoth(
            burst(
                FULL,
                steps(
                    new Step.Make(set("new", LARGE)),
                    new Step.Look(key("small")),
                    put("hash", LARGE),
                    new Step.Copy(key("large"), key("moved"), true, true),
                    new Step.Make(set("moved", LARGE.replace('v', 'w'))),
                    new Step.Make(set("large", LARGE)))));

    assertThat(logged.bytes().length()).isBetween(LARGE.length(), LARGE.length() + 200);
    assertThat(shard.get("moved")).startsWith("w");
  }

  @Test
  void expiredKeyCountsAsAbsent() {
    now = 2000;

    applyBoth(
        burst(
            FULL, new Operation.Set(key("timed"), bytes(LARGE), Expiry.NEVER, Condition.PRESENT)));
  }

  @Test
  void retryOfAnAppliedWriteIsNotRefused() {
    Operation.Write append = new Operation.Append(key("small"), bytes(LARGE));
    Burst first = burst(FREE, append);
    List<Outcome> applied = shard.entry(first);

    Burst retry = withoutRefused(BurstEncoder.without(WriteBounds.Room.FULL, first));

    assertThat(retry.bytes().length()).isLessThan(100);
    assertThat(shard.entry(retry)).isEqualTo(applied);
  }

  @Test
  void lateDuplicateOfARefusedWriteIsNotApplied() {
    Burst late = burst(FREE, set("new", LARGE));
    shard.entry(withoutRefused(BurstEncoder.without(WriteBounds.Room.FULL, late)));

    assertThat(shard.entry(late)).containsExactly(new Outcome.Refused(Refusal.Busy.FULL));
    assertThat(shard.state.keys()).isEqualTo(3);
  }

  /** A write that meets a lock is encoded again. */
  @Test
  void omissionSurvivesAnotherEncoding() {
    Burst logged =
        withoutRefused(burst(FULL, steps(put("hash", LARGE), new Step.Look(key("small")))));
    var write = (LoggedCommand.Client) new BurstDecoder(logged).next();

    assertThat(write.omission()).isNotNull();
    assertThat(BurstEncoder.again(List.of(write))).isEqualTo(logged);
  }

  @Test
  void randomCommandsHaveTheSameOutcomes() {
    Random random = new Random(1);
    int shortened = 0;
    for (int round = 0; round < 2000; round++) {
      now += random.nextInt(500);
      List<Step> steps = new ArrayList<>();
      for (int left = random.nextInt(4); left >= 0; left--) {
        steps.add(RandomCalls.write(random));
      }
      Burst burst =
          burst(random.nextBoolean() ? FREE : FULL, new Operation.Steps(List.of(), steps));
      shortened += applyBoth(burst).equals(burst) ? 0 : 1;
    }

    assertThat(shortened).isGreaterThan(100);
  }

  private Burst applyBoth(Burst burst) {
    Burst logged = withoutRefused(burst);
    assertThat(shard.at(now).entry(logged)).isEqualTo(plain.at(now).entry(burst));
    assertThat(shard.state.bytes()).isEqualTo(plain.state.bytes());
    return logged;
  }

  private Burst withoutRefused(Burst burst) {
    PublishedTable table = new PublishedTable();
    var _ = table.look();
    table.changed(shard.state, StoreBounds.DEFAULT);
    return BurstDryRun.withoutRefused(burst, Objects.requireNonNull(table.look()), now);
  }

  private Burst burst(WriteBounds bounds, Operation.Write... writes) {
    BurstEncoder encoder = new BurstEncoder(TestShard.EDGE, bounds);
    encoder.markWhole();
    long floor = sequence;
    Stream.of(writes).forEach(write -> encoder.add(sequence++, write));
    return encoder.build(floor);
  }

  private static Operation.Write steps(Step... steps) {
    return new Operation.Steps(List.of(), List.of(steps));
  }

  private static Step put(String key, String value) {
    Element element = new Element(bytes("field"), bytes(value));
    return new Step.Alter(
        key(key), CollectionType.HASH, new ElementEdit.Put(List.of(element), true));
  }
}
