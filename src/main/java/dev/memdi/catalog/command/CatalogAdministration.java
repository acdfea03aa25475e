package dev.memdi.catalog.command;

import static dev.memdi.catalog.command.CatalogClient.answer;
import static dev.memdi.catalog.command.CatalogClient.impossible;

import dev.memdi.access.ChangedCategories;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.ClusterHealth;
import dev.memdi.admin.NodeAdministration;
import dev.memdi.admin.Probe;
import dev.memdi.admin.StoredData;
import dev.memdi.api.CatalogState;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterOperation;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.ClusterSetting;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Operation;
import dev.memdi.api.Quota;
import dev.memdi.api.ReplicaMove;
import dev.memdi.api.Result;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.api.jdk.Futures;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.command.CatalogClient.Plan;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.catalog.entry.SettingEntries;
import dev.memdi.catalog.rebuild.Generations;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.Primary;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.ShardNumbers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Executes the commands that change the catalog, and answers the queries that read it. Everything
 * else goes to the node's {@code Administrator}.
 */
public final class CatalogAdministration implements ClusterAdministration {
  /** The default timeout of the command line. */
  private static final Duration USUAL_TIMEOUT = Duration.ofSeconds(15);

  /**
   * This node's part in the catalog.
   *
   * @param generations can rebuild the catalog
   * @param router of the catalog's keyspace
   * @param keyspaces the routers of all others
   * @param live checks the values of settings
   */
  public record Parts(
      CachedCatalog cache,
      ActorRef<Generations.Command> generations,
      ActorRef<CatalogWriter.Command> writer,
      Router router,
      Routers keyspaces,
      LiveSettings live,
      ClusterSettings cluster,
      EngineSupport engines,
      Primary primary,
      ReshardingPlanner planner,
      Supplier<CompletableFuture<Verdict>> erasure,
      Clock clock) {}

  private final NodeAdministration administration;
  private final Parts parts;

  private final Clock clock;
  private final RepeatedCommands repeats;
  private final AtomicLong userGrowth;
  private final Duration timeout;

  public CatalogAdministration(NodeAdministration administration, Parts parts) {
    this(administration, parts, new RepeatedCommands(), new AtomicLong(), USUAL_TIMEOUT);
  }

  private CatalogAdministration(
      NodeAdministration administration,
      Parts parts,
      RepeatedCommands repeats,
      AtomicLong userGrowth,
      Duration timeout) {
    this.administration = administration;
    this.parts = parts;

    this.clock = parts.clock();
    this.repeats = repeats;
    this.userGrowth = userGrowth;
    this.timeout = timeout;
  }

  @Override
  public ClusterAdministration within(Duration other) {
    return new CatalogAdministration(administration, parts, repeats, userGrowth, other);
  }

  @Override
  public CompletionStage<Verdict> execute(AdminCommand command) {
    if (needsClusterView(command) && !parts.router().knowsCluster()) {
      return impossible(ClusterLimits.NOT_JOINED.message());
    }
    return switch (command) {
      case AdminCommand.ChangePrimary(String node) -> changePrimary(node);
      case AdminCommand.DrainNode(String node) -> drains().drain(node);
      case AdminCommand.CancelDrain(String node) -> drains().cancel(node);
      case AdminCommand.RemoveNode(String node) ->
          new NodeRemovals(administration, begin(), clock, repeats, parts.cluster().leaderless())
              .remove(node);
      case AdminCommand.RemoveGoneNode gone -> removeGone(gone);
      case AdminCommand.MoveReplica(int shard, String from, String to) ->
          move((current, cluster) ->
              ReplicaMoves.move(current, cluster, resolve(shard), from, to, clock.epochMillis()));
      case AdminCommand.CancelMove(int shard) ->
          move((current, cluster) ->
              ReplicaMoves.cancel(current, cluster, resolve(shard), clock.epochMillis()));
      case AdminCommand.ChangeSetting(String key, Optional<String> value) ->
          writeSetting(key, value);
      case AdminCommand.CreateKeyspace fixed -> create(fixed, false);
      case AdminCommand.CreateGrowingKeyspace(var initial) -> create(initial, true);
      case AdminCommand.CreateLeaderlessKeyspace(LeaderlessKeyspace wanted, String engine) ->
          keyspaces().create(wanted, engine);
      case AdminCommand.ChangeEngine(String name, String engine) ->
          keyspaces().changeEngine(name, engine);
      case AdminCommand.LimitKeyspace(String name, Quota quota) -> keyspaces().limit(name, quota);
      case AdminCommand.DropKeyspace(String name) -> keyspaces().drop(name);
      case AdminCommand.ReshardKeyspace(String name, int shards) ->
          resharding().reshard(name, shards);
      case AdminCommand.GrowKeyspace(String name, long delay) -> resharding().grow(name, delay);
      case AdminCommand.CancelResharding(String name) -> resharding().cancel(name);
      case AdminCommand.FreezeKeyspace(String name) -> freezes().freeze(name);
      case AdminCommand.ThawKeyspace(String name) -> freezes().thaw(name);
      case AdminCommand.PauseClients(long millis, boolean reads) -> freezes().pause(millis, reads);
      case AdminCommand.UnpauseClients() -> freezes().unpause();
      case AdminCommand.ChangeUser change -> users().change(change);
      case AdminCommand.RemoveUser(String name) -> users().remove(name);
      case AdminCommand.EraseDeletedData() -> parts.erasure().get();
      case AdminCommand.RebuildCatalog() -> askGenerations(Generations.Rebuild::new);
      case AdminCommand.TransferLeadership(int shard, String node) ->
          administration.execute(new AdminCommand.TransferLeadership(resolve(shard), node));
      case AdminCommand.StopNode _ -> administration.execute(command);
    };
  }

  /** The commands that a node refuses until it has joined. The others wait for the catalog. */
  private static boolean needsClusterView(AdminCommand command) {
    return switch (command) {
      case AdminCommand.ChangePrimary _,
          AdminCommand.ChangeUser _,
          AdminCommand.CreateLeaderlessKeyspace _,
          AdminCommand.ReshardKeyspace _,
          AdminCommand.GrowKeyspace _,
          AdminCommand.CancelResharding _,
          AdminCommand.FreezeKeyspace _,
          AdminCommand.ThawKeyspace _,
          AdminCommand.EraseDeletedData _,
          AdminCommand.PauseClients _,
          AdminCommand.UnpauseClients _ ->
          true;
      default -> false;
    };
  }

  private int resolve(int shard) {
    return ShardNumbers.resolve(parts.keyspaces(), shard);
  }

  @Override
  public Optional<String> primary() {
    return parts.primary().name();
  }

  private CompletionStage<Verdict> changePrimary(String node) {
    return known()
        .thenCompose(catalog ->
            catalog.nodes().containsKey(node)
                ? parts
                    .primary()
                    .handOver(primary().orElse(""), Optional.of(node))
                    .thenApply(isDone -> primaryVerdict(node, isDone))
                : answer(new Verdict.NotFound("there is no node " + node)));
  }

  private Verdict primaryVerdict(String node, boolean isDone) {
    String why =
        parts
            .primary()
            .sicknessOf(node)
            .map(Sickness::text)
            .orElse(
                "it must reach all nodes, accept Redis clients and not be drained, and the catalog"
                    + " needs a leader");
    return isDone
        ? new Verdict.Accepted(node + " is the primary")
        : new Verdict.Impossible(
            "%s has not become the primary: %s. See memdi status".formatted(node, why));
  }

  /** A node that the cluster no longer knows may still be in the catalog. */
  private CompletionStage<Verdict> removeGone(AdminCommand.RemoveGoneNode command) {
    return administration
        .execute(command)
        .thenCompose(verdict ->
            verdict instanceof Verdict.NotFound ? removeNode(command.node()) : answer(verdict));
  }

  private CompletionStage<Verdict> move(BiFunction<ClusterCatalog, Status.Cluster, Plan> planner) {
    return begin()
        .decide(
            "",
            current ->
                administration.cluster().thenApply(cluster -> planner.apply(current, cluster)),
            () -> impossible("another command moved a replica of this shard: try again"),
            "look at the moves before you try again");
  }

  private CompletionStage<Verdict> create(AdminCommand.CreateKeyspace command, boolean grows) {
    return command.eviction().isEmpty()
        ? keyspaces().create(command.keyspace(), command.engine(), Optional.empty(), grows)
        : createEvicting(command.keyspace(), command.engine(), command.eviction().get(), grows);
  }

  /** It never changes the policy of a keyspace that exists. */
  private CompletionStage<Verdict> createEvicting(
      Keyspace wanted, String engine, EvictionPolicy policy, boolean grows) {
    ClusterCatalog cached = parts.cache().get();
    String set = SettingEntries.values(cached).get(LiveSettings.evictionKey(wanted.name()));
    return cached
        .keyspaces()
        .named(wanted.name())
        .map(there -> set == null ? parts.live().eviction(there.keyspace()).text() : set)
        .filter(present -> !present.equals(policy.text()))
        .map(present ->
            impossible(
                "keyspace %s exists already with the policy %s: change it with memdi set"
                    .formatted(wanted.name(), present)))
        .orElseGet(() -> keyspaces().create(wanted, engine, Optional.of(policy), grows));
  }

  /** This node checks the value. All nodes then follow the catalog. */
  private CompletionStage<Verdict> writeSetting(String key, Optional<String> value) {
    Optional<String> problem = value.flatMap(given -> parts.live().problem(key, given));
    if (problem.isPresent()) {
      return impossible(problem.get());
    }
    Key entry = SettingEntries.keyOf(key);
    String done =
        value
            .map(given -> "%s = %s for the cluster".formatted(key, given))
            .orElse(key + " follows each node's own configuration again");
    CatalogClient client = begin();
    return client.write(
        value.isPresent()
            ? Operation.Set.of(entry, SettingEntries.entry(value.get()).toBytes())
            : Operation.Delete.of(entry),
        result ->
            result instanceof Result.Deleted deleted && !deleted.existed()
                ? answer(new Verdict.NotFound(key + " is not set for the cluster"))
                : client.acceptWhenSpread(result, done),
        () -> impossible(key + " has just changed: try again"),
        "look at the settings before you try again");
  }

  private <T> CompletionStage<T> askGenerations(
      Function<Consumer<T>, Generations.Command> question) {
    return Futures.of(answer -> parts.generations().tell(question.apply(answer)));
  }

  /** Starts the deadline of one command. */
  private CatalogClient begin() {
    return new CatalogClient(
        parts.router(), parts.cache(), this::catalogState, Deadline.after(timeout, clock));
  }

  private KeyspaceChanges keyspaces() {
    return new KeyspaceChanges(administration, begin(), parts.cluster(), parts.engines());
  }

  private KeyspaceReshardings resharding() {
    return new KeyspaceReshardings(begin(), parts.cluster(), parts.planner());
  }

  private KeyspaceFreezes freezes() {
    return new KeyspaceFreezes(parts.keyspaces(), timeout);
  }

  private UserChanges users() {
    return new UserChanges(begin(), clock, userGrowth, parts.live());
  }

  private NodeDrains drains() {
    return new NodeDrains(
        administration::cluster, begin(), clock, repeats, parts.cluster().leaderless());
  }

  @Override
  public CompletionStage<List<ClusterOperation>> operations(long from) {
    return known().thenApply(cached -> cached.operations(from));
  }

  /**
   * The cached catalog. A node that has just started has none yet, and reads the catalog itself.
   */
  private CompletionStage<ClusterCatalog> known() {
    ClusterCatalog cached = parts.cache().get();
    return cached.isKnown() ? CompletableFuture.completedFuture(cached) : begin().read("");
  }

  @Override
  public CompletionStage<CatalogState> catalogState() {
    return askGenerations(Generations.GetState::new);
  }

  @Override
  public CompletionStage<List<NodeUsage>> usage() {
    return administration.usage();
  }

  @Override
  public CompletionStage<ClusterPlacement> placement() {
    return administration
        .cluster()
        .thenCombine(
            administration.usage(),
            (cluster, usage) ->
                new PlacementView(parts.cache().get(), cluster, usage, parts.cluster().leaderless())
                    .placement());
  }

  /**
   * Falls back to the cached catalog while the catalog can't be read. Fails if that shows no moves:
   * one may have begun since, and a client may be waiting for its end.
   */
  @Override
  public CompletionStage<List<ReplicaMove>> moves() {
    return begin()
        .read(ClusterCatalog.SHARD)
        .thenCompose(this::openMoves)
        .exceptionallyCompose(failure ->
            openMoves(parts.cache().get())
                .thenCompose(moves ->
                    moves.isEmpty()
                        ? CompletableFuture.failedFuture(failure)
                        : CompletableFuture.completedFuture(moves)));
  }

  private CompletionStage<List<ReplicaMove>> openMoves(ClusterCatalog known) {
    return administration
        .cluster()
        .thenCombine(
            administration.usage(), (cluster, usage) -> ReplicaMoves.open(known, cluster, usage));
  }

  @Override
  public CompletionStage<List<ReshardingStatus>> reshardings() {
    ClusterCatalog cached = parts.cache().get();
    return CompletableFuture.completedFuture(
        cached.isKnown() ? ReshardingEntries.statuses(cached, parts.cluster()) : List.of());
  }

  @Override
  public CompletionStage<Verdict> planResharding(String keyspace, int shards) {
    return parts.router().knowsCluster()
        ? resharding().dryRun(keyspace, shards)
        : impossible(ClusterLimits.NOT_JOINED.message());
  }

  @Override
  public CompletionStage<List<ClusterSetting>> settings() {
    return known().thenApply(SettingEntries::list);
  }

  @Override
  public String engineOf(Keyspace keyspace) {
    return parts.engines().engineOf(keyspace);
  }

  @Override
  public CompletionStage<Map<String, StoredData>> storedData() {
    return administration.storedData();
  }

  @Override
  public CompletionStage<Map<String, StoredData>> dropUnusedData(String keyspace) {
    return administration.dropUnusedData(keyspace);
  }

  @Override
  public void record(String user, String action, String target) {
    if (repeats.take(action, target)) {
      parts.writer().tell(new CatalogWriter.RecordOperation(user, action, target));
    }
  }

  @Override
  public CompletionStage<Status.Node> node() {
    return administration.node();
  }

  @Override
  public CompletionStage<Status.Cluster> cluster() {
    return administration.cluster().thenApply(this::withRemovals);
  }

  @Override
  public CompletionStage<ClusterHealth> health(int replicas) {
    return administration
        .health(replicas)
        .thenApply(this::withFilesOfUsers)
        .thenApply(health -> withWarnings(health, ChangedCategories.warnings(parts.live().users())))
        .thenCombine(reshardingWarnings(), CatalogAdministration::withWarnings);
  }

  private CompletionStage<List<String>> reshardingWarnings() {
    return reshardings()
        .thenApply(all ->
            all.stream().map(ReshardingStatus::warning).filter(it -> !it.isEmpty()).toList());
  }

  private static ClusterHealth withWarnings(ClusterHealth health, List<String> warnings) {
    for (String warning : warnings) {
      health = health.withWarning(warning);
    }
    return health;
  }

  private ClusterHealth withFilesOfUsers(ClusterHealth health) {
    Collection<List<String>> groups = SettingEntries.byFileOfUsers(parts.cache().get());
    return groups.size() < 2
        ? health
        : health.withWarning(
            "The files of users differ between the nodes %s. Copy one file to all nodes."
                .formatted(
                    groups.stream()
                        .map(names -> String.join(", ", names))
                        .collect(Collectors.joining(" and "))));
  }

  @Override
  public CompletionStage<Optional<EngineUsage>> engine() {
    return administration.engine();
  }

  @Override
  public CompletionStage<Optional<String>> probe(Probe probe) {
    return administration.probe(probe);
  }

  @Override
  public CompletionStage<List<Status.Node>> nodes() {
    return administration.nodes();
  }

  @Override
  public CompletionStage<Boolean> isServing(Keyspace keyspace) {
    return administration.isServing(keyspace);
  }

  /**
   * Marks nodes that drain before their removal. Administrators learn of it only after the drain.
   */
  private Status.Cluster withRemovals(Status.Cluster cluster) {
    ClusterCatalog cached = parts.cache().get();
    return new Status.Cluster(
        cluster.nodes().stream()
            .map(node ->
                node.state().equals("up") && NodeEntries.isLeaving(cached.node(node.id().name()))
                    ? new Status.Member(
                        node.id(),
                        node.address(),
                        node.http(),
                        "removing",
                        node.reachable(),
                        node.holdsData())
                    : node)
            .toList(),
        cluster.shards());
  }

  @Override
  public CompletionStage<Status.Losses> losses() {
    return administration.losses();
  }
}
