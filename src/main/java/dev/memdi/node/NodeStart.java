package dev.memdi.node;

import dev.memdi.api.ClusterView;
import dev.memdi.catalog.rebuild.GenerationRules;
import dev.memdi.cluster.admission.AdmissionController;
import dev.memdi.cluster.discovery.ClusterMemory;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.metrics.StatusBoard;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.parts.SystemClock;
import dev.memdi.node.startup.NodeCapacity;
import dev.memdi.node.storage.CatalogFiles;
import dev.memdi.node.storage.CatalogOnDisk;
import dev.memdi.node.storage.IdentityOnDisk;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.node.storage.RememberedCluster;
import dev.memdi.placement.NodeDescription;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.store.StoreRules;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Starts the actors of a node. */
public final class NodeStart {
  private static final Duration STARTS_WITHIN = Duration.ofSeconds(30);

  private final ActorSystem<?> system;
  private final Peer self;
  private final LiveSettings live;
  private final Settings settings;
  private final StatusBoard board;

  /**
   * @param settings as the node starts
   */
  public NodeStart(
      ActorSystem<?> system, Peer self, LiveSettings live, Settings settings, StatusBoard board) {
    this.system = system;
    this.self = self;
    this.live = live;
    this.settings = settings;
    this.board = board;
  }

  /**
   * Starts them, and joins the cluster.
   *
   * @param keyspaceRecords notes keyspaces that are created or dropped while the node runs
   */
  public NodeGuardian.Sessions start(
      SafetyRules safety, StoreRules storeRules, KeyspaceRecords keyspaceRecords) {
    SystemClock clock = new SystemClock();
    ClusterAdapter cluster = new ClusterAdapter(system, self.id(), clock, settings.cluster());
    ActorRef<AdmissionController.Command> gatekeeper = cluster.guard(identity(), board.findings());
    Optional<CatalogFiles> catalog = CatalogOnDisk.of(system, settings);
    ClusterMemory memory =
        settings.cluster().discovery().findsOthers()
            ? RememberedCluster.of(system, self.id(), settings, catalog)
            : ClusterMemory.NONE;
    NodeParts parts =
        new NodeParts(
            self,
            live,
            clock,
            new SplittableRandom(self.id().incarnation()),
            safety,
            storeRules,
            board,
            board::storeListener,
            board,
            board::losses,
            board.memory(),
            board.limits(),
            CpuLoad::ofMachine,
            cluster.membershipActions(),
            cluster.transport(),
            keyspaceRecords,
            /* orderlyStart= */ true,
            /* hasCatalog= */ true,
            catalog,
            GenerationRules.SOUND,
            Optional.of(this::describe));
    ActorRef<NodeGuardian.Command> guardian =
        system.systemActorOf(
            NodeGuardian.create(parts),
            NodeGuardian.NAME,
            DispatcherSelector.fromConfig(Settings.DATA_PATH));
    cluster.follow(guardian, gatekeeper, memory);
    new PlannedStop(system, guardian, board::node, cluster).prepare();
    NodeGuardian.Sessions sessions = sessions(guardian);
    cluster.started();
    return sessions;
  }

  private AdmissionController.Node identity() {
    return new AdmissionController.Node(
        self.id(),
        self.address(),
        settings.cluster().discovery().clusterName(),
        settings.cluster().expect(),
        settings.node().storage().restored(),
        IdentityOnDisk.of(system, settings));
  }

  private NodeDescription describe(ClusterView view) {
    PlacementReport report = board.placement(view);
    return new NodeDescription(
        settings.node().zone(), new NodeCapacity(settings).with(report.used()), report);
  }

  private NodeGuardian.Sessions sessions(ActorRef<NodeGuardian.Command> guardian) {
    CompletableFuture<NodeGuardian.Sessions> answer = new CompletableFuture<>();
    ActorRef<NodeGuardian.Sessions> asking =
        system.systemActorOf(
            Behaviors.receiveMessage(sessions -> {
              answer.complete(sessions);
              return Behaviors.stopped();
            }),
            "memdi-start",
            Props.empty());
    guardian.tell(new NodeGuardian.DescribeSessions(asking));
    return answer.orTimeout(STARTS_WITHIN.toSeconds(), TimeUnit.SECONDS).join();
  }
}
