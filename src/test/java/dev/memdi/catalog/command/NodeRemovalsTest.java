package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.MachineClock;
import dev.memdi.admin.StandInAdministration;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.PartitionEntries;
import dev.memdi.catalog.entry.TestCatalogs;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Nodes a, b and c have one shard. An operator removes a. */
class NodeRemovalsTest {
  private final OneShardRouter router = new OneShardRouter();
  private final Set<String> nodes = new TreeSet<>(Set.of("a", "b", "c"));
  private final Set<String> silent = new TreeSet<>();
  private final List<String> removedAtOnce = new ArrayList<>();
  private final RepeatedCommands repeats = new RepeatedCommands();
  private Verdict answer = new Verdict.Accepted("1 of 1 shards still have a");
  private ClusterCatalog copy = new ClusterCatalog(1, new TreeMap<>());

  private int copies = 1;
  private Duration timeout = Duration.ofMinutes(1);

  /** Removes nodes at once, as it did before there was a catalog. */
  private final class Cluster extends StandInAdministration {
    @Override
    public CompletionStage<Status.Cluster> cluster() {
      return CompletableFuture.completedFuture(
          new Status.Cluster(
              nodes.stream()
                  .map(name ->
                      new Status.Member(
                          id(name), "", Optional.empty(), "up", !silent.contains(name), true))
                  .toList(),
              List.of(
                  new Status.Shard(
                      0,
                      Optional.of(id("b")),
                      1,
                      1,
                      Stream.of("a", "b", "c")
                          .map(name -> new Status.Peer(id(name), true, Optional.empty()))
                          .toList()))));
    }

    @Override
    public CompletionStage<Verdict> removeNode(String node) {
      removedAtOnce.add(node);
      return CompletableFuture.completedFuture(answer);
    }
  }

  private static NodeId id(String name) {
    return new NodeId(name, 1);
  }

  private Outcome submit(Operation operation) {
    CompletableFuture<Outcome> done = new CompletableFuture<>();
    router.submit(
        new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(1)),
        done::complete);
    return done.join();
  }

  private void join(String... names) {
    for (String name : names) {
      nodes.add(name);
      CatalogEntry entry = NodeEntries.joined(CatalogEntry.EMPTY, id(name), 1);
      submit(Operation.Set.of(ClusterCatalog.keyOfNode(name), entry.toBytes()));
    }
  }

  private CatalogEntry entry() {
    return submit(new Operation.Get(ClusterCatalog.keyOfNode("a")))
            instanceof Outcome.Done(Result.Found found, var _)
        ? CatalogEntry.parse(found.value())
        : CatalogEntry.EMPTY;
  }

  private Verdict remove() {
    return command().join();
  }

  private CompletableFuture<Verdict> command() {
    ClusterCatalog seen = copy.isKnown() ? CatalogClients.ahead(copy.entries()) : copy;
    return new NodeRemovals(
            new Cluster(),
            CatalogClients.of(router, seen, timeout),
            new MachineClock(),
            repeats,
            TestCatalogs.carts(copies))
        .remove("a")
        .toCompletableFuture();
  }

  @Test
  void replicasMoveFirstIfAnotherNodeCanHaveThem() {
    join("a", "b", "c", "d");

    assertThat(remove()).isEqualTo(new Verdict.Accepted("1 of 1 shards still have a"));
    assertThat(NodeEntries.isLeaving(entry())).isTrue();
    assertThat(NodeEntries.isDrained(entry())).isFalse();
    assertThat(removedAtOnce).isEmpty();
  }

  private void assign(String partition) {
    submit(Operation.Set.of(PartitionEntries.keyOf("carts", 3), Bytes.utf8(partition)));
  }

  @Test
  void partitionsMoveFirstEvenIfNoShardCan() {
    join("a", "b", "c");
    assign("seats=a\n");
    remove();
    submit(Operation.Set.of(ClusterCatalog.keyOfNode("a"), NodeEntries.drained(entry()).toBytes()));

    for (String step : List.of("seats=a\n", "seats=a,b\n", "seats=b\nformer=a\n")) {
      assign(step);
      remove();
      assertThat(removedAtOnce).as(step).isEmpty();
    }
    assign("seats=b\n");
    remove();
    assertThat(removedAtOnce).containsExactly("a");
  }

  @Test
  void partitionsThatEveryOtherNodeHasBlockNoRemoval() {
    copies = 3;
    join("a", "b", "c");
    assign("seats=a,b,c\n");

    remove();
    assertThat(removedAtOnce).containsExactly("a");
  }

  @Test
  void aNodeThatHasJustJoinedCanHaveThem() {
    join("a", "b", "c");
    nodes.add("d");

    remove();
    assertThat(removedAtOnce).isEmpty();
  }

  @Test
  void aNodeGoesAtOnceIfEveryOtherHasAReplica() {
    join("a", "b", "c");

    assertThat(remove())
        .isEqualTo(
            new Verdict.Accepted(
                "1 of 1 shards still have a",
                List.of("no other node can take its replicas: there will be one replica fewer")));
    assertThat(removedAtOnce).containsExactly("a");
    assertThat(NodeEntries.isLeaving(entry()) && NodeEntries.isDrained(entry())).isTrue();
  }

  @Test
  void aSilentNodeGoesAtOnce() {
    join("a", "b", "c", "d");
    assign("seats=a\n");
    silent.add("a");

    remove();
    assertThat(removedAtOnce).containsExactly("a");
  }

  @Test
  void aNodeGoesAtOnceIfThereIsNoCatalog() {
    copy = ClusterCatalog.NONE;
    router.refuseReads();

    assertThat(remove()).isEqualTo(answer);
    assertThat(removedAtOnce).containsExactly("a");
  }

  @Test
  void aNodeWhoseReplicasCouldMoveStaysWhileTheCatalogDoesNotAnswer() {
    join("a", "b", "c", "d");
    router.refuseReads();
    timeout = Duration.ofMillis(1);

    assertThat(remove()).isInstanceOf(Verdict.Impossible.class);
    assertThat(removedAtOnce).isEmpty();

    silent.add("a");
    assertThat(remove()).isEqualTo(answer);
    assertThat(removedAtOnce).containsExactly("a");
  }

  /** A node that has just started sees the others while it waits for the catalog. */
  @Test
  void aNodeThatWasNotSeenBeforeTheCatalogFailedToAnswerStays() {
    join("a", "b", "c", "d");
    Set<String> all = Set.copyOf(nodes);
    nodes.clear();
    router.refuseReadsAfter(() -> nodes.addAll(all));
    timeout = Duration.ofMillis(1);

    assertThat(remove()).isInstanceOf(Verdict.Impossible.class);
    assertThat(removedAtOnce).isEmpty();
  }

  @Test
  void aRefusedRemovalIsNotInTheCatalog() {
    join("a", "b", "c");
    answer = new Verdict.Impossible("shard 0 needs a");

    assertThat(remove()).isEqualTo(answer);
    assertThat(NodeEntries.isLeaving(entry())).isFalse();
  }

  @Test
  void anotherChangeOfTheEntryDoesNotStopTheRemoval() {
    join("a", "b", "c", "d");
    router.beforeNextWrite(() -> join("a"));

    assertThat(remove()).isInstanceOf(Verdict.Accepted.class);
    assertThat(NodeEntries.isLeaving(entry())).isTrue();
  }

  @Test
  void aRepeatedCommandTellsWhatCanNotMoveAndIsRecordedOnce() {
    join("a", "b", "c", "d");
    remove();
    assertThat(repeats.take("remove-node", "a")).isTrue();
    String full = "shard 0 keeps its replica on a: no other node has enough capacity";
    TreeMap<Key, CatalogEntry> entries = new TreeMap<>();
    entries.put(
        ClusterCatalog.BALANCER,
        CatalogEntry.parse(
            Bytes.utf8("obstacles=" + full + ";shard 1 keeps its replica on b: x\n")));
    copy = TestCatalogs.of(2, entries);

    assertThat(remove())
        .isEqualTo(new Verdict.Accepted("1 of 1 shards still have a", List.of(full)));
    assertThat(repeats.take("remove-node", "a")).isFalse();
  }

  @Test
  void aRemovalWaitsForTheCatalogsLeader() {
    join("a", "b", "c", "d");
    router.refuseReads();

    CompletableFuture<Verdict> verdict = command();
    assertThat(verdict).isNotDone();
    router.answerReads();

    assertThat(verdict.join()).isInstanceOf(Verdict.Accepted.class);
    assertThat(removedAtOnce).isEmpty();
  }
}
