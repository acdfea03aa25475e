package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StepsTest {
  private final TestShard shard = new TestShard();

  @Test
  void eachStepSeesThoseBeforeItAndAFailedOneChangesNothing() {
    shard.apply(set("text", "x"));
    List<Result> results =
        done(
            new Step.Make(new Operation.Increment(key("n"), 5)),
            new Step.Make(new Operation.Increment(key("text"), 1)),
            new Step.Look(key("n")));
    assertThat(results)
        .containsExactly(
            new Result.Updated(bytes("5"), new Revision(2)),
            new Result.Failed(new Refusal.NotAnInteger(key("text"))),
            new Result.Found(bytes("5"), new Revision(2), Optional.empty()));
    assertThat(shard.changes("", 2)).containsExactly("n=5@2");
  }

  @Test
  void historyHasTheCausesOfEachKey() {
    done(
        new Step.Make(set("a", "1")),
        new Step.Make(set("b", "x")),
        new Step.Make(new Operation.Increment(key("a"), 5)),
        new Step.Make(new Operation.Increment(key("b"), 1)), // refused
        new Step.Splice(key("b"), 3, bytes("z")),
        new Step.Make(Operation.Delete.of(key("none"))),
        new Step.Copy(key("a"), key("c"), true, false));
    assertThat(shard.causes(1))
        .containsExactly("a [SET, INCREMENT, RENAME_FROM]", "b [SET, OVERWRITE]", "c [RENAME_TO]");
  }

  @Test
  void expiryAndDeletionHaveDifferentCauses() {
    Operation.Set hasDeadline =
        new Operation.Set(
            key("a"), bytes("1"), new Expiry.After(Duration.ofMillis(10)), Condition.ALWAYS);
    done(new Step.Make(hasDeadline));
    shard.at(20);
    done(new Step.Make(set("a", "2")));
    done(new Step.Make(Operation.Delete.of(key("a"))));
    assertThat(shard.causes(1))
        .containsExactly("a [SET, EXPIRE]", "a [EXPIRED, SET]", "a [DELETE]");
  }

  @Test
  void ttlCountsFromTheGivenTimeOnlyIfThatIsNear() {
    shard.at(5_000);
    done(
        new Step.AsOf(4_000, new Step.Make(set("late", "1", 9_000))),
        new Step.Make(set("plain", "1", 9_000)),
        new Step.AsOf(6_000, new Step.Make(set("ahead", "1", 9_000))),
        new Step.AsOf(3_999, new Step.Make(set("far", "1", 9_000))),
        new Step.AsOf(Long.MIN_VALUE, new Step.Make(set("absurd", "1", 9_000))),
        new Step.AsOf(4_000, new Step.Make(set("past", "1", 10))));
    assertThat(Stream.of("late", "plain", "ahead", "far", "absurd", "past"))
        .map(key -> shard.ttl(key).orElseThrow().toMillis())
        .containsExactly(8_000L, 9_000L, 10_000L, 9_000L, 9_000L, 1L);
    assertThat(
            done(
                new Step.AsOf(4_500, new Step.Peek(key("late"))),
                new Step.AsOf(5_500, new Step.Peek(key("past")))))
        .map(result -> ((Result.Found) result).ttl().orElseThrow().toMillis())
        .containsExactly(8_500L, 1L);
  }

  @Test
  void historyKnowsThatAnAbsentKeyHasExisted() {
    shard.apply(set("other", "1"));
    shard.apply(set("a", "1"));
    shard.apply(Operation.Delete.of(key("a")));
    shard.apply(set("ab", "1"));
    assertThat(Stream.of(0, 1, 2, 3))
        .map(since -> new Operation.UnchangedSince(List.of(key("a")), new Revision(since)))
        .map(read -> shard.state.read(read, 0))
        .containsExactly(
            new Result.Counted(4),
            new Result.Failed(new Refusal.ConditionFailed(key("a"), new Revision(2))),
            new Result.Failed(new Refusal.ConditionFailed(key("a"), new Revision(3))),
            new Result.Counted(4));
  }

  @Test
  void aChangeThatMayHaveGoneUnnoticedIsTold() {
    shard.apply(set("old", "1"));
    shard.apply(set("a", "1"));
    shard.apply(Operation.Delete.of(key("a")));
    shard.apply(set("new", "1"));
    shard.state.limitHistory(0);
    assertThat(Stream.of("old", "a", "new"))
        .map(name -> unchangedSince(1, name, 0))
        .containsExactly(new Result.Counted(4), new Result.Counted(0), new Result.Counted(0));
    assertThat(unchangedSince(3, "a", 0)).isEqualTo(new Result.Counted(4));
    assertThat(unchangedSince(5, "a", 0)).as("a lost revision").isEqualTo(new Result.Counted(0));

    shard.apply(
        new Operation.Set(
            key("due"), Bytes.EMPTY, new Expiry.After(Duration.ofHours(1)), Condition.ALWAYS));
    assertThat(unchangedSince(5, "due", 0)).isEqualTo(new Result.Counted(5));
    assertThat(unchangedSince(5, "due", Long.MAX_VALUE - 1)).isEqualTo(new Result.Counted(0));
  }

  private Result unchangedSince(long revision, String name, long shardTime) {
    return shard.state.read(
        new Operation.UnchangedSince(List.of(key(name)), new Revision(revision)), shardTime);
  }

  @Test
  void aCheckThatFailsRefusesAll() {
    Operation.Steps steps =
        new Operation.Steps(
            List.of(new Operation.Check(key("a"), Condition.PRESENT)),
            List.of(new Step.Make(set("b", "1"))));
    assertThat(shard.apply(steps))
        .isEqualTo(new Outcome.Refused(new Refusal.ConditionFailed(key("a"), Revision.NONE)));
    assertThat(shard.get("b")).isNull();
  }

  @Test
  void aBatchAmongTheStepsIsAllOrNothing() {
    Step.Together together =
        new Step.Together(
            new Operation.Batch(
                List.of(),
                List.of(set("a", "1"), new Operation.Increment(key("a"), Long.MAX_VALUE))));
    assertThat(done(together, new Step.Peek(key("a"))))
        .containsExactly(new Result.Failed(new Refusal.Overflow(key("a"))), new Result.Missing());
  }

  @Test
  void oversizedStepFailsByItself() {
    WriteBounds bounds = new WriteBounds(200, 200);
    Operation.Steps steps =
        new Operation.Steps(
            List.of(),
            List.of(
                new Step.Make(set("a", "x".repeat(150))),
                new Step.Make(set("b", "y".repeat(100))),
                new Step.Make(set("c", "z")),
                new Step.Look(key("a")),
                new Step.Look(key("a")),
                new Step.Peek(key("b"))));
    Result.Many many = (Result.Many) ((Outcome.Done) shard.apply(bounds, steps)).result();
    assertThat(many.results().get(1)).isInstanceOf(Result.Failed.class);
    assertThat(many.results().get(2)).isInstanceOf(Result.Written.class);
    assertThat(many.results().get(4)).isInstanceOf(Result.Failed.class);
    assertThat(many.results().get(5)).isEqualTo(new Result.Missing());
    assertThat(shard.get("b")).isNull();
  }

  @Test
  void aValueThatWouldGrowTooLongIsRefusedBeforeItIsMade() {
    WriteBounds bounds = new WriteBounds(10, 10);
    Operation.Steps steps =
        new Operation.Steps(
            List.of(),
            List.of(
                new Step.Splice(key("a"), 10, bytes("x")),
                new Step.Splice(key("a"), Long.MAX_VALUE, bytes("x")),
                new Step.Splice(key("a"), 9, bytes("x"))));
    Result.Many many = (Result.Many) ((Outcome.Done) shard.apply(bounds, steps)).result();
    assertThat(many.results().get(0)).isInstanceOf(Result.Failed.class);
    assertThat(many.results().get(1)).isInstanceOf(Result.Failed.class);
    assertThat(many.results().get(2)).isEqualTo(new Result.Counted(10));
  }

  @ParameterizedTest
  @CsvSource({
    "10.50, 0.1, 10.6",
    "5.0e3, 2.0e2, 5200",
    "0.1, 0.2, 0.3",
    "3, -3.0, 0",
    "1e300, 1, 1"
        + "000000000000000000000000000000000000000000000000000000000000000000000000000"
        + "000000000000000000000000000000000000000000000000000000000000000000000000000"
        + "000000000000000000000000000000000000000000000000000000000000000000000000000"
        + "00000000000000000000000000000000000000000000000000000000000000000000000000"
        + "1",
    "1, 0.00000000000000000049, 1"
  })
  void decimalsAreAddedExactly(String old, BigDecimal delta, String sum) {
    shard.apply(set("n", old));
    assertThat(done(new Step.AddDecimal(key("n"), delta)))
        .containsExactly(new Result.Updated(bytes(sum), new Revision(2)));
  }

  @ParameterizedTest
  @CsvSource({"x", "1e309", "1e-1000000000", "0e2147483647", "NaN", "' 1'", "٣"})
  void valueThatIsNoDecimalIsRefused(String old) {
    shard.apply(set("n", old));
    assertThat(done(new Step.AddDecimal(key("n"), BigDecimal.ONE)).getFirst())
        .isInstanceOf(Result.Failed.class);
    assertThat(shard.get("n")).isEqualTo(old);
  }

  @Test
  void aSumBeyondAllBoundsIsRefused() {
    shard.apply(set("n", "9".repeat(308)));
    assertThat(done(new Step.AddDecimal(key("n"), BigDecimal.ONE)))
        .containsExactly(new Result.Failed(new Refusal.Overflow(key("n"))));
  }

  private List<Result> done(Step... steps) {
    Outcome outcome = shard.apply(new Operation.Steps(List.of(), List.of(steps)));
    return ((Result.Many) ((Outcome.Done) outcome).result()).results();
  }
}
