package dev.memdi.edge.http;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.ClusterHealth;
import dev.memdi.admin.PlainHealth;
import dev.memdi.admin.Probe;
import dev.memdi.admin.StandInAdministration;
import dev.memdi.admin.StoredData;
import dev.memdi.api.Bytes;
import dev.memdi.api.CatalogState;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.EngineNames;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Quota;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A cluster of two nodes, n1 (this one) and n2, and one shard that n1 leads. */
public final class FakeAdministration extends StandInAdministration {
  static final NodeId N1 = new NodeId("n1", 0xfeedL);
  static final NodeId N2 = new NodeId("n2:25521", -1L);

  public volatile boolean ready = true;
  public volatile boolean silent;
  public volatile Map<String, StoredData> stored = Map.of();

  /** How long it takes to change a setting. */
  volatile long settingMillis;

  private static <T> CompletionStage<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }

  @Override
  public CompletionStage<Map<String, StoredData>> storedData() {
    return done(stored);
  }

  @Override
  public CompletionStage<Status.Node> node() {
    if (silent) {
      return new CompletableFuture<>();
    }
    Status.Replica replica =
        new Status.Replica(
            0,
            Status.Role.LEADER,
            Status.Recall.COMPLETE,
            3,
            Optional.of(N1),
            Optional.of(N1),
            41,
            40,
            42,
            7,
            List.of(new Status.Peer(N1, true, Optional.of(0L)), peer()));
    return done(
        new Status.Node(
            N1,
            "0.1.0",
            Duration.ofMillis(1234),
            ready,
            ready ? "serving" : "shard 0 has no leader",
            List.of(replica),
            new Status.Memory(1200, 5000)));
  }

  @Override
  public CompletionStage<Optional<String>> stopObstacle() {
    return done(Optional.empty());
  }

  private static Status.Peer peer() {
    return new Status.Peer(N2, false, Optional.empty());
  }

  @Override
  public CompletionStage<Status.Cluster> cluster() {
    if (silent) {
      return CompletableFuture.failedFuture(new IllegalStateException("no cluster yet"));
    }
    return done(
        new Status.Cluster(
            List.of(
                new Status.Member(
                    N1, "127.0.0.1:25521", Optional.of("127.0.0.1:3001"), "up", true, true),
                new Status.Member(N2, "127.0.0.1:25522", Optional.empty(), "leaving", false, true)),
            List.of(new Status.Shard(0, Optional.of(N1), 3, 41, List.of(peer())))));
  }

  @Override
  public CompletionStage<List<NodeUsage>> usage() {
    return done(FakeUsage.NODES);
  }

  @Override
  public CompletionStage<Status.Losses> losses() {
    if (silent) {
      return CompletableFuture.failedFuture(new IllegalStateException("no cluster yet"));
    }
    Status.Loss lost =
        new Status.Loss(
            0, Key.utf8("color"), new Revision(17), 1, 2, 1_700_000_000_000L, true, "n1 leads");
    Status.Loss open =
        new Status.Loss(
            0,
            new Key(Bytes.wrap(new byte[] {-1})),
            new Revision(18),
            1,
            3,
            1_700_000_000_001L,
            false,
            "a snapshot may hold it");
    return done(
        new Status.Losses(
            List.of(new Status.NodeLosses(N1, 1, 0, List.of(lost, open))), List.of(N2)));
  }

  @Override
  public CompletionStage<List<ClusterOperation>> operations(long from) {
    if (silent) {
      return CompletableFuture.failedFuture(new IllegalStateException("no catalog yet"));
    }
    List<ClusterOperation> all =
        List.of(
            new ClusterOperation(new Revision(4), 1_700_000_000_000L, "n1", "", "join", "n2:25521"),
            new ClusterOperation(
                new Revision(7), 1_700_000_060_000L, "n1", "alice", "remove-node", "n2:25521"));
    return done(all.stream().filter(each -> each.revision().index() >= from).toList());
  }

  @Override
  public CompletionStage<CatalogState> catalogState() {
    return done(
        new CatalogState(
            false,
            0,
            List.of(new CatalogState.Copy("n1", 0, 57), new CatalogState.Copy("n3", 0, 0)),
            List.of("n2:25521")));
  }

  @Override
  public CompletionStage<Verdict> execute(AdminCommand command) {
    return switch (command) {
      case AdminCommand.TransferLeadership(int shard, String node) ->
          transferLeadership(shard, node);
      case AdminCommand.ChangePrimary(String node) ->
          done(new Verdict.Accepted(node + " is the primary"));
      case AdminCommand.DrainNode(String node) -> drainNode(node);
      case AdminCommand.CancelDrain(String node) -> takeBackDrain(node);
      case AdminCommand.RemoveNode(String node) -> remove(node);
      case AdminCommand.RemoveGoneNode(String node) -> removeGoneNode(node);
      case AdminCommand.StopNode(String node) -> stopNode(node);
      case AdminCommand.MoveReplica(int shard, String from, String to) ->
          moveReplica(shard, from, to);
      case AdminCommand.CancelMove(int shard) -> takeBackMove(shard);
      case AdminCommand.ChangeSetting(String key, Optional<String> value) ->
          changeSetting(key, value);
      case AdminCommand.CreateKeyspace(Keyspace wanted, String _, _) -> createKeyspace(wanted);
      case AdminCommand.CreateGrowingKeyspace(var initial) -> execute(initial);
      case AdminCommand.CreateLeaderlessKeyspace(LeaderlessKeyspace wanted, String _) ->
          createKeyspace(wanted);
      case AdminCommand.ChangeEngine(String name, String engine) ->
          done(
              new Verdict.Accepted(
                  "keyspace %s changes to %s on each node at its next start: restart the nodes one by one"
                      .formatted(name, engine)));
      case AdminCommand.LimitKeyspace(String name, Quota quota) -> limitKeyspace(name, quota);
      case AdminCommand.DropKeyspace(String name) -> dropKeyspace(name);
      case AdminCommand.ReshardKeyspace(String name, int shards) ->
          done(
              new Verdict.Accepted(
                  "keyspace %s will go from 8 shards to %d".formatted(name, shards)));
      case AdminCommand.GrowKeyspace(String name, long delay) ->
          done(new Verdict.Accepted("keyspace %s grows after %d ms".formatted(name, delay)));
      case AdminCommand.CancelResharding _ ->
          done(new Verdict.Accepted("the resharding is cancelled"));
      case AdminCommand.FreezeKeyspace(String name) ->
          done(new Verdict.Accepted("keyspace " + name + " is frozen"));
      case AdminCommand.ThawKeyspace(String name) ->
          done(new Verdict.Accepted("keyspace " + name + " is not frozen any more"));
      case AdminCommand.PauseClients _,
          AdminCommand.UnpauseClients _,
          AdminCommand.EraseDeletedData _ ->
          done(new Verdict.Accepted("done"));
      case AdminCommand.RebuildCatalog() -> rebuildCatalog();
      case AdminCommand.ChangeUser user ->
          done(new Verdict.Accepted("user " + user.name() + " is added"));
      case AdminCommand.RemoveUser(String name) ->
          done(new Verdict.Accepted("user " + name + " is removed"));
    };
  }

  @Override
  public CompletionStage<Verdict> planResharding(String keyspace, int shards) {
    return done(
        new Verdict.Accepted("keyspace %s can go from 8 shards to %d".formatted(keyspace, shards)));
  }

  private CompletionStage<Verdict> rebuildCatalog() {
    return done(
        new Verdict.Accepted(
            "the catalog was rebuilt from the cached catalog of n1 at revision 57; no answer came from"
                + " n2:25521"));
  }

  @Override
  public CompletionStage<List<ClusterSetting>> settings() {
    return done(
        List.of(
            new ClusterSetting(
                "memdi.requests.timeout", "9s", new TreeMap<>(Map.of("n2:25521", "7s")))));
  }

  private CompletionStage<Verdict> changeSetting(String key, Optional<String> value) {
    Verdict verdict =
        value.isPresent() || key.equals("memdi.requests.timeout")
            ? new Verdict.Accepted(
                "%s = %s for the cluster".formatted(key, value.orElse("default")))
            : new Verdict.NotFound(key + " is not set for the cluster");
    return CompletableFuture.supplyAsync(
        () -> verdict, CompletableFuture.delayedExecutor(settingMillis, TimeUnit.MILLISECONDS));
  }

  @Override
  public CompletionStage<ClusterPlacement> placement() {
    return done(
        new ClusterPlacement(
            9,
            List.of(
                new ClusterPlacement.Node(
                    "n1",
                    "east",
                    "in",
                    Optional.of(1_700_000_000_000L),
                    true,
                    new ClusterPlacement.Space(Optional.of(1200L), Optional.of(5000L)),
                    new ClusterPlacement.Space(Optional.of(900L), Optional.of(80_000L)),
                    1,
                    1,
                    false,
                    true),
                new ClusterPlacement.Node(
                    "n2:25521",
                    "",
                    "draining",
                    Optional.empty(),
                    false,
                    ClusterPlacement.Space.UNKNOWN,
                    ClusterPlacement.Space.UNKNOWN,
                    1,
                    0,
                    false,
                    true)),
            List.of(
                new ClusterPlacement.Shard(
                    0,
                    List.of("n1"),
                    List.of("n1", "n2:25521"),
                    Optional.of("n1"),
                    "drain",
                    Optional.of(1_700_000_060_000L),
                    Optional.of(new NodeUsage.ShardSize(0, 7, 800)))),
            Optional.of(
                new ClusterPlacement.Balancer(
                    "n1", "moving", "nodes are being drained", List.of()))));
  }

  @Override
  public CompletionStage<List<ReplicaMove>> moves() {
    return done(
        List.of(
            new ReplicaMove(
                0,
                List.of("n1"),
                List.of("n2:25521"),
                Optional.of(1200L),
                "drain",
                Optional.of(40),
                Optional.of(new ReplicaCopy(0, "n2:25521", 320, 800, 160)),
                "the snapshot")));
  }

  private CompletionStage<Verdict> moveReplica(int shard, String from, String to) {
    return done(
        shard == 0
            ? new Verdict.Accepted("shard 0 moves from %s to %s".formatted(from, to))
            : new Verdict.NotFound("there is no shard " + shard));
  }

  private CompletionStage<Verdict> takeBackMove(int shard) {
    return done(
        shard == 0
            ? new Verdict.Accepted("shard 0 stays on n1")
            : new Verdict.NotFound("shard %d is not moving".formatted(shard)));
  }

  private CompletionStage<Verdict> createKeyspace(Keyspace wanted) {
    return done(
        wanted.name().equals("default")
            ? new Verdict.Impossible("keyspace default is in memdi.keyspaces already")
            : new Verdict.Accepted("keyspace %s is created".formatted(wanted.name())));
  }

  private CompletionStage<Verdict> createKeyspace(LeaderlessKeyspace wanted) {
    return done(new Verdict.Accepted("keyspace %s is created".formatted(wanted.name())));
  }

  private CompletionStage<Verdict> limitKeyspace(String name, Quota quota) {
    return done(
        new Verdict.Accepted("keyspace %s has a quota of %d bytes".formatted(name, quota.bytes())));
  }

  private CompletionStage<Verdict> dropKeyspace(String name) {
    return done(
        name.equals("orders")
            ? new Verdict.Accepted("keyspace orders is dropped")
            : new Verdict.NotFound("there is no keyspace " + name));
  }

  private CompletionStage<Verdict> transferLeadership(int shard, String node) {
    if (silent) {
      return new CompletableFuture<>();
    }
    if (shard != 0) {
      return done(new Verdict.NotFound("there is no shard " + shard));
    }
    return switch (node) {
      case "n1" -> done(new Verdict.Accepted("n1 already leads shard 0"));
      case "n2:25521" -> done(new Verdict.Impossible("n2:25521 is a learner of shard 0"));
      default -> done(new Verdict.NotFound("there is no node " + node));
    };
  }

  private CompletionStage<Verdict> stopNode(String node) {
    return done(new Verdict.Accepted(node + " transfers its leaderships and stops", List.of()));
  }

  private CompletionStage<Verdict> drainNode(String node) {
    return done(
        new Verdict.Accepted(
            "1 of 1 shards still have " + node,
            List.of(
                "shard 0 keeps its replica on " + node + ": no other node has enough capacity")));
  }

  private CompletionStage<Verdict> takeBackDrain(String node) {
    return done(new Verdict.Accepted(node + " keeps its replicas, and may get others"));
  }

  private CompletionStage<Verdict> removeGoneNode(String node) {
    return done(new Verdict.Accepted(node + " is marked as down"));
  }

  private CompletionStage<Verdict> remove(String node) {
    return node.equals("n2:25521")
        ? done(new Verdict.Accepted("1 of 2 shards still have n2:25521"))
        : done(new Verdict.NotFound("there is no node " + node));
  }

  @Override
  public ClusterAdministration within(Duration timeout) {
    return this;
  }

  @Override
  public Optional<String> primary() {
    return Optional.empty();
  }

  @Override
  public CompletionStage<List<Status.Node>> nodes() {
    return node().thenApply(List::of);
  }

  @Override
  public CompletionStage<ClusterHealth> health(int replicas) {
    return cluster().thenApply(cluster -> PlainHealth.of(cluster, replicas));
  }

  @Override
  public CompletionStage<Optional<EngineUsage>> engine() {
    return done(Optional.empty());
  }

  @Override
  public CompletionStage<Optional<String>> probe(Probe probe) {
    return node()
        .thenApply(node -> node.ready() ? Optional.empty() : Optional.of(node.readiness()));
  }

  @Override
  public CompletionStage<List<ReshardingStatus>> reshardings() {
    return done(List.of());
  }

  @Override
  public String engineOf(Keyspace keyspace) {
    return EngineNames.MEMORY;
  }

  @Override
  public void record(String user, String action, String target) {
    // The list of operations is fixed.
  }
}
