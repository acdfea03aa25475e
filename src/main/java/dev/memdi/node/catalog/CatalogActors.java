package dev.memdi.node.catalog;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.NodeAdministration;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.CatalogFileWriter;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.RemovalStarter;
import dev.memdi.catalog.SettingsFollower;
import dev.memdi.catalog.command.CatalogAdministration;
import dev.memdi.catalog.entry.CachedCatalog;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.ReshardingEntries;
import dev.memdi.catalog.entry.UserEntries;
import dev.memdi.catalog.rebuild.Generations;
import dev.memdi.catalog.rebuild.PersistedGeneration;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.ClusterSettings;
import dev.memdi.config.PlacementConfig;
import dev.memdi.config.UserFeed;
import dev.memdi.node.logging.LogLevels;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.shard.ShardSpawner;
import dev.memdi.node.shard.ShardedKeyspace;
import dev.memdi.node.storage.CatalogFiles;
import dev.memdi.placement.Balancer;
import dev.memdi.placement.NodeDescription;
import dev.memdi.placement.PrimaryMonitor;
import dev.memdi.placement.core.PlacementSettings;
import dev.memdi.resharding.ReshardingDriver;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.Primary;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.ShardRouter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The actors of the catalog on this node.
 *
 * @param generations decides which catalog is valid after one was lost
 * @param removals starts the removal of nodes that operators remove
 * @param router the router of the catalog's keyspace
 * @param follower applies the cluster-wide settings
 * @param monitor keeps {@code primary} current
 * @param cached this node's cached catalog
 */
public record CatalogActors(
    CatalogReplica shard,
    ActorRef<Generations.Command> generations,
    ActorRef<CatalogWriter.Command> writer,
    ActorRef<RemovalStarter.Command> removals,
    ActorRef<SettingsFollower.Command> follower,
    Optional<ActorRef<Balancer.Command>> balancer,
    Optional<ActorRef<CatalogFileWriter.Command>> fileWriter,
    ActorRef<PrimaryMonitor.Command> monitor,
    ActorRef<ReshardingDriver.Command> driver,
    Primary primary,
    Router router,
    CachedCatalog cached,
    Supplier<CompletableFuture<Verdict>> erasure,
    NodeParts parts) {
  /** The parts of the node that the {@link PrimaryMonitor} serves and uses. */
  public record ForPrimary(Primary primary, Peers peers, Consumer<LeaderPreference> preferences) {}

  /**
   * Starts the actors.
   *
   * @param administration removes nodes at once
   * @param restored receives the cached catalog on the disk, if there is one
   */
  public static CatalogActors spawn(
      EventContext<?, CatalogReplica.Event> events,
      NodeParts parts,
      ShardSpawner spawner,
      Function<ShardGeneration, Optional<ShardRouter>> shardRouters,
      NodeAdministration administration,
      ForPrimary forPrimary,
      Supplier<CompletableFuture<Verdict>> erasure,
      Consumer<ClusterCatalog> restored) {
    ActorContext<?> context = events.actor();
    Optional<ClusterCatalog> stored =
        parts.catalogFiles().map(CatalogFiles::cached).flatMap(CatalogFileWriter::read);
    ClusterCatalog cached = stored.orElse(ClusterCatalog.NONE);
    Optional<CatalogFile> noted = parts.catalogFiles().map(CatalogFiles::generation);
    PersistedGeneration note =
        noted.map(file -> PersistedGeneration.read(file, cached)).orElse(PersistedGeneration.FIRST);
    CatalogReplica shard = new CatalogReplica(events, spawner, parts, note.generation(), stored);
    ActorRef<Generations.Command> generations = spawnGenerations(events, parts, note, cached);
    Router router = shard.router();
    ActorRef<CatalogWriter.Command> writer =
        context.spawn(
            CatalogWriter.create(router, parts.self().id().name(), parts.clock()),
            "catalog-writer");
    ActorRef<RemovalStarter.Command> removals =
        context.spawn(
            RemovalStarter.create(
                parts.clock(), parts.settings().cluster().leaderless(), administration::removeNode),
            "removals");
    ActorRef<SettingsFollower.Command> settings =
        context.spawn(
            SettingsFollower.create(parts.live(), LogLevels.ofProcess(), router, parts.self().id()),
            "settings");
    // not the assignments: replicas may have moved since, and would be moved back
    stored.ifPresent(catalog -> {
      settings.tell(new SettingsFollower.CatalogChanged(catalog));
      parts.live().users().assume(UserEntries.all(catalog));
      parts.board().catalogRestored();
      restored.accept(catalog);
    });
    generations.tell(new Generations.FindUsers(parts.live().users()));
    Optional<ActorRef<Balancer.Command>> balancer =
        parts
            .description()
            .map(description -> Balancer.create(balancerParts(parts, description, router)))
            .map(behavior -> context.spawn(behavior, Balancer.NAME));
    return new CatalogActors(
        shard,
        generations,
        writer,
        removals,
        settings,
        balancer,
        spawnFileWriter(context, parts, router),
        PrimaryMonitor.spawn(context, monitorParts(parts, forPrimary, router)),
        spawnDriver(context, parts, router, forPrimary.peers(), shardRouters, spawner),
        forPrimary.primary(),
        router,
        new CachedCatalog(cached),
        erasure,
        parts);
  }

  private static ActorRef<ReshardingDriver.Command> spawnDriver(
      ActorContext<?> context,
      NodeParts parts,
      Router router,
      Peers peers,
      Function<ShardGeneration, Optional<ShardRouter>> shardRouters,
      ShardSpawner spawner) {
    var own =
        new ReshardingDriver.Parts(
            parts.clock(),
            parts.settings().cluster(),
            parts.settings().placement().resharding(),
            parts.storeRules().resharding(),
            router,
            peers,
            shardRouters,
            spawner.copies(),
            new OwnSpace(parts, shardRouters)::measure,
            keyspace -> ShardedKeyspace.mayBeginWithOneShard(parts, keyspace));
    return context.spawn(ReshardingDriver.create(own), "resharding-driver");
  }

  private static Optional<ActorRef<CatalogFileWriter.Command>> spawnFileWriter(
      ActorContext<?> context, NodeParts parts, Router router) {
    return parts
        .catalogFiles()
        .map(files -> CatalogFileWriter.create(files.cached(), router, parts.self().id()))
        .map(behavior -> context.spawn(behavior, "catalog-keeper", DispatcherSelector.blocking()));
  }

  private static ActorRef<Generations.Command> spawnGenerations(
      EventContext<?, CatalogReplica.Event> events,
      NodeParts parts,
      PersistedGeneration note,
      ClusterCatalog cached) {
    Generations.Parts own =
        new Generations.Parts(
            parts.self().id(),
            parts.settings().cluster().expect(),
            parts.clock(),
            parts.generations(),
            parts.catalogFiles().map(CatalogFiles::generation),
            valid -> events.tell(new CatalogReplica.Valid(valid)));
    return events
        .actor()
        .spawn(
            Generations.create(own, note, cached), Generations.NAME, DispatcherSelector.blocking());
  }

  /**
   * Handles an event of this node's replica.
   *
   * @param announce passes a new catalog to the rest of the node, and then sends {@link
   *     CatalogReplica.Followed}
   */
  public void on(CatalogReplica.Event event, Consumer<ClusterCatalog> announce) {
    switch (event) {
      case CatalogReplica.Valid(var generation) ->
          shard.follow(generation).ifPresent(generations::tell);
      case CatalogReplica.Ended(var replica) -> shard.ended(replica).ifPresent(generations::tell);
      case CatalogReplica.LeaderChanged(var change) ->
          leaderChanged(parts.isThisNode(change.leader()));
      case CatalogReplica.Received(int generation, ClusterCatalog catalog) -> {
        if (shard.received(generation, catalog)) {
          changed(catalog);
          announce.accept(catalog);
        }
      }
      case CatalogReplica.Followed(ClusterCatalog catalog) -> {
        // not earlier: other nodes conclude from the revision that this node serves a new keyspace
        afterwards(() -> generations.tell(new Generations.CatalogChanged(catalog)));
        cached.changed(catalog);
        if (catalog.has(parts.self().id())) {
          Seats own = catalog.assignments().getOrDefault(Keyspaces.SYSTEM_SHARD, Seats.ANYWHERE);
          parts.board().catalogCached(own);
        }
      }
    }
  }

  /** Runs {@code next} when the settings and users so far are in force and on the disk. */
  private void afterwards(Runnable next) {
    Runnable applied = () -> follower.tell(new SettingsFollower.Afterwards(next));
    fileWriter.ifPresentOrElse(
        disk -> disk.tell(new CatalogFileWriter.Afterwards(applied)), applied);
  }

  private void changed(ClusterCatalog catalog) {
    UserFeed feed = parts.live().users();
    // a catalog that resumes from the cache has caught up once it lists this process
    if (feed.users().isEmpty() || catalog.has(parts.self().id())) {
      feed.follow(UserEntries.all(catalog));
    } else {
      feed.assume(UserEntries.all(catalog));
    }
    monitor.tell(new PrimaryMonitor.CatalogChanged(catalog));
    writer.tell(new CatalogWriter.CatalogChanged(catalog));
    removals.tell(new RemovalStarter.CatalogChanged(catalog));
    driver.tell(new ReshardingDriver.CatalogChanged(catalog));
    follower.tell(new SettingsFollower.CatalogChanged(catalog));
    fileWriter.ifPresent(disk -> disk.tell(new CatalogFileWriter.CatalogChanged(catalog)));
    balancer.ifPresent(present -> present.tell(new Balancer.CatalogChanged(catalog)));
  }

  private static PrimaryMonitor.Parts monitorParts(
      NodeParts parts, ForPrimary node, Router router) {
    return new PrimaryMonitor.Parts(
        parts.clock(),
        nodes -> parts.settings().gathersLeaders(nodes),
        parts.settings().cluster().keyspaces(),
        router,
        node.peers(),
        node.primary(),
        node.preferences());
  }

  private static Balancer.Parts balancerParts(
      NodeParts parts, Supplier<NodeDescription> description, Router router) {
    ClusterSettings cluster = parts.settings().cluster();
    return new Balancer.Parts(
        parts.self().id().name(),
        parts.clock(),
        description,
        catalog -> keyspaces(cluster.keyspaces(), catalog),
        cluster.replicas(),
        () -> placement(parts.settings().placement()),
        router,
        cluster.leaderless(),
        parts.board().findings());
  }

  private static List<Keyspace> keyspaces(Keyspaces configured, ClusterCatalog catalog) {
    List<Keyspace> all = new ArrayList<>(catalog.keyspaces().allGenerations(configured));
    all.add(configured.system());
    return all;
  }

  private static PlacementSettings placement(PlacementConfig config) {
    return new PlacementSettings(
        config.replaceInMemoryAfter(),
        config.replaceOnDiskAfter(),
        config.balance(),
        config.reportInterval());
  }

  public void viewChanged(ClusterView view) {
    monitor.tell(new PrimaryMonitor.ViewChanged(view));
    generations.tell(new Generations.ViewChanged(view));
    writer.tell(new CatalogWriter.ViewChanged(view));
    removals.tell(new RemovalStarter.ViewChanged(view));
    driver.tell(new ReshardingDriver.ViewChanged(view));
    balancer.ifPresent(present -> present.tell(new Balancer.ViewChanged(view)));
  }

  /** That process has certainly ended. */
  public void processEnded(NodeId node) {
    writer.tell(new CatalogWriter.ProcessEnded(node));
    monitor.tell(new PrimaryMonitor.Crashed(node));
  }

  private void leaderChanged(boolean isThisNode) {
    monitor.tell(new PrimaryMonitor.LeaderChanged(isThisNode));
    writer.tell(new CatalogWriter.LeaderChanged(isThisNode));
    removals.tell(new RemovalStarter.LeaderChanged(isThisNode));
    driver.tell(new ReshardingDriver.LeaderChanged(isThisNode));
    balancer.ifPresent(present -> present.tell(new Balancer.LeaderChanged(isThisNode)));
  }

  /** The nodes that should hold the replicas of each shard, as this node knows it. */
  public Map<Integer, Seats> assignments() {
    return cached.get().assignments();
  }

  public List<ReshardingStatus> reshardings() {
    return ReshardingEntries.statuses(cached.get(), parts.settings().cluster());
  }

  public int missingNodes() {
    return ReshardingEntries.missingNodes(cached.get(), parts.settings().cluster());
  }

  /** Adds the catalog's operations to an administration. */
  public ClusterAdministration addTo(NodeAdministration administration, Routers keyspaces) {
    return new CatalogAdministration(
        administration,
        new CatalogAdministration.Parts(
            cached,
            generations,
            writer,
            router,
            keyspaces,
            parts.live(),
            parts.settings().cluster(),
            parts.engines(),
            primary,
            ReshardingDriver.planner(driver),
            erasure,
            parts.clock()));
  }
}
