package dev.memdi.leaderless.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Condition;
import dev.memdi.api.Context;
import dev.memdi.api.Durability;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.core.FullSync;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.RetiredWriters;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.replication.StoredWrites;
import dev.memdi.leaderless.core.version.DotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees to users that involve several replicas. */
class PromisesTest {

  private static final Key KEY = Key.utf8("k");
  private static final Siblings BESIDE = new Siblings(true, Siblings.Blind.BESIDE);

  private static long now = 1_000_000;

  /** A replica, without the actor. */
  private static final class Node {
    private final VersionTable table = SharedTable.of(new PublishedKeys());
    private final PartitionState state;
    private final KeyOperations operations;

    private Node(long writer, Siblings siblings) {
      state = new PartitionState(writer, () -> 700_000, table, LeaderlessRules.SOUND);
      Clock clock =
          new Clock() {
            @Override
            public long nanos() {
              return 0;
            }

            @Override
            public long epochMillis() {
              return now;
            }
          };
      operations =
          new KeyOperations(
              "carts",
              siblings,
              state,
              new RetiredWriters(state.rules()),
              clock,
              () -> Room.FREE,
              1_000,
              10_000,
              new PartitionListener() {},
              state::versionVector);
    }

    private Result execute(Operation operation) {
      assertThat(operations.refuse(operation)).isEmpty();
      return operations.execute(operation).result();
    }

    private Result step(Step step) {
      Result.Many many = (Result.Many) execute(new Operation.Steps(List.of(), List.of(step)));
      return many.results().getFirst();
    }

    private void set(Key key, String value) {
      execute(Operation.Set.of(key, Bytes.utf8(value)));
    }

    private Context context(Key key) {
      return ((Result.Versions) execute(new Operation.GetVersions(key))).context();
    }

    private List<String> values(Key key) {
      return ((Result.Versions) execute(new Operation.GetVersions(key)))
          .versions().stream().map(found -> found.value().utf8()).toList();
    }

    private List<Put> written() {
      return state.statesOf(operations.takeWritten());
    }

    private void merge(List<Put> puts) {
      puts.forEach(state::merge);
    }
  }

  private static void exchange(Node a, Node b) {
    List<Put> ofA = a.written();
    List<Put> ofB = b.written();
    a.merge(ofB);
    b.merge(ofA);
  }

  @Test
  void expireDoesNotUndoASetAtAnotherNode() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    a.set(KEY, "old");
    exchange(a, b);
    a.set(KEY, "new");
    now += 1;
    b.step(new Step.Retime(KEY, Optional.of(Duration.ofSeconds(60)), Step.When.ALWAYS));
    exchange(a, b);
    assertThat(a.values(KEY)).isEqualTo(b.values(KEY)).containsExactly("new");
  }

  @Test
  void expireLosesNoIncrements() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    for (Node node : List.of(a, b)) {
      node.execute(new Operation.Increment(KEY, 1));
      node.step(new Step.Retime(KEY, Optional.of(Duration.ofSeconds(60)), Step.When.ALWAYS));
    }
    exchange(a, b);
    assertThat(a.values(KEY)).isEqualTo(b.values(KEY)).containsExactly("2");
  }

  @Test
  void contextOfAnotherKeyDoesNotSwallowLaterWrites() {
    Node busy = new Node(1, Siblings.HIDDEN); // the same node's replica of another partition
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    Key other = Key.utf8("other");
    for (int i = 0; i < 100; i++) {
      busy.set(other, "x");
    }
    Condition wrong = new Condition.Seen(busy.context(other));
    Operation set = new Operation.Set(KEY, Bytes.utf8("1"), Expiry.NEVER, wrong);
    if (b.operations.refuse(set).isPresent()) {
      return;
    }
    b.execute(set);
    exchange(a, b);
    a.set(KEY, "2");
    exchange(a, b); // both have acknowledged it
    assertThat(b.state.versionVector()).isEqualTo(a.state.versionVector());
    assertThat(b.values(KEY)).containsExactly("2");
  }

  @Test
  void writesWithAnOldContextDoNotPileUp() {
    for (Siblings siblings : List.of(Siblings.HIDDEN, BESIDE)) {
      Node a = new Node(1, siblings);
      Condition old = new Condition.Seen(a.context(KEY));
      for (int i = 0; i < 1_000; i++) {
        Operation set = new Operation.Set(KEY, Bytes.utf8("x"), Expiry.NEVER, old);
        if (a.operations.refuse(set).isEmpty()) {
          a.execute(set);
        }
      }
      assertThat(a.table.get(KEY).size()).isLessThanOrEqualTo(Siblings.MOST);
    }
  }

  @Test
  void msetIsRefusedWhereWritesNeedAContext() {
    Node a = new Node(1, new Siblings(true, Siblings.Blind.REFUSE));
    Condition none = new Condition.Seen(a.context(KEY));
    a.execute(new Operation.Set(KEY, Bytes.utf8("1"), Expiry.NEVER, none));
    a.execute(new Operation.Set(KEY, Bytes.utf8("2"), Expiry.NEVER, none));
    Operation.Batch mset =
        new Operation.Batch(
            List.of(),
            List.of(
                Operation.Set.of(KEY, Bytes.utf8("blind")),
                Operation.Set.of(Key.utf8("l"), Bytes.utf8("blind"))));
    Result result = a.step(new Step.Together(mset));
    assertThat(a.values(KEY)).containsExactly("2", "1");
    assertThat(result).isInstanceOf(Result.Failed.class);
  }

  @Test
  void oneRequestCanNotExceedTheLimitOfSiblings() {
    Node a = new Node(1, BESIDE);
    List<Operation.Set> same = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      same.add(Operation.Set.of(KEY, Bytes.utf8("x" + i)));
    }
    Operation many = new Operation.SetMany(same);
    if (a.operations.refuse(many).isEmpty()) {
      a.execute(many);
    }
    assertThat(a.table.get(KEY).size()).isLessThanOrEqualTo(Siblings.MOST);
  }

  /** A quorum read has seen a write of another key that was lost with its node. */
  @Test
  void replicasConvergeAlsoIfLargeKeysHaveOpenContext() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    Node c = new Node(3, Siblings.HIDDEN);
    List<Key> keys = List.of(Key.utf8("1"), Key.utf8("2"), Key.utf8("3"));
    keys.forEach(key -> a.set(key, "x".repeat(100_000)));
    List<Put> puts = a.written();
    b.merge(puts);
    c.merge(puts);
    c.set(Key.utf8("lost"), "x");
    a.state.merge(c.state.statesOf(keys)); // c answers a quorum read, and dies
    for (int i = 0; i < 100 && a.state.openHash() != b.state.openHash(); i++) {
      FullSync all = a.state.fullSync();
      a.state
          .lackedBy(b.state.versionVector(), b.state.openHash(), 500)
          .ifPresentOrElse(
              b.state::merge,
              () -> {
                while (!all.isOver()) {
                  b.state.merge(all.next(500));
                }
              });
    }
    assertThat(b.state.openHash()).isEqualTo(a.state.openHash());
  }

  /** n4 was removed, after n3 and n4 had died. Two of three nodes are left: that is a quorum. */
  @Test
  void deadNodeDoesNotCountThoseThatWereRemoved() {
    Node a = new Node(1, Siblings.HIDDEN);
    OtherReplicas others =
        new OtherReplicas(a.state, false, 0, new StoredWrites(Durability.MEMORY));
    others.changed(List.of("n2", "n3", "n4"), Set.of("n2", "n3", "n4"), 4, true);
    for (int i = 2; i <= 4; i++) {
      others.onStatus("n" + i, TestValues.status(i, DotSet.NONE, 0, true, 4));
    }
    others.changed(List.of("n2", "n3"), Set.of("n2"), 3, true);
    others.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 3));
    assertThat(others.quorum()).isEqualTo(2);
  }

  /** Else it would count in quorums without the writes that others have taken since. */
  @Test
  void restartedNodeIsNotCompleteByAStatusFromBeforeItsStart() {
    Node b = new Node(2, Siblings.HIDDEN);
    OtherReplicas ofB = new OtherReplicas(b.state, true, 0, new StoredWrites(Durability.MEMORY));
    ofB.changed(List.of("a"), Set.of("a"), 2, true);
    ofB.onStatus("a", TestValues.status(9, DotSet.NONE, 0, true, 2)); // its previous incarnation
    ReplicaStatus late = ofB.ownStatus();
    b.execute(Operation.Set.of(KEY, Bytes.utf8("v")));

    Node a = new Node(1, Siblings.HIDDEN);
    OtherReplicas ofA = new OtherReplicas(a.state, false, 0, new StoredWrites(Durability.MEMORY));
    ofA.changed(List.of("b"), Set.of("b"), 2, true);
    ofA.onStatus("b", late);
    assertThat(ofA.isComplete()).isFalse();

    ofB.onStatus("a", ofA.ownStatus());
    b.written().forEach(a.state::merge);
    ofA.onStatus("b", ofB.ownStatus());
    assertThat(ofA.isComplete()).isTrue();
  }

  @Test
  void sumDoesNotDependOnTheOrderOfCounterEntries() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    Node c = new Node(3, Siblings.HIDDEN);
    a.execute(new Operation.Increment(KEY, Long.MAX_VALUE));
    b.execute(new Operation.Increment(KEY, 5));
    c.execute(new Operation.Increment(KEY, -10));
    List<Put> ofA = a.written();
    List<Put> ofB = b.written();
    List<Put> ofC = c.written();
    a.merge(ofB);
    a.merge(ofC);
    b.merge(ofC);
    b.merge(ofA);
    assertThat(a.state.versionVector()).isEqualTo(b.state.versionVector());
    assertThat(a.values(KEY)).isEqualTo(b.values(KEY));
  }

  private static final int MAX_FRAME = 36 << 20; // memdi-pekko.conf

  /**
   * A larger message is dropped. No replica would ever get the key, or the others in the message.
   */
  @Test
  @Tag("long")
  void messagesFitIntoAFrame() {
    Node a = new Node(1, BESIDE);
    Node b = new Node(2, BESIDE);
    Bytes value = Bytes.wrap(new byte[1 << 20]);
    for (int i = 0; i < Siblings.MOST; i++) {
      a.execute(Operation.Set.of(KEY, value));
    }
    a.set(Key.utf8("later"), "x");
    a.written(); // lost
    for (int i = 0; i < 10; i++) { // as the partition does each 500 ms
      Put put = a.state.lackedBy(b.state.versionVector(), b.state.openHash(), 500).orElseThrow();
      if (put.bytes() < MAX_FRAME) {
        b.state.merge(put);
      }
    }
    assertThat(b.values(Key.utf8("later"))).containsExactly("x");
  }

  @Test
  void answersToQuorumReadsFitIntoAFrame() {
    Node a = new Node(1, Siblings.HIDDEN);
    List<Key> keys = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      keys.add(Key.utf8("key" + i));
      a.execute(Operation.Set.of(keys.getLast(), Bytes.wrap(new byte[1 << 20])));
    }
    assertThat(a.state.statesOf(keys).bytes()).isLessThan(MAX_FRAME);
  }

  /** A third node is down, so the removed part of the counter is kept for a long time. */
  @Test
  void deadlineOfAnEarlierCounterEndsNoLaterIncrement() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    Expiry soon = new Expiry.After(Duration.ofSeconds(5));
    a.execute(new Operation.Set(KEY, Bytes.utf8("10"), soon, Condition.ALWAYS));
    a.execute(new Operation.Increment(KEY, 1));
    a.set(KEY, "20"); // without a TTL
    exchange(a, b);
    now += 1_000;
    b.execute(new Operation.Increment(KEY, 1));
    exchange(a, b);
    assertThat(a.values(KEY)).isEqualTo(b.values(KEY)).containsExactly("21");
    now += 5_000;
    assertThat(a.values(KEY)).isEqualTo(b.values(KEY)).containsExactly("21");
  }

  /** A node whose clock was a day ahead has written one key, and others have overwritten it. */
  @Test
  void fastClockDoesNotPullOthersAlong() {
    Node fast = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    Node c = new Node(3, Siblings.HIDDEN);
    now += 86_400_000;
    fast.set(Key.utf8("other"), "x");
    now -= 86_400_000;
    b.merge(fast.written());
    b.set(Key.utf8("other"), "y");
    b.set(KEY, "earlier");
    now += 60_000;
    c.set(KEY, "later");
    exchange(b, c);
    assertThat(b.values(KEY)).isEqualTo(c.values(KEY)).containsExactly("later");
  }

  /** While another node is away, a lost message must not make two nodes do a full sync. */
  @Test
  void theOldestWritesAreForgottenFirst() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    for (int i = 0; i < 10_000; i++) {
      a.set(KEY, "x");
    }
    b.merge(a.written());
    b.set(KEY, "lost message");
    assertThat(b.state.lackedBy(a.state.versionVector(), a.state.openHash(), 500)).isPresent();
  }

  /** n1 and n2 are cut off from n3, to which two new nodes come. */
  @Test
  void newcomersAreNoQuorumOfTheirOwn() {
    Node n1 = new Node(1, Siblings.HIDDEN);
    Node n3 = new Node(3, Siblings.HIDDEN);
    OtherReplicas of1 = new OtherReplicas(n1.state, false, 0, new StoredWrites(Durability.MEMORY));
    OtherReplicas of3 = new OtherReplicas(n3.state, false, 0, new StoredWrites(Durability.MEMORY));
    of1.changed(List.of("n2", "n3"), Set.of("n2"), 3, true);
    of1.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 3));
    of1.onStatus("n3", TestValues.status(3, DotSet.NONE, 0, true, 3));
    of3.changed(List.of("n1", "n2"), Set.of("n1", "n2"), 3, true);
    of3.onStatus("n1", TestValues.status(1, DotSet.NONE, 0, true, 3));
    of3.onStatus("n2", TestValues.status(2, DotSet.NONE, 0, true, 3));
    of3.changed(List.of("n1", "n2", "n4", "n5"), Set.of("n4", "n5"), 5, true);
    n3.set(KEY, "x");
    of3.onStatus("n4", TestValues.status(4, n3.state.versionVector(), 0, false, 5));
    of3.onStatus("n5", TestValues.status(5, n3.state.versionVector(), 0, false, 5));
    boolean acknowledged = of3.holders(n3.state.versionVector(), false) >= of3.quorum();
    boolean readMissesIt = of1.complete().size() + 1 >= of1.quorum(); // n1 and n2 answer it
    assertThat(acknowledged && readMissesIt).isFalse();
  }

  /** A node that has just started gets messages before it hears of the cluster's members. */
  @Test
  void whoKnowsNoOtherNodeForgetsNothingForThem() {
    Node a = new Node(1, Siblings.HIDDEN);
    Node b = new Node(2, Siblings.HIDDEN);
    Node c = new Node(3, Siblings.HIDDEN);
    c.execute(new Operation.Increment(KEY, 10));
    b.merge(c.written());
    b.execute(Operation.Delete.of(KEY));
    OtherReplicas ofA = new OtherReplicas(a.state, false, 0, new StoredWrites(Durability.MEMORY));
    ofA.changed(List.of(), Set.of(), 3, true);
    a.state.merge(b.state.fullSync().next(500));
    ofA.onStatus("b", TestValues.status(2, b.state.versionVector(), 0, true, 3));
    c.execute(new Operation.Increment(KEY, 1)); // does not know of the deletion
    List<Put> more = c.written();
    a.merge(more);
    b.merge(more);
    c.state.merge(a.state.fullSync().next(500));
    assertThat(a.state.versionVector())
        .isEqualTo(b.state.versionVector())
        .isEqualTo(c.state.versionVector());
    assertThat(List.of(a.values(KEY), b.values(KEY), c.values(KEY))).containsOnly(List.of("1"));
  }

  @Test
  void deletionWithAContextTakesAwayAllThatItsClientHasSeen() {
    for (Siblings siblings : List.of(Siblings.HIDDEN, BESIDE)) {
      Node a = new Node(1, siblings);
      Node b = new Node(2, siblings);
      a.execute(new Operation.Increment(KEY, 1));
      exchange(a, b);
      a.execute(new Operation.Increment(KEY, 10));
      Condition seen = new Condition.Seen(a.context(KEY));
      b.execute(new Operation.Delete(KEY, seen)); // b has only the first increment
      a.execute(new Operation.Increment(KEY, 100));
      exchange(a, b);
      assertThat(a.values(KEY)).isEqualTo(b.values(KEY)).containsExactly("100");
    }
  }
}
