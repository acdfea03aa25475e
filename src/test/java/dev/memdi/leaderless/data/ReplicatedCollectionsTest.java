package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.WriteHistory;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.testing.TestProfile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.ORSet;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Collections that several replicas change concurrently. */
class ReplicatedCollectionsTest {
  private static final int SEEDS = TestProfile.count(5, 200);
  private static final int COUNT = 3;
  private static final Key KEY = Key.utf8("k");
  private static final List<String> MEMBERS = List.of("a", "b", "c", "d");

  private static final LeaderlessRules AT_ONCE =
      new LeaderlessRules() {
        @Override
        public int deletedOneByOne(int max) {
          return 0;
        }
      };

  private long now = 1_000_000;
  private LeaderlessRules rules = LeaderlessRules.SOUND;
  private WriteHistory history = new WriteHistory();
  private List<Node> nodes = nodes();

  private List<Node> nodes() {
    return Stream.of(1, 2, 3).map(Node::new).toList();
  }

  /** A replica, without the actor. */
  private final class Node implements Clock, PartitionListener {
    private final VersionTable table = SharedTable.of(new PublishedKeys());
    private final PartitionState state;
    private final KeyOperations operations;

    private Node(int writer) {
      state = new PartitionState(writer, () -> 70_000, table, rules);
      operations =
          new KeyOperations(
              "carts",
              Siblings.HIDDEN,
              state,
              new RetiredWriters(state.rules()),
              this,
              () -> Room.FREE,
              1_000,
              10_000,
              this,
              state::versionVector);
    }

    @Override
    public long nanos() {
      return 0;
    }

    @Override
    public long epochMillis() {
      return now;
    }

    @Override
    public void wrote(Dot dot, Key key, long stamp, boolean deletes, DotSet seen) {
      history.wrote(dot, key, deletes, seen);
    }

    @Override
    public void deletedElements(Dot dot, Key owner, Set<Key> others, PartitionState after) {
      for (String member : MEMBERS) {
        Key row = TableKeys.element(owner, CollectionType.SET, Bytes.utf8(member));
        if (!others.contains(row)) {
          history.wrote(dot, row, true, after.seen(row));
        }
      }
    }

    private Result execute(Step step) {
      Operation.Steps steps = new Operation.Steps(List.of(), List.of(step));
      return ((Result.Many) operations.execute(steps).result()).results().getFirst();
    }

    private long edit(CollectionType type, ElementEdit edit) {
      return ((Result.Counted) execute(new Step.Alter(KEY, type, edit))).keys();
    }

    private long add(String... members) {
      List<Element> elements =
          Stream.of(members).map(member -> Element.named(Bytes.utf8(member))).toList();
      return edit(CollectionType.SET, new ElementEdit.Put(elements, false));
    }

    private long remove(String member) {
      return edit(CollectionType.SET, new ElementEdit.Remove(List.of(Bytes.utf8(member))));
    }

    private void delete() {
      execute(new Step.Make(Operation.Delete.of(KEY)));
    }

    private List<String> members() {
      List<String> members = elements(CollectionType.SET);
      assertThat(read(new ElementQuery.Size())).isEqualTo(new Result.Counted(members.size()));
      assertThat(operations.execute(new Operation.Contains(KEY)).result() instanceof Result.Found)
          .isEqualTo(!members.isEmpty());
      return members;
    }

    private Result read(ElementQuery query) {
      return execute(new Step.Inspect(new Operation.Elements(KEY, CollectionType.SET, query)));
    }

    private List<String> elements(CollectionType type) {
      Operation.Elements all = new Operation.Elements(KEY, type, new ElementQuery.All(true));
      return ((Result.Elements) execute(new Step.Inspect(all)))
          .elements().stream().map(each -> each.name().utf8() + each.value().utf8()).toList();
    }

    /** Sends all that another replica lacks, in pieces. */
    private void repair(Node other) {
      while (!other.state.versionVector().containsAll(state.versionVector())) {
        other.state.merge(
            state.lackedBy(other.state.versionVector(), other.state.openHash(), 2).orElseThrow());
      }
    }
  }

  private void repairAll() {
    for (Node from : nodes) {
      nodes.forEach(from::repair);
    }
    nodes.forEach(nodes.getFirst()::repair);
  }

  private static SelfUniqueAddress address(int replica) {
    return new SelfUniqueAddress(
        UniqueAddress.apply(Address.apply("pekko", "test", "host", replica), replica + 1L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void membersAreThoseOfAnOrSet(boolean atOnce) {
    rules = atOnce ? AT_ONCE : rules;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      nodes = nodes();
      List<ORSet<String>> judges =
          new ArrayList<>(List.of(ORSet.create(), ORSet.create(), ORSet.create()));
      for (int step = 0; step < 60; step++) {
        int at = random.nextInt(COUNT);
        String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
        ORSet<String> judge = judges.get(at);
        switch (random.nextInt(10)) {
          case 0, 1, 2, 3 -> {
            assertThat(nodes.get(at).add(member)).isEqualTo(judge.contains(member) ? 0 : 1);
            judges.set(at, judge.add(address(at), member));
          }
          case 4, 5, 6 -> {
            assertThat(nodes.get(at).remove(member)).isEqualTo(judge.contains(member) ? 1 : 0);
            judges.set(at, judge.remove(address(at), member));
          }
          case 7 -> {
            nodes.get(at).delete();
            judges.set(at, judge.clear(address(at)));
          }
          default -> {
            int to = (at + 1 + random.nextInt(COUNT - 1)) % COUNT;
            nodes.get(at).repair(nodes.get(to));
            judges.set(to, judges.get(to).merge(judge));
          }
        }
        for (int i = 0; i < COUNT; i++) {
          assertThat(nodes.get(i).members())
              .as("seed %d, step %d", seed, step)
              .containsExactlyInAnyOrderElementsOf(judges.get(i).getElements());
        }
      }
    }
  }

  /** Messages are lost, doubled and late, and each has just a part of a change. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void membersAreThoseThatNobodyHasRemovedWhateverTheNetworkDoes(boolean atOnce) {
    rules = atOnce ? AT_ONCE : rules;
    for (int seed = 0; seed < SEEDS; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      history = new WriteHistory();
      nodes = nodes();
      List<Runnable> network = new ArrayList<>();
      for (int step = 0; step < 100; step++) {
        Node at = nodes.get(random.nextInt(COUNT));
        String member = MEMBERS.get(random.nextInt(MEMBERS.size()));
        switch (random.nextInt(12)) {
          case 0, 1 -> at.add(member, MEMBERS.get(random.nextInt(MEMBERS.size())));
          case 2, 3 -> at.remove(member);
          case 4 -> at.delete();
          default -> {
            if (!network.isEmpty()) {
              int next = random.nextInt(network.size());
              Runnable message = random.nextInt(8) == 0 ? network.get(next) : network.remove(next);
              if (random.nextInt(8) > 0) {
                message.run();
              }
            }
          }
        }
        for (Put put : at.state.statesOf(at.operations.takeWritten())) {
          boolean isWhole = put.items().stream().anyMatch(each -> TableKeys.isDeletion(each.key()));
          List<List<Put.Item>> parts =
              isWhole ? List.of(put.items()) : put.items().stream().map(List::of).toList();
          for (List<Put.Item> part : parts) {
            nodes.stream()
                .filter(to -> to != at)
                .forEach(
                    to -> network.add(() -> to.state.merge(new Put(put.versionVector(), part))));
          }
        }
        checkMembers(seed, step);
      }
      repairAll();
      checkMembers(seed, 100);
      assertThat(nodes.get(1).members()).isEqualTo(nodes.get(0).members());
      assertThat(nodes.get(2).members()).isEqualTo(nodes.get(0).members());
    }
  }

  private void checkMembers(int seed, int step) {
    for (Node node : nodes) {
      List<String> expected =
          MEMBERS.stream()
              .filter(member -> {
                Key row = TableKeys.element(KEY, CollectionType.SET, Bytes.utf8(member));
                return !history.visible(row, node.state.seen(row)).isEmpty();
              })
              .toList();
      assertThat(node.members()).as("seed %d, step %d", seed, step).isEqualTo(expected);
    }
  }

  private static Step expire(Duration ttl) {
    return new Step.Retime(KEY, Optional.of(ttl), Step.When.ALWAYS);
  }

  @Test
  void collectionExpiresWithMembersWhoseNodeDidNotKnowOfTheTtl() {
    Node one = nodes.get(0);
    Node other = nodes.get(1);
    one.add("a", "b");
    one.repair(other);
    one.execute(expire(Duration.ofSeconds(5)));
    other.add("c");
    other.repair(one);
    now += 4_999;
    assertThat(one.members()).containsExactly("a", "b", "c");
    now += 1;
    assertThat(one.members()).isEmpty();
    assertThat(other.members()).as("has not heard of the TTL").hasSize(3);
    one.operations.expiry().expire(10);
    assertThat(one.table.contents().count(Bytes.EMPTY)).isZero();
    repairAll();
    assertThat(other.members()).isEmpty();
    assertThat(other.add("d")).isEqualTo(1);
    now += 100_000;
    repairAll();
    assertThat(one.members()).as("the new one has no TTL").containsExactly("d");
  }

  /** Else each of them would write as many deletions as there are elements. */
  @Test
  void oneNodeDeletesAnExpiredCollectionUnlessItIsGone() {
    Node one = nodes.get(0);
    Node other = nodes.get(1);
    one.add("a", "b");
    one.execute(expire(Duration.ofSeconds(5)));
    one.repair(other);
    DotSet before = other.state.versionVector();
    now += 5_000;
    other.operations.expiry().expire(10);
    assertThat(other.members()).isEmpty();
    assertThat(other.state.versionVector()).isEqualTo(before);
    now += 10_000;
    other.operations.expiry().expire(10);
    assertThat(other.state.versionVector()).isNotEqualTo(before);
    assertThat(other.table.contents().count(Bytes.EMPTY)).isZero();
  }

  @Test
  void incrementsOfAFieldAddUpAndTheLastValueShows() {
    Node one = nodes.get(0);
    Node other = nodes.get(1);
    Bytes field = Bytes.utf8("n");
    for (Node node : nodes) {
      node.execute(new Step.Alter(KEY, CollectionType.HASH, new ElementEdit.Increase(field, 5)));
    }
    repairAll();
    assertThat(other.elements(CollectionType.HASH)).containsExactly("n15");
    ElementEdit remove = new ElementEdit.Remove(List.of(field));
    one.edit(CollectionType.HASH, remove);
    assertThat(one.elements(CollectionType.HASH)).isEmpty();
    other.execute(new Step.Alter(KEY, CollectionType.HASH, new ElementEdit.Increase(field, 1)));
    repairAll();
    assertThat(one.elements(CollectionType.HASH)).as("was not seen").containsExactly("n1");

    for (Node node : nodes) {
      now++;
      Element value = new Element(field, Bytes.utf8("of " + node.state.writer()));
      node.edit(CollectionType.HASH, new ElementEdit.Put(List.of(value), true));
    }
    repairAll();
    assertThat(one.elements(CollectionType.HASH)).containsExactly("nof 3");
  }

  @Test
  void laterTypeShowsUntilTheKeyIsDeleted() {
    Node one = nodes.get(0);
    Node other = nodes.get(1);
    one.add("a");
    now++;
    other.execute(new Step.Make(Operation.Set.of(KEY, Bytes.utf8("text"))));
    repairAll();
    for (Node node : nodes) {
      assertThat(node.operations.execute(new Operation.Get(KEY)).result())
          .isInstanceOf(Result.Found.class);
      assertThat(node.read(new ElementQuery.Size())).isInstanceOf(Result.Failed.class);
    }
    other.delete();
    repairAll();
    assertThat(one.members()).isEmpty();
    assertThat(one.add("b")).isEqualTo(1);
    assertThat(one.members()).containsExactly("b");
  }

  @Test
  void removalOfTheLastMemberLeavesNothingThatWasHidden() {
    Node one = nodes.get(0);
    Node other = nodes.get(1);
    Element field = new Element(Bytes.utf8("f"), Bytes.utf8("v"));
    one.edit(CollectionType.HASH, new ElementEdit.Put(List.of(field), true));
    now++;
    other.add("a");
    repairAll();
    assertThat(one.members()).containsExactly("a");
    assertThat(one.remove("a")).isEqualTo(1);
    repairAll();
    for (Node node : nodes) {
      assertThat(node.operations.execute(new Operation.Contains(KEY)).result())
          .isInstanceOf(Result.Missing.class);
    }
  }
}
