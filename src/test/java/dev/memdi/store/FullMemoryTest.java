package dev.memdi.store;

import static dev.memdi.store.TestShard.bytes;
import static dev.memdi.store.TestShard.key;
import static dev.memdi.store.TestShard.set;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Writes that the log marks as accepted while the memory for data was full. */
class FullMemoryTest {
  private static final WriteBounds FULL = new WriteBounds(1 << 20, 1 << 20, WriteBounds.Room.FULL);
  private static final Refusal NO_ROOM = Refusal.Busy.FULL;

  private final TestShard shard = new TestShard();

  @BeforeEach
  void fill() {
    shard.apply(set("a", "12345"));
    shard.apply(set("b", "12345"));
  }

  private Outcome whileFull(Operation.Write write) {
    return shard.apply(FULL, write);
  }

  @Test
  void writesThatAddAreRefusedAndChangeNothing() {
    for (Operation.Write write :
        List.of(
            set("new", ""),
            set("a", "123456"),
            new Operation.Append(key("a"), bytes("6")),
            new Operation.Increment(key("n"), 1),
            new Operation.SetMany(List.of(set("a", "1"), set("new", "12345"))))) {
      assertThat(whileFull(write)).isEqualTo(new Outcome.Refused(NO_ROOM));
    }
    assertThat(shard.state.keys()).isEqualTo(2);
    assertThat(shard.get("a")).isEqualTo("12345");
  }

  @Test
  void collectionsDoNotGrowEither() {
    shard.apply(steps(put("h", "f", "123")));
    long before = shard.state.bytes();
    for (Step step : List.of(put("h", "g", ""), put("h", "f", "1234"), put("new", "f", ""))) {
      assertThat(whileFull(steps(step)))
          .isEqualTo(WriteTransaction.done(new Result.Many(List.of(new Result.Failed(NO_ROOM)))));
    }
    Operation.Check always = new Operation.Check(key("h"), Condition.ALWAYS);
    Operation.Write transaction =
        new Operation.Steps(
            List.of(always), List.of(put("h", "f", "321"), remove("h", "f"), put("x", "f", "1")));
    assertThat(whileFull(transaction)).isEqualTo(new Outcome.Refused(NO_ROOM));
    assertThat(shard.state.bytes()).isEqualTo(before);
    assertThat(shard.state.keys()).isEqualTo(3);
    assertThat(field("h", "f")).isEqualTo("123");

    assertThat(whileFull(steps(put("h", "f", "321"), remove("h", "f"))))
        .isEqualTo(
            WriteTransaction.done(
                new Result.Many(List.of(new Result.Counted(0), new Result.Counted(1)))));
    assertThat(shard.state.keys()).isEqualTo(2);
  }

  /** Else a member that was refused would let all others expire. */
  @Test
  void ttlIsRefusedWithTheChangeBeforeIt() {
    shard.apply(steps(put("h", "f", "123")));
    ElementEdit ttl = new ElementEdit.Retime(Optional.of(Duration.ofSeconds(1)));
    Step retime = new Step.Alter(key("h"), CollectionType.HASH, ttl);
    assertThat(whileFull(steps(put("h", "g", "1"), retime)))
        .isEqualTo(
            WriteTransaction.done(
                new Result.Many(List.of(new Result.Failed(NO_ROOM), new Result.Failed(NO_ROOM)))));
    assertThat(whileFull(steps(put("h", "f", "321"), retime)))
        .isEqualTo(
            WriteTransaction.done(
                new Result.Many(List.of(new Result.Counted(0), new Result.Counted(1)))));
  }

  private static Operation.Write steps(Step... steps) {
    return new Operation.Steps(List.of(), List.of(steps));
  }

  private static Step put(String key, String field, String value) {
    Element element = new Element(bytes(field), bytes(value));
    return new Step.Alter(
        key(key), CollectionType.HASH, new ElementEdit.Put(List.of(element), true));
  }

  private static Step remove(String key, String field) {
    return new Step.Alter(
        key(key), CollectionType.HASH, new ElementEdit.Remove(List.of(bytes(field))));
  }

  private String field(String key, String field) {
    ElementQuery query = new ElementQuery.Named(List.of(bytes(field)));
    Result found =
        shard.state.read(new Operation.Elements(key(key), CollectionType.HASH, query), 0);
    return ((Result.Elements) found).elements().getFirst().value().utf8();
  }

  @Test
  void writesThatShrinkAndDeletesAreDone() {
    assertThat(whileFull(set("a", "54321"))).isInstanceOf(Outcome.Done.class);
    assertThat(whileFull(set("a", "1"))).isInstanceOf(Outcome.Done.class);
    assertThat(whileFull(new Operation.Increment(key("a"), 1))).isInstanceOf(Outcome.Done.class);
    assertThat(whileFull(Operation.Delete.of(key("b")))).isInstanceOf(Outcome.Done.class);
    assertThat(shard.get("a")).isEqualTo("2");
    assertThat(shard.get("b")).isNull();
  }

  @Test
  void aBatchMayUseTheRoomThatItMakes() {
    Operation.Batch batch =
        new Operation.Batch(
            List.of(), List.of(Operation.Delete.of(key("a")), set("c", "12"), set("b", "123")));
    assertThat(whileFull(batch)).isInstanceOf(Outcome.Done.class);
  }

  @Test
  void ofSeveralStepsThoseThatAddAreRefused() {
    Operation.Steps steps =
        new Operation.Steps(
            List.of(),
            List.of(
                new Step.Make(set("new", "1")),
                new Step.Retime(key("a"), Optional.of(Duration.ofHours(1)), Step.When.ALWAYS),
                new Step.Make(new Operation.Delete(key("b"), Condition.ALWAYS)),
                new Step.Look(key("a"))));
    Outcome.Done done = (Outcome.Done) whileFull(steps);
    assertThat(((Result.Many) done.result()).results())
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo(new Result.Failed(NO_ROOM)),
            second -> assertThat(second).isInstanceOf(Result.Written.class),
            third -> assertThat(third).isInstanceOf(Result.Deleted.class),
            last -> assertThat(last).isInstanceOf(Result.Found.class));
    assertThat(shard.get("new")).isNull();
  }

  /** Steps that check something are a transaction. */
  @Test
  void ofStepsWithAnyCheckNoneIsDoneIfOneAdds() {
    List<Operation.Check> checks = List.of(new Operation.Check(key("b"), Condition.ALWAYS));
    Step delete = new Step.Make(Operation.Delete.of(key("b")));
    Step add = new Step.Make(set("new", "1"));
    assertThat(whileFull(new Operation.Steps(checks, List.of(delete, add))))
        .isEqualTo(new Outcome.Refused(NO_ROOM));
    assertThat(shard.get("b")).isEqualTo("12345");
    assertThat(whileFull(new Operation.Steps(checks, List.of(delete))))
        .isInstanceOf(Outcome.Done.class);
    assertThat(shard.get("b")).isNull();
  }

  @Test
  void aRefusalOfARepeatedWriteIsRepeated() {
    Operation.Write write = set("new", "1");
    assertThat(shard.entry(TestShard.bounded(FULL, 100, write)))
        .containsExactly(new Outcome.Refused(NO_ROOM));
    WriteBounds room = new WriteBounds(1 << 20, 1 << 20);
    assertThat(shard.entry(TestShard.bounded(room, 100, write)))
        .containsExactly(new Outcome.Refused(NO_ROOM));
  }
}
