package dev.memdi.catalog.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.ConfigFactory;
import dev.memdi.MachineClock;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.ClusterHealth;
import dev.memdi.admin.PlainHealth;
import dev.memdi.admin.StandInAdministration;
import dev.memdi.admin.StoredData;
import dev.memdi.api.Ack;
import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.CatalogEntry;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.rebuild.Generations;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.config.UserFeed;
import dev.memdi.routing.Administration;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Routers;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands to move a replica of shard 0 from a to b. */
class CatalogAdministrationTest {
  private final TestInbox<Generations.Command> generations = TestInbox.create();
  private final OneShardRouter router = new OneShardRouter();
  private final LeaderDirectory leaders = new LeaderDirectory();
  private final LiveSettings live = LiveSettings.of(ConfigFactory.empty());

  @BeforeEach
  void theCatalogKnowsTheReceiver() {
    CatalogEntry b = NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("b", 1), 1);
    router.submit(
        new Request(
            Operation.Set.of(ClusterCatalog.keyOfNode("b"), b.toBytes()),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            Duration.ofSeconds(1)),
        outcome -> {});
  }

  private ClusterAdministration administration(ClusterCatalog copy) {
    return new CatalogAdministration(
        new OneReplica(),
        new CatalogAdministration.Parts(
            new CachedCatalog(copy),
            generations.getRef(),
            TestInbox.<CatalogWriter.Command>create().getRef(),
            router,
            new Routers(List.of()),
            live,
            Settings.from(ConfigFactory.empty()).cluster(),
            new EngineSupport() {},
            leaders.primary(),
            (_, _, _) -> new CompletableFuture<>(),
            CompletableFuture::new,
            new MachineClock()));
  }

  @Test
  void everyCommandWaitsForTheCatalogsLeaderUntilItsTimeout() {
    ClusterAdministration patient =
        administration(CatalogClients.AHEAD).within(Duration.ofSeconds(60));
    List<Supplier<CompletionStage<?>>> commands =
        List.of(
            () ->
                answered(
                    patient.execute(
                        new AdminCommand.ChangeSetting(
                            "memdi.requests.timeout", Optional.of("9s")))),
            () -> patient.execute(new AdminCommand.MoveReplica(0, "a", "b")),
            () -> patient.execute(new AdminCommand.CancelMove(0)),
            () -> patient.execute(new AdminCommand.DrainNode("b")),
            () -> patient.execute(new AdminCommand.CancelDrain("b")),
            () -> patient.execute(new AdminCommand.DropKeyspace("none")),
            patient::moves);

    for (Supplier<CompletionStage<?>> command : commands) {
      command.get().toCompletableFuture().join();
      assertThat(router.lastTimeout()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(60));
    }
  }

  @Test
  void healthNamesUsersWhosePermissionsAnUpgradeHasChanged() {
    var reader = new UserFeed.Stored("1", List.of("on", "~*", "+@all", "-@write"), false);
    live.users().follow(new TreeMap<>(Map.of("reader", reader)));

    assertThat(
            administration(CatalogClients.AHEAD).health(1).toCompletableFuture().join().warnings())
        .anyMatch(it -> it.contains("memdi user set reader -- -ft.aliasadd -ft.aliasdel"));
  }

  @Test
  void nodeThatHasNotJoinedRefusesCommandsThatNeedItsView() {
    router.leaveCluster();
    ClusterAdministration starting = administration(CatalogClients.AHEAD);
    var refusal = new Administration.Verdict.Impossible(ClusterLimits.NOT_JOINED.message());

    assertThat(starting.execute(new AdminCommand.ChangePrimary("b"))).isCompletedWithValue(refusal);
    assertThat(starting.execute(new AdminCommand.UnpauseClients())).isCompletedWithValue(refusal);
    assertThat(starting.planResharding("default", 2)).isCompletedWithValue(refusal);
  }

  @Test
  void refusalOfAPrimaryNamesItsSickness() {
    leaders.viewChanged(ClusterView.EMPTY.withSick(Map.of("b", Sickness.HUNG_DISK)));
    CatalogEntry b = NodeEntries.joined(CatalogEntry.EMPTY, new NodeId("b", 1), 1);
    var stored = new ClusterCatalog.Stored(b, new Revision(1));
    ClusterCatalog catalog = CatalogClients.ahead(Map.of(ClusterCatalog.keyOfNode("b"), stored));

    assertThat(administration(catalog).execute(new AdminCommand.ChangePrimary("b")))
        .isCompletedWithValue(
            new Administration.Verdict.Impossible(
                "b has not become the primary: its disk hangs. See memdi status"));
  }

  /** Answers for the nodes: none of them lacks a change. */
  private <T> CompletableFuture<T> answered(CompletionStage<T> command) {
    if (generations.hasMessages()) {
      reportRevision(Long.MAX_VALUE);
    }
    return command.toCompletableFuture();
  }

  private void reportRevision(long revision) {
    Await.that("the nodes are asked", generations::hasMessages);
    var copies = List.of(new CatalogState.Copy("b", 0, revision));
    ((Generations.GetState) generations.receiveMessage())
        .whenDone()
        .accept(new CatalogState(true, 0, copies, List.of()));
  }

  @Test
  void aSettingIsAcceptedOnlyWhenAllReachableNodesHaveIt() {
    var verdict =
        administration(CatalogClients.AHEAD)
            .execute(new AdminCommand.ChangeSetting("memdi.requests.timeout", Optional.of("9s")))
            .toCompletableFuture();

    reportRevision(0);
    assertThat(verdict).isNotDone();
    reportRevision(Long.MAX_VALUE);

    assertThat(verdict.join())
        .isEqualTo(
            new Administration.Verdict.Accepted("memdi.requests.timeout = 9s for the cluster"));
  }

  @Test
  void aMoveWhoseWriteHasNoAnswerIsNotCalledRefused() {
    router.loseAnswers(1);

    CompletableFuture<Administration.Verdict> answer =
        administration(CatalogClients.AHEAD)
            .execute(new AdminCommand.MoveReplica(0, "a", "b"))
            .toCompletableFuture();

    assertThat(answer).isCompletedExceptionally();
  }

  /** A client that waits for the end of a move has to see it begin. */
  @Test
  void aMoveIsListedAndCancelledAlsoWhereTheCacheLacksIt() {
    ClusterAdministration late = administration(CatalogClients.AHEAD);

    assertThat(late.execute(new AdminCommand.MoveReplica(0, "a", "b")).toCompletableFuture().join())
        .isInstanceOf(Administration.Verdict.Accepted.class);
    assertThat(late.moves().toCompletableFuture().join())
        .extracting(ReplicaMove::from, ReplicaMove::to)
        .containsExactly(tuple(List.of("a"), List.of("b")));
    assertThat(late.execute(new AdminCommand.CancelMove(0)).toCompletableFuture().join())
        .isInstanceOf(Administration.Verdict.Accepted.class);
    assertThat(late.moves().toCompletableFuture().join()).isEmpty();
  }

  @Test
  void aCommandIsRefusedWhileTheCatalogCanNotBeRead() {
    ClusterAdministration administration = administration(CatalogClients.AHEAD);
    router.refuseReads();

    assertThat(
            administration
                .execute(new AdminCommand.MoveReplica(0, "a", "b"))
                .toCompletableFuture()
                .join())
        .isEqualTo(new Administration.Verdict.Impossible("the catalog can't be read: no leader"));
    assertThat(administration.moves().toCompletableFuture()).isCompletedExceptionally();
  }

  @Test
  void movesAreThoseOfTheCacheWhileTheCatalogCanNotBeRead() {
    Key shard = ClusterCatalog.keyOfShard(0);
    CatalogEntry entry = CatalogEntry.EMPTY.with("seats", "b");
    var stored = new ClusterCatalog.Stored(entry, new Revision(1));
    ClusterAdministration administration =
        administration(new ClusterCatalog(1, new TreeMap<>(Map.of(shard, stored))));
    router.refuseReads();

    assertThat(administration.moves().toCompletableFuture().join())
        .extracting(ReplicaMove::from, ReplicaMove::to)
        .containsExactly(tuple(List.of("a"), List.of("b")));
  }

  @Test
  void aNodeThatHasNoCacheYetReadsTheCatalogItself() {
    ClusterAdministration administration =
        administration(ClusterCatalog.NONE).within(Duration.ofMillis(1));

    assertThat(administration.operations(0).toCompletableFuture().join()).isEmpty();
    assertThat(
            administration
                .execute(new AdminCommand.MoveReplica(0, "a", "b"))
                .toCompletableFuture()
                .join())
        .isInstanceOf(Administration.Verdict.Accepted.class);
    assertThat(administration.moves().toCompletableFuture().join()).hasSize(1);
  }

  @Test
  void aKeyspaceIsNotServingUntilAllNodesKnowItsLeader() {
    Keyspace keyspace =
        Settings.from(ConfigFactory.parseString("memdi.cluster.shards = 1"))
            .cluster()
            .keyspaces()
            .inOrder()
            .getFirst();

    assertThat(administration(CatalogClients.AHEAD).isServing(keyspace))
        .isCompletedWithValue(false);
  }

  /** Two nodes, and one shard on the first. The second does not know its leader yet. */
  private static final class OneReplica extends StandInAdministration {
    @Override
    public CompletionStage<ClusterHealth> health(int replicas) {
      return cluster().thenApply(cluster -> PlainHealth.of(cluster, replicas));
    }

    @Override
    public CompletionStage<List<NodeUsage>> usage() {
      return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletionStage<Map<String, StoredData>> storedData() {
      return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public CompletionStage<Boolean> isServing(Keyspace keyspace) {
      return CompletableFuture.completedFuture(false);
    }

    @Override
    public CompletionStage<Status.Cluster> cluster() {
      NodeId a = new NodeId("a", 1);
      return CompletableFuture.completedFuture(
          new Status.Cluster(
              Stream.of(a, new NodeId("b", 1))
                  .map(id -> new Status.Member(id, "", Optional.empty(), "up", true, true))
                  .toList(),
              List.of(
                  new Status.Shard(
                      0,
                      Optional.of(a),
                      1,
                      1,
                      List.of(new Status.Peer(a, true, Optional.of(0L)))))));
    }
  }
}
