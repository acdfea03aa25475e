package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Changes;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Revision;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.routing.Administration.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Commands to move replicas of shard 0, which is on the first three of four nodes. */
class ReplicaMovesTest {
  private ClusterCatalog catalog =
      TestCatalogs.of(
          1,
          Stream.of("a", "b", "c", "d")
              .collect(
                  Collectors.toMap(
                      ClusterCatalog::keyOfNode,
                      name -> NodeEntries.joined(CatalogEntry.EMPTY, new NodeId(name, 1), 1))));
  private Status.Cluster cluster = cluster("a", "b", "c");

  private static Status.Cluster cluster(String... voters) {
    return new Status.Cluster(
        Stream.of("a", "b", "c", "d")
            .map(name ->
                new Status.Member(
                    new NodeId(name, 1), name + ":1", Optional.empty(), "up", true, true))
            .toList(),
        List.of(
            new Status.Shard(
                0,
                Optional.of(new NodeId("a", 1)),
                1,
                1,
                Stream.of(voters)
                    .map(name -> new Status.Peer(new NodeId(name, 1), true, Optional.of(0L)))
                    .toList())));
  }

  /** Writes what the plan wants, as the catalog's shard would. */
  private void accepted(CatalogClient.Plan plan) {
    assertThat(plan.verdict()).isInstanceOf(Verdict.Accepted.class);
    Operation.Set set = (Operation.Set) plan.write().orElseThrow();
    Revision now = new Revision(catalog.epoch());
    catalog =
        catalog.after(
            new Changes(
                0,
                0,
                catalog.epoch() + 1,
                false,
                List.of(new Changes.Event(set.key(), now, Optional.of(set.value()), List.of()))));
  }

  private void isImpossible(String why, CatalogClient.Plan plan) {
    assertThat(plan.write()).isEmpty();
    assertThat(plan.verdict())
        .isInstanceOfSatisfying(
            Verdict.Impossible.class, verdict -> assertThat(verdict.message()).contains(why));
  }

  private CatalogClient.Plan move(String from, String to) {
    return ReplicaMoves.move(catalog, cluster, 0, from, to, 5);
  }

  @Test
  void aMoveIsOpenUntilTheShardHasCarriedItOut() {
    accepted(move("b", "d"));

    assertThat(catalog.assignments())
        .isEqualTo(Map.of(0, new Seats(new TreeSet<>(List.of("a", "c", "d")), "d")));
    assertThat(ReplicaMoves.open(catalog, cluster))
        .containsExactly(
            new ReplicaMove(
                0,
                List.of("b"),
                List.of("d"),
                Optional.empty(),
                "operator",
                Optional.of(0),
                Optional.empty(),
                "d to be added"));
    isImpossible("is still moving from b to d", move("a", "b"));
    cluster = cluster("a", "c");
    isImpossible("is still getting a replica on d", move("a", "b"));
    cluster = cluster("a", "b", "c", "d");
    isImpossible("is still removing its replica on b", move("a", "b"));
    cluster = cluster("a", "c", "d");
    assertThat(ReplicaMoves.open(catalog, cluster)).isEmpty();
    accepted(move("d", "b"));
  }

  @Test
  void aMoveThatIsCancelledLeavesTheReplicasWhereTheyAre() {
    accepted(move("b", "d"));

    accepted(ReplicaMoves.cancel(catalog, cluster, 0, 6));

    assertThat(catalog.assignments())
        .isEqualTo(Map.of(0, new Seats(new TreeSet<>(List.of("a", "b", "c")), "b")));
    assertThat(ReplicaMoves.cancel(catalog, cluster, 0, 6).verdict())
        .isEqualTo(new Verdict.NotFound("shard 0 is not moving"));
  }

  @Test
  void whatIsImpossibleIsRefusedWithTheReason() {
    isImpossible("d has no replica of shard 0: they are on a, b, c", move("d", "d"));
    isImpossible("c has a replica of shard 0 already", move("a", "c"));
    assertThat(move("a", "x").verdict()).isEqualTo(new Verdict.NotFound("there is no node x"));
    assertThat(ReplicaMoves.move(catalog, cluster, 1, "a", "d", 5).verdict())
        .isEqualTo(new Verdict.NotFound("there is no shard 1"));
  }

  /** The balancer moves replicas away from nodes that the catalog does not know. */
  @Test
  void aNodeThatTheCatalogDoesNotKnowYetGetsNoReplica() {
    catalog = new ClusterCatalog(1, new TreeMap<>());

    isImpossible("d has only just joined", move("a", "d"));
  }

  @Test
  void aNodeThatIsBeingDrainedGetsNoReplica() {
    CatalogEntry draining = NodeEntries.draining(CatalogEntry.EMPTY, 1);
    catalog =
        catalog.after(
            new Changes(
                0,
                0,
                2,
                false,
                List.of(
                    new Changes.Event(
                        ClusterCatalog.keyOfNode("d"),
                        new Revision(1),
                        Optional.of(draining.toBytes()),
                        List.of()))));

    isImpossible("d gets no replicas, because it is being drained", move("b", "d"));
  }
}
