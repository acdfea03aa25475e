package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionRevision;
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
import dev.memdi.api.Step;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.sim.engine.LinkProfile;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.testing.PlantedBug;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Conditional changes of hashes and sets, at all nodes at once, while nodes fail. */
class SequencedCollectionsTest {
  private static final Key SET = Key.utf8("set");
  private static final Key HASH = Key.utf8("hash");
  private static final int MEMBERS = 150;
  private static final int FIELDS = 40;
  private static final LinkProfile SLOW =
      LinkProfile.PERFECT.withDelay(Duration.ofSeconds(1), Duration.ofSeconds(1));

  static LongStream seeds() {
    return SequencerSimulationTest.seeds();
  }

  /** The results of one step. */
  private static void submit(
      SequencedCluster cluster, Step step, Ack ack, Consumer<Result> whenDone) {
    cluster.submit(
        new Operation.Steps(List.of(), List.of(step)),
        ack,
        outcome -> {
          if (outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)) {
            whenDone.accept(results.getFirst());
          }
        });
  }

  private static Element element(String name, String value) {
    return new Element(Bytes.utf8(name), Bytes.utf8(value));
  }

  /** Repeats an action, even while no node answers. */
  private static void repeat(SequencedCluster cluster, int times, Consumer<Integer> request) {
    for (int i = 0; i < times; i++) {
      int number = i;
      cluster.world().schedule(Duration.ofMillis(500 + 100L * i), () -> request.accept(number));
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noMemberIsHandedOutTwice(long seed) {
    assertThat(takeMembers(seed, LeaderlessRules.SOUND))
        .doesNotHaveDuplicates()
        .hasSizeGreaterThan(MEMBERS / 2);
  }

  private static final LeaderlessRules DOES_NOT_WAIT =
      new LeaderlessRules() {
        @Override
        public DotSet awaited(DotSet ofQuorum) {
          return DotSet.NONE;
        }
      };

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  @Tag("long")
  void whoWatchesASetNoticesThatAMemberIsGone(long seed) {
    assertThat(enterRooms(seed, LeaderlessRules.SOUND)).doesNotContain("late").contains("in time");
  }

  @Test
  @Tag("long")
  void whoDoesNotWaitForAQuorumMissesThatAMemberIsGone() {
    assertThat(
            LongStream.range(0, 50)
                .anyMatch(seed -> enterRooms(seed, DOES_NOT_WAIT).contains("late")))
        .isTrue();
  }

  /** Clients enter a room only if they have found it open, while others close it. */
  private static List<String> enterRooms(long seed, LeaderlessRules rules) {
    List<String> entered = new ArrayList<>();
    Set<Key> closed = new TreeSet<>();
    try (SequencedCluster cluster = new SequencedCluster(seed, rules)) {
      cluster.run(() ->
          repeat(
              cluster,
              250,
              number -> {
                Key room = Key.utf8("room" + number / 10);
                switch (number % 10) {
                  case 0 -> submit(cluster, put(room, "open"), Ack.QUORUM, _ -> {});
                  case 6 -> close(cluster, room, closed);
                  default ->
                      watch(
                          cluster,
                          room,
                          check ->
                              cluster
                                  .world()
                                  .schedule(
                                      Duration.ofMillis(number % 7 * 50L),
                                      () -> {
                                        String when = closed.contains(room) ? "late" : "in time";
                                        cluster.submit(
                                            new Operation.Steps(
                                                List.of(check), List.of(put(room, "" + number))),
                                            Ack.ONE,
                                            outcome -> {
                                              if (outcome instanceof Outcome.Done) {
                                                entered.add(when);
                                              }
                                            });
                                      }));
                }
              }));
    }
    return entered;
  }

  /** Removes the last member of a room, unless there are others by now. */
  private static void close(SequencedCluster cluster, Key room, Set<Key> closed) {
    ElementEdit close = new ElementEdit.Remove(List.of(Bytes.utf8("open")));
    submit(
        cluster,
        new Step.Alter(room, CollectionType.SET, close),
        Ack.QUORUM,
        removed -> {
          if (((Result.Counted) removed).keys() == 1) {
            closed.add(room);
          }
        });
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void setIsGoneWithItsLastMember(long seed) {
    assertThat(findRooms(seed, LeaderlessRules.SOUND))
        .doesNotContain("read late", "checked late")
        .contains("checked in time");
  }

  @Test
  @Tag("long")
  void whoDoesNotWaitForAQuorumFindsADeletedSet() {
    assertThat(
            LongStream.range(0, 50)
                .anyMatch(seed -> findRooms(seed, DOES_NOT_WAIT).contains("read late")))
        .isTrue();
  }

  private static List<String> findRooms(long seed, LeaderlessRules rules) {
    Set<Key> closed = new TreeSet<>();
    List<String> found = new ArrayList<>();
    try (SequencedCluster cluster = new SequencedCluster(seed, rules)) {
      cluster.run(() ->
          repeat(
              cluster,
              250,
              number -> {
                Key room = Key.utf8("room" + number / 10);
                String when = closed.contains(room) ? "late" : "in time";
                switch (number % 10) {
                  case 0 -> submit(cluster, put(room, "open"), Ack.QUORUM, _ -> {});
                  case 3 -> close(cluster, room, closed);
                  case 4, 6, 8 ->
                      cluster.read(
                          new Operation.Contains(room),
                          outcome -> {
                            if (outcome instanceof Outcome.Done(Result.Found _, _)) {
                              found.add("read " + when);
                            }
                          });
                  default ->
                      cluster.submit(
                          new Operation.Steps(
                              List.of(new Operation.Check(room, Condition.PRESENT)),
                              List.of(put(SET, "" + number))),
                          Ack.ONE,
                          outcome -> {
                            if (outcome instanceof Outcome.Done) {
                              found.add("checked " + when);
                            }
                          });
                }
              }));
    }
    return found;
  }

  private static Step put(Key set, String member) {
    ElementEdit put = new ElementEdit.Put(List.of(element(member, "")), false);
    return new Step.Alter(set, CollectionType.SET, put);
  }

  /** Reads a room and, if it is open, passes on the check that it has not changed. */
  private static void watch(
      SequencedCluster cluster, Key room, Consumer<Operation.Check> whenOpen) {
    Operation.Elements members =
        new Operation.Elements(room, CollectionType.SET, new ElementQuery.All(true));
    cluster.submit(
        new Operation.ReadEach(List.of(new Operation.Contains(room), members)),
        Ack.ONE,
        outcome -> {
          if (outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)
              && results.getFirst() instanceof Result.Found found
              && results.getLast() instanceof Result.Elements(List<Element> elements, _)
              && elements.contains(element("open", ""))) {
            Condition same =
                new Condition.AtRevision(CollectionRevision.of(found.revision(), elements));
            whenOpen.accept(new Operation.Check(room, same));
          }
        });
  }

  @Test
  @Tag("long")
  void whoDoesNotWaitForAQuorumHandsOutAMemberTwice() {
    new PlantedBug("hands out members without a quorum", "TakenOnce", 45)
        .assertCaught(
            500,
            seed ->
                assertThat(takeMembers(seed, DOES_NOT_WAIT))
                    .as("TakenOnce")
                    .doesNotHaveDuplicates());
  }

  @Test
  void nodeThatReachesNoMajorityRefuses() {
    List<Outcome> outcomes = new ArrayList<>();
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      cluster.world().run(Duration.ofSeconds(3));
      SimNode alone = cluster.world().nodes().getFirst();
      cluster.world().network().split(Set.of(alone));
      cluster.sequencer().cutOff(alone.name());
      cluster.world().run(Duration.ofSeconds(10));
      ElementEdit take = new ElementEdit.Take(new ElementQuery.Sample(1, 1, true));
      Step step = new Step.Alter(SET, CollectionType.SET, take);
      for (int i = 0; i < 20; i++) {
        cluster.submit(new Operation.Steps(List.of(), List.of(step)), Ack.ONE, outcomes::add);
      }
      cluster.world().run(Duration.ofSeconds(10));
    }
    assertThat(outcomes)
        .hasSize(20)
        .hasAtLeastOneElementOfType(Outcome.Done.class)
        .anyMatch(each -> each instanceof Outcome.Refused(Refusal.Unavailable _));
  }

  private static List<String> takeMembers(long seed, LeaderlessRules rules) {
    List<String> taken = new ArrayList<>();
    try (SequencedCluster cluster = new SequencedCluster(seed, rules)) {
      cluster.run(() -> {
        List<Element> members =
            IntStream.range(0, MEMBERS).mapToObj(i -> element("m" + i, "")).toList();
        Step add = new Step.Alter(SET, CollectionType.SET, new ElementEdit.Put(members, false));
        submit(cluster, add, Ack.ALL, _ -> {});
        repeat(
            cluster,
            250,
            number -> {
              ElementQuery.Sample sample = new ElementQuery.Sample(number % 7, 1, true);
              Step take = new Step.Alter(SET, CollectionType.SET, new ElementEdit.Take(sample));
              submit(
                  cluster,
                  take,
                  number % 2 == 0 ? Ack.ONE : Ack.QUORUM,
                  result ->
                      ((Result.Elements) result)
                          .elements()
                          .forEach(member -> taken.add(member.name().utf8())));
            });
      });
    }
    return taken;
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void oneClientWinsEachField(long seed) {
    Map<String, String> winners = new TreeMap<>();
    Set<String> found = new TreeSet<>();
    try (SequencedCluster cluster = new SequencedCluster(seed, LeaderlessRules.SOUND)) {
      cluster.run(() ->
          repeat(
              cluster,
              250,
              number -> {
                String field = "f" + number % FIELDS;
                ElementEdit set =
                    new ElementEdit.Put(List.of(element(field, "by " + number)), false);
                submit(
                    cluster,
                    new Step.Alter(HASH, CollectionType.HASH, set),
                    Ack.ONE,
                    result -> {
                      if (((Result.Counted) result).keys() == 1) {
                        assertThat(winners.put(field, "by " + number)).as(field).isNull();
                      }
                    });
              }));
      Operation all = new Operation.Elements(HASH, CollectionType.HASH, new ElementQuery.All(true));
      repeat( // some nodes may be down
          cluster,
          20,
          _ ->
              cluster.submit(
                  all,
                  Ack.ONE,
                  outcome -> {
                    if (outcome instanceof Outcome.Done(Result.Elements(var elements, _), _)) {
                      elements.forEach(
                          each -> found.add(each.name().utf8() + "=" + each.value().utf8()));
                    }
                  }));
      cluster.world().run(Duration.ofSeconds(5));
      assertThat(winners).hasSizeGreaterThan(FIELDS / 2);
      winners.forEach((field, value) -> assertThat(found).contains(field + "=" + value));
    }
  }

  /** Each transaction moves something from one field to another, and reads them all. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void transactionsSeeWholeTransactions(long seed) {
    List<Long> totals = new ArrayList<>();
    try (SequencedCluster cluster = new SequencedCluster(seed, LeaderlessRules.SOUND)) {
      cluster.run(() ->
          repeat(
              cluster,
              200,
              number -> {
                List<Step> steps = List.of(add(number % 3, -5), add(number % 4, 5), inspect());
                cluster.submit(
                    new Operation.Steps(
                        List.of(new Operation.Check(HASH, Condition.ALWAYS)), steps),
                    Ack.ONE,
                    outcome -> {
                      if (outcome instanceof Outcome.Done(Result.Many(List<Result> results), _)) {
                        totals.add(
                            ((Result.Elements) results.getLast())
                                .elements().stream()
                                    .mapToLong(each -> Long.parseLong(each.value().utf8()))
                                    .sum());
                      }
                    });
              }));
    }
    assertThat(totals).hasSizeGreaterThan(50).containsOnly(0L);
  }

  private static Step add(int field, long delta) {
    ElementEdit add = new ElementEdit.Increase(Bytes.utf8("f" + field), delta);
    return new Step.Alter(HASH, CollectionType.HASH, add);
  }

  private static Step inspect() {
    return new Step.Inspect(
        new Operation.Elements(HASH, CollectionType.HASH, new ElementQuery.All(true)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void decimalsAddUp(long seed) {
    List<BigDecimal> sums = new ArrayList<>();
    try (SequencedCluster cluster = new SequencedCluster(seed, LeaderlessRules.SOUND)) {
      cluster.run(() ->
          repeat(
              cluster,
              200,
              _ -> {
                ElementEdit add =
                    new ElementEdit.IncreaseDecimal(Bytes.utf8("n"), new BigDecimal("0.5"));
                submit(
                    cluster,
                    new Step.Alter(HASH, CollectionType.HASH, add),
                    Ack.ONE,
                    result -> sums.add(new BigDecimal(((Result.Updated) result).value().utf8())));
              }));
      assertThat(sums).doesNotHaveDuplicates().hasSizeGreaterThan(50);
    }
  }

  /** A quorum has the field, but the node that decides does not have it yet. */
  @ParameterizedTest
  @MethodSource("changesOfAllFields")
  void changeOfAHashHasAllFieldsThatAQuorumHad(Operation.Write change) {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(3));
      set(cluster, nodes.get(2), "first", Ack.ALL);
      world.network().cut(nodes.get(2), nodes.get(0));
      set(cluster, nodes.get(2), "second", Ack.QUORUM);
      world.network().heal();
      ask(cluster, nodes.get(0), change, Ack.QUORUM);
      world.run(Duration.ofSeconds(5));
      Operation type = new Operation.Contains(HASH);
      for (SimNode node : nodes) {
        assertThat(ask(cluster, node, type, Ack.ONE)).isInstanceOf(Result.Missing.class);
      }
    }
  }

  /** A lock must not replace the hash, and another field must not end its TTL. */
  @ParameterizedTest
  @MethodSource("changesIfAbsent")
  void hashOfWhichNoFieldHasArrivedExists(Operation.Write change) {
    try (SequencedCluster cluster = new SequencedCluster(1, LeaderlessRules.SOUND)) {
      World world = cluster.world();
      List<SimNode> nodes = world.nodes();
      world.run(Duration.ofSeconds(3));
      world.network().profile(nodes.get(2), nodes.get(0), SLOW);
      set(cluster, nodes.get(2), "first", Ack.QUORUM);
      Step expire = new Step.Retime(HASH, Optional.of(Duration.ofHours(1)), Step.When.ALWAYS);
      ask(cluster, nodes.get(2), steps(expire), Ack.QUORUM);
      cluster.submit(nodes.get(0), change, Ack.QUORUM, _ -> {});
      world.run(Duration.ofSeconds(3));
      Result found = ask(cluster, nodes.get(0), new Operation.Contains(HASH), Ack.ONE);
      assertThat(((Result.Found) found).value().utf8()).isEqualTo("hash");
      assertThat(((Result.Found) found).ttl()).isPresent();
    }
  }

  static List<Operation.Write> changesIfAbsent() {
    ElementEdit put = new ElementEdit.Put(List.of(element("other", "v")), false);
    return List.of(
        new Operation.Set(HASH, Bytes.utf8("me"), Expiry.NEVER, Condition.ABSENT),
        steps(new Step.Alter(HASH, CollectionType.HASH, put)));
  }

  private static Operation.Steps steps(Step step) {
    return new Operation.Steps(List.of(), List.of(step));
  }

  static List<Operation.Write> changesOfAllFields() {
    return List.of(
        new Operation.Delete(HASH, Condition.PRESENT), steps(new Step.Copy(HASH, SET, true, true)));
  }

  private static void set(SequencedCluster cluster, SimNode node, String field, Ack ack) {
    ElementEdit put = new ElementEdit.Put(List.of(element(field, "v")), true);
    ask(cluster, node, steps(new Step.Alter(HASH, CollectionType.HASH, put)), ack);
  }

  private static Result ask(SequencedCluster cluster, SimNode node, Operation operation, Ack ack) {
    List<Outcome> outcomes = new ArrayList<>();
    cluster.submit(node, operation, ack, outcomes::add);
    assertThat(cluster.world().runUntil(() -> !outcomes.isEmpty(), Duration.ofSeconds(5))).isTrue();
    return ((Outcome.Done) outcomes.getFirst()).result();
  }
}
