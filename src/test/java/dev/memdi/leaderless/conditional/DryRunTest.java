package dev.memdi.leaderless.conditional;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.ProposedWrites;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.ElementCells;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.SharedTable;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.store.DetachedKeys;
import dev.memdi.testing.TestProfile;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Conditional writes and transactions have the same effect as in a shard. */
class DryRunTest {
  private static final long NOW = 1_000_000;
  private static final int SEEDS = TestProfile.count(50, 500);
  private static final List<Key> KEYS = List.of(Key.utf8("a"), Key.utf8("b"), Key.utf8("c"));
  private static final WriteBounds BOUNDS =
      new WriteBounds(32 << 20, 32 << 20, WriteBounds.Room.FREE);

  private final VersionTable table = SharedTable.of(new PublishedKeys());
  private final PartitionState state =
      new PartitionState(1, () -> 70_000, table, LeaderlessRules.SOUND);
  private final ProposedWrites proposals = new ProposedWrites(1);
  private long lastStamp;

  private DryRun dryRun() {
    return new DryRun(state, lastStamp, NOW, Siblings.HIDDEN, WriteBounds.Room.FREE);
  }

  private void accept(DryRun dryRun) {
    dryRun.propose(proposals);
    Put put = proposals.take();
    proposals.use(put);
    state.merge(put);
    lastStamp = dryRun.stamp();
  }

  private static Bytes name(SplittableRandom random) {
    return Bytes.utf8("n" + random.nextInt(4));
  }

  private static Step step(SplittableRandom random) {
    Key key = KEYS.get(random.nextInt(KEYS.size()));
    CollectionType type = random.nextInt(5) == 0 ? CollectionType.SET : CollectionType.HASH;
    Bytes value = Bytes.utf8(Integer.toString(random.nextInt(10)));
    return switch (random.nextInt(18)) {
      case 16, 17 ->
          new Step.Copy(
              key,
              KEYS.get(random.nextInt(KEYS.size())),
              random.nextBoolean(),
              random.nextBoolean());
      case 0 -> new Step.Make(new Operation.Set(key, value, Expiry.NEVER, Condition.ALWAYS));
      case 1 -> new Step.Make(new Operation.Set(key, value, Expiry.KEEP, Condition.PRESENT));
      case 2, 3 -> new Step.Make(Operation.Delete.of(key));
      case 4 -> new Step.Peek(key);
      case 5 -> new Step.Look(key);
      case 6 ->
          new Step.Retime(
              key,
              random.nextBoolean()
                  ? Optional.empty()
                  : Optional.of(Duration.ofMillis(random.nextInt(3))),
              random.nextBoolean() ? Step.When.ALWAYS : Step.When.SOME);
      case 7, 8 ->
          inspect(
              key,
              type,
              random.nextBoolean()
                  ? new ElementQuery.All(true)
                  : new ElementQuery.Named(List.of(name(random))));
      case 9 -> alter(key, type, new ElementEdit.Remove(List.of(name(random), name(random))));
      case 10 -> alter(key, type, new ElementEdit.Increase(name(random), 1));
      case 11 ->
          alter(key, type, new ElementEdit.IncreaseDecimal(name(random), new BigDecimal("0.5")));
      case 12 ->
          alter(
              key, type, new ElementEdit.Take(new ElementQuery.Sample(random.nextInt(9), 1, true)));
      default ->
          alter(
              key,
              type,
              new ElementEdit.Put(
                  List.of(new Element(name(random), value), new Element(name(random), value)),
                  random.nextBoolean()));
    };
  }

  private static Step alter(Key key, CollectionType type, ElementEdit edit) {
    return new Step.Alter(key, type, edit);
  }

  private static Step inspect(Key key, CollectionType type, ElementQuery query) {
    return new Step.Inspect(new Operation.Elements(key, type, query));
  }

  /** The sequencer's revisions are not those of a shard. */
  private static String text(Outcome outcome) {
    return outcome.toString().replaceAll("[rR]evision[^,\\])]*", "").replaceAll("assurance=.*", "");
  }

  @Test
  void transactionsDoWhatTheyDoInAShard() {
    for (int seed = 0; seed < SEEDS; seed++) {
      new DryRunTest().compare(seed);
    }
  }

  @Test
  void transactionWhoseAnswerExceedsItsAllowanceHasNoEffect() {
    Key key = KEYS.getFirst();
    Element large = new Element(Bytes.utf8("n"), Bytes.wrap(new byte[40_000]));
    Step list = inspect(key, CollectionType.HASH, new ElementQuery.All(true));
    Step put = alter(key, CollectionType.HASH, new ElementEdit.Put(List.of(large), true));
    var transaction =
        new Operation.Steps(
            List.of(new Operation.Check(key, Condition.ALWAYS)), List.of(put, list, list));
    DryRun dryRun = dryRun();

    DryRun.Effect effect = dryRun.run(transaction, 64 << 10);
    dryRun.propose(proposals);

    assertThat(Allowance.excess(effect.outcome()).size()).isBetween(80_000L, 81_000L);
    assertThat(effect.changes()).isFalse();
    assertThat(proposals.take().items()).isEmpty();
    assertThat(dryRun.run(transaction, Allowance.ANY).changes()).isTrue();
  }

  private void compare(int seed) {
    SplittableRandom random = new SplittableRandom(seed);
    DetachedKeys shard = new DetachedKeys();
    for (int round = 0, write = 1; round < 12; round++) {
      DryRun dryRun = dryRun();
      for (int i = 0; i <= random.nextInt(3); i++, write++) {
        List<Step> steps = new ArrayList<>();
        for (int j = 0; j <= random.nextInt(4); j++) {
          steps.add(step(random));
        }
        List<Operation.Check> checks =
            List.of(new Operation.Check(KEYS.getFirst(), Condition.ALWAYS));
        Operation.Steps transaction = new Operation.Steps(checks, steps);
        Outcome outcome = dryRun.run(transaction, Allowance.ANY).outcome();
        Optional<Step.Alter> take = ElementNeeds.take(transaction);
        if (take.isPresent() && taken(outcome).isPresent()) { // any member will do
          List<Bytes> names = taken(outcome).get();
          Step remove = alter(take.get().key(), take.get().type(), new ElementEdit.Remove(names));
          Outcome removed =
              shard.execute(
                  new Operation.Steps(List.of(), List.of(remove)),
                  BOUNDS,
                  Allowance.ANY,
                  write,
                  NOW);
          assertThat(text(removed)).as("seed %d", seed).contains("keys=" + names.size());
        } else {
          assertThat(text(outcome))
              .as("seed %d, write %d: %s", seed, write, steps)
              .isEqualTo(text(shard.execute(transaction, BOUNDS, Allowance.ANY, write, NOW)));
        }
      }
      accept(dryRun);
    }
  }

  private static Optional<List<Bytes>> taken(Outcome outcome) {
    return outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)
            && results.getFirst() instanceof Result.Elements(List<Element> elements, _)
        ? Optional.of(elements.stream().map(Element::name).toList())
        : Optional.empty();
  }

  @Test
  void largeCollectionIsNotCopied() {
    List<Element> elements = new ArrayList<>();
    for (int i = 0; i <= DryRunElements.MAX; i++) {
      elements.add(Element.named(Bytes.utf8("m" + i)));
    }
    Key key = KEYS.getFirst();
    CollectionType set = CollectionType.SET;
    DryRun first = dryRun();
    first.run(steps(alter(key, set, new ElementEdit.Put(elements, false))), Allowance.ANY);
    accept(first);
    DryRun dryRun = dryRun();
    ElementQuery.Sample sample = new ElementQuery.Sample(1, 2, true);
    Step take = alter(key, set, new ElementEdit.Take(sample));
    List<Bytes> taken = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      taken.addAll(taken(dryRun.run(steps(take), Allowance.ANY).outcome()).orElseThrow());
    }
    assertThat(taken).doesNotHaveDuplicates().hasSize(6);
    assertThat(
            dryRun.run(steps(inspect(key, set, new ElementQuery.Size())), Allowance.ANY).outcome())
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.refusal()).isInstanceOf(Refusal.Invalid.class));
  }

  /** A value and a hash were written at once, and the value shows. The hash must not come back. */
  @Test
  void whoeverChangesAValueDeletesTheHashThatItHides() {
    Key key = KEYS.getFirst();
    List<Operation.Write> changes =
        List.of(
            new Operation.Delete(key, Condition.PRESENT),
            new Operation.Set(key, Bytes.utf8("b"), Expiry.NEVER, Condition.PRESENT),
            steps(new Step.Copy(key, KEYS.getLast(), true, true)),
            new Operation.Steps(
                List.of(),
                List.of(
                    new Step.Make(Operation.Delete.of(key)),
                    put(key, "g"),
                    alter(key, CollectionType.HASH, remove("g")))));
    for (Operation.Write change : changes) {
      new DryRunTest().changeWhatHidesAHash(key, change);
    }
  }

  private void changeWhatHidesAHash(Key key, Operation.Write change) {
    DryRun first = dryRun();
    first.run(steps(put(key, "f")), Allowance.ANY);
    accept(first);
    PartitionState other =
        new PartitionState(
            2, () -> 70_000, SharedTable.of(new PublishedKeys()), LeaderlessRules.SOUND);
    Key row = TableKeys.of(key);
    Dot dot =
        TestValues.set(other, row, Version.stampAt(NOW + 1), Version.NO_DEADLINE, Bytes.utf8("a"));
    other.statesOf(Map.of(row, DotSet.of(dot))).forEach(state::merge);

    DryRun next = dryRun();
    assertThat(next.run(change, Allowance.ANY).changes()).isTrue();
    accept(next);
    assertThat(ElementCells.any(table.contents(), key)).as("after %s", change).isEmpty();
  }

  private static Step put(Key key, String field) {
    Element element = new Element(Bytes.utf8(field), Bytes.utf8("v"));
    return alter(key, CollectionType.HASH, new ElementEdit.Put(List.of(element), true));
  }

  private static ElementEdit remove(String field) {
    return new ElementEdit.Remove(List.of(Bytes.utf8(field)));
  }

  private static Operation.Steps steps(Step step) {
    return new Operation.Steps(List.of(), List.of(step));
  }
}
