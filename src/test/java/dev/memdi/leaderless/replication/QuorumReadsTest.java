package dev.memdi.leaderless.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.Refusal;
import dev.memdi.api.Siblings;
import dev.memdi.api.ViewNodes;
import dev.memdi.edge.http.data.ManualClock;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.replication.AssignedReplicas;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.core.replication.TreeKeyTable;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Header;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.UnansweredWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reads of n1, which is one of five replicas. The test responds for the others. */
class QuorumReadsTest {
  private static final Key KEY = TableKeys.of(Key.utf8("k"));
  private static final Key OTHER = TableKeys.of(Key.utf8("other"));
  private static final Key FIELD =
      TableKeys.element(Key.utf8("k"), CollectionType.HASH, Bytes.utf8("f"));
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final PartitionPlan PLAN =
      new PartitionPlan("carts", 0, 1, 5, LeaderlessKeyspace.EVERYWHERE, Siblings.HIDDEN, false);

  private final ManualClock clock = new ManualClock();
  private final long deadline = clock.nanos() + TIMEOUT.toNanos();
  private final List<PartitionMessage.ReadRequest> requests = new ArrayList<>();
  private final List<Put> responses = new ArrayList<>();
  private final Map<String, Put> repairs = new TreeMap<>();
  private final List<Optional<Refusal>> ends = new ArrayList<>();
  private final LocalReplica replica =
      new LocalReplica(
          "n1",
          PLAN,
          new PartitionListener() {},
          state(1),
          Optional.empty(),
          StoredChange.Complete.FROM_THE_START);
  private final PartitionNodes nodes =
      new PartitionNodes(
          new NodeId("n1", 1),
          PLAN,
          this::sent,
          new UnansweredWrites(1, Long.MAX_VALUE),
          LeaderlessRules.SOUND,
          1 << 20,
          false);
  private final QuorumReads reads = new QuorumReads(replica, nodes, clock);
  private final PartitionState empty = state(9);

  private static PartitionState state(long writer) {
    return new PartitionState(writer, () -> 1 << 20, new TreeKeyTable(), LeaderlessRules.SOUND);
  }

  private void sent(String address, PartitionMessage message) {
    if (message instanceof PartitionMessage.ReadRequest request) {
      requests.add(request);
    } else if (message instanceof PartitionMessage.ReadResponse response) {
      responses.add(response.put());
    } else {
      repairs.put(address, ((PartitionMessage.Replicate) message).put());
    }
  }

  @BeforeEach
  void join() {
    nodes.changed(
        new ClusterView(
            IntStream.rangeClosed(1, 5)
                .mapToObj(i -> ViewNodes.of(new NodeId("n" + i, i), "n" + i, true, false))
                .toList()));
    nodes.review(clock.nanos());
    nodes.update(replica.others());
  }

  private void read(Consistency wanted) {
    reads.begin(wanted, List.of(KEY), deadline, ends::add);
  }

  /** Responds to the latest request. The partition merges a response before it counts. */
  private void respond(String node, ReplicaStatus status, Put put) {
    Put news = put.newsFor(replica.state());
    replica.merge(news);
    reads.onResponse(
        new PartitionMessage.ReadResponse(node, status, requests.getLast().number(), put),
        !news.items().isEmpty());
  }

  private void respond(String node, boolean complete, Put put) {
    respond(node, TestValues.status(9, put.versionVector(), 0, complete, 5), put);
  }

  private void respond(PartitionState with, String... responders) {
    Put put = with.statesOf(requests.getLast().keys());
    List.of(responders).forEach(node -> respond(node, true, put));
  }

  private void respondThatItIsTooLarge() {
    respond("n2", true, new Put(DotSet.NONE, List.of()));
  }

  private void pass(Duration time) {
    clock.advance(time);
    reads.review(clock.nanos());
  }

  private void assertRefusedAs(Class<? extends Refusal> kind) {
    assertThat(ends).hasSize(1);
    assertThat(ends.getFirst()).containsInstanceOf(kind);
  }

  @ParameterizedTest
  @CsvSource({"ONE, 1", "QUORUM, 3", "ALL, 5"})
  void readEndsWithTheLastResponseThatItNeeds(Consistency wanted, int replicas) {
    read(wanted);

    for (int i = 2; i <= replicas; i++) {
      assertThat(ends).isEmpty();
      respond(empty, "n" + i);
    }

    assertThat(ends).containsExactly(Optional.empty());
  }

  @Test
  void duplicateResponseAndThatOfAnIncompleteReplicaMakeNoQuorum() {
    read(Consistency.QUORUM);
    respond(empty, "n2", "n2");
    respond("n3", false, empty.statesOf(List.of(KEY)));

    pass(TIMEOUT);

    assertRefusedAs(Refusal.Unavailable.class);
  }

  /** A quorum of the later epoch need not overlap with one of this epoch. */
  @Test
  void neitherUnassignedNodeNorOneInALaterEpochCounts() {
    List<String> assigned = List.of("n1", "n2", "n3");
    var assignment = new PartitionAssignment(1, assigned, List.of());
    var target = new TargetAssignment(assigned, Set.copyOf(assigned));
    OtherReplicas others = replica.others();
    others.assignmentChanged(
        new AssignedReplicas("n1", assignment, target, LeaderlessRules.SOUND, 1));
    others.changed(List.of("n2", "n3"), Set.of("n2", "n3"), 3, true);
    var later =
        new ReplicaStatus(9, DotSet.NONE, 0, true, 3, 2, false, DotSet.NONE, false, List.of());
    read(Consistency.QUORUM);

    respond(empty, "n4");
    respond("n2", later, empty.statesOf(List.of(KEY)));
    assertThat(ends).isEmpty();

    respond(empty, "n3");
    assertThat(ends).containsExactly(Optional.empty());
  }

  @Test
  void responseWithoutTheValuesFailsTheRead() {
    read(Consistency.QUORUM);
    respond(empty, "n3");

    respondThatItIsTooLarge();

    assertRefusedAs(Refusal.Invalid.class);
  }

  /** Else a later read could miss the value that this one has returned. */
  @Test
  void responderThatLacksTheNewestValueGetsIt() {
    PartitionState newer = state(2);
    TestValues.set(newer, KEY, 1, Version.NO_DEADLINE, Bytes.EMPTY);
    read(Consistency.QUORUM);

    respond(newer, "n2");
    respond(empty, "n3");

    assertThat(repairs).containsOnlyKeys("n3");
    empty.merge(repairs.get("n3"));
    assertThat(empty.get(KEY).versions()).isEqualTo(newer.get(KEY).versions());
  }

  @Test
  void deletionReadsTargetsInPartsIfNoResponseCanHoldAll() {
    reads.getTargets(List.of(KEY, OTHER), deadline, ends::add);
    respondThatItIsTooLarge();

    for (Key part : List.of(KEY, OTHER)) {
      assertThat(ends).isEmpty();
      assertThat(requests.getLast().keys()).containsExactly(part);
      respond(empty, "n2", "n3");
    }

    assertThat(ends).containsExactly(Optional.empty());
  }

  @Test
  void keyThatNoResponseCanHoldStaysDeletable() {
    reads.getTargets(List.of(KEY), deadline, ends::add);

    respondThatItIsTooLarge();

    assertThat(ends).containsExactly(Optional.empty());
  }

  @Test
  void deletionStaysRefusedIfAQuorumReportsItsTargetsTooLate() {
    reads.getTargets(List.of(KEY, OTHER), deadline, ends::add);

    pass(TIMEOUT);
    respond(empty, "n2", "n3");

    assertRefusedAs(Refusal.Unavailable.class);
  }

  private static PartitionState withHash() {
    PartitionState state = state(2);
    Header header = new Header(CollectionType.HASH, 0);
    state.write(
        KEY,
        Replaced.of(DotSet.NONE),
        dot -> Optional.of(new Version(dot, 1, Version.NO_DEADLINE, header)));
    TestValues.set(state, FIELD, 1, Version.NO_DEADLINE, Bytes.EMPTY);
    return state;
  }

  private void catchUpWith(PartitionState other) {
    replica.merge(other.lackedBy(replica.state().versionVector(), 0, 100).orElseThrow());
  }

  private void assertWaitsForAllWritesOf(PartitionState other, boolean theyArrive) {
    pass(TIMEOUT.dividedBy(2));
    assertThat(ends).isEmpty();
    if (theyArrive) {
      catchUpWith(other);
      pass(Duration.ZERO);
      assertThat(ends).containsExactly(Optional.empty());
    } else {
      pass(TIMEOUT);
      assertRefusedAs(Refusal.Unavailable.class);
    }
  }

  /** Else the hash would be invisible to a reader that lacks its fields. */
  @Test
  void responseForAHashHasOneOfItsFields() {
    catchUpWith(withHash());

    reads.onRequest(new PartitionMessage.ReadRequest("n2", 1, List.of(KEY)));

    assertThat(responses.getFirst().items()).extracting(Put.Item::key).containsExactly(KEY, FIELD);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deletionOfAHashWaitsForTheFieldsThatAQuorumHas(boolean theyArrive) {
    PartitionState other = withHash();
    reads.getTargets(List.of(KEY), deadline, ends::add);

    respond(other, "n2", "n3");

    assertWaitsForAllWritesOf(other, theyArrive);
  }

  /** Until then, the fields would still show the hash. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readOfADeletedHashWaitsForTheDeletionOfItsFields(boolean theyArrive) {
    PartitionState other = withHash();
    catchUpWith(other);
    List.of(KEY, FIELD).forEach(row -> other.delete(row, Replaced.of(other.seen(row))));
    read(Consistency.QUORUM);

    respond(other, "n2", "n3");

    assertWaitsForAllWritesOf(other, theyArrive);
  }
}
