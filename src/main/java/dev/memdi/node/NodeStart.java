package dev.memdi.node;

import com.sun.management.OperatingSystemMXBean;
import dev.memdi.access.Access;
import dev.memdi.api.EngineUsage;
import dev.memdi.catalog.rebuild.GenerationRules;
import dev.memdi.cluster.admission.AdmissionController;
import dev.memdi.cluster.discovery.ClusterMemory;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.metrics.StatusBoard;
import dev.memdi.node.parts.KeyspaceEngines;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.parts.SystemClock;
import dev.memdi.node.startup.NodeProof;
import dev.memdi.node.storage.CatalogFiles;
import dev.memdi.node.storage.CursorCounter;
import dev.memdi.node.storage.IdentityOnDisk;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.node.storage.RememberedCluster;
import dev.memdi.placement.NodeDescription;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.command.NodeCursors;
import dev.memdi.store.StoreRules;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.slf4j.LoggerFactory;

/**
 * Starts the actors of a node.
 *
 * @param settings those in force at the start
 */
public record NodeStart(
    ActorSystem<?> system,
    Peer self,
    LiveSettings live,
    Settings settings,
    StatusBoard board,
    Access access) {
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

  /**
   * Starts them, and joins the cluster.
   *
   * @param keyspaceRecords notes keyspaces that are created or dropped while the node runs
   */
  public NodeGuardian.Sessions start(
      SafetyRules safety,
      StoreRules storeRules,
      KeyspaceRecords keyspaceRecords,
      KeyspaceEngines engines) {
    NodeProof proof = new NodeProof(system.settings().config(), settings);
    proof.markDirectory();
    proof.warning().ifPresent(LoggerFactory.getLogger(NodeStart.class)::warn);
    live.listen(() -> board.limits().setStandby(live.isStandby()));
    board.findings().watch(() -> proof.findings(access));
    SystemClock clock = new SystemClock();
    ClusterAdapter cluster = new ClusterAdapter(system, self.id(), clock, settings);
    ActorRef<AdmissionController.Command> admission =
        cluster.startAdmission(identity(proof), board.findings());
    Optional<CatalogFiles> catalog = CatalogFiles.of(system, settings);
    ClusterMemory memory =
        settings.cluster().discovery().findsOthers()
            ? RememberedCluster.of(system, self.id(), settings, catalog)
            : ClusterMemory.NONE;
    CursorCounter.resume(
        system, settings, NodeCursors.of(system).numbers(), self.id().incarnation());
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
            NodeStart::cpuLoad,
            cluster,
            cluster.transport(),
            keyspaceRecords,
            /* orderlyStart= */ true,
            /* hasCatalog= */ true,
            catalog,
            GenerationRules.SOUND,
            Optional.of(this::describe),
            engines);
    StartWait wait = new StartWait(system, REPORT_INTERVAL);
    DispatcherSelector dataPath = DispatcherSelector.fromConfig(Settings.DATA_PATH);
    ActorRef<NodeGuardian.Command> guardian =
        system.systemActorOf(wait.observe(NodeGuardian.create(parts)), NodeGuardian.NAME, dataPath);
    cluster.follow(guardian, admission, memory, board.findings());
    NodeGuardian.Sessions sessions = wait.await(guardian, dataPath);
    new PlannedStop(system, guardian, board::node, cluster, sessions.leaders().primary()).prepare();
    cluster.started();
    return sessions;
  }

  private AdmissionController.Node identity(NodeProof proof) {
    return new AdmissionController.Node(
        self.id(),
        self.address(),
        settings.cluster().discovery().clusterName(),
        settings.cluster().expect(),
        settings.node().storage().restored(),
        settings.node().holdsData(),
        IdentityOnDisk.of(system, settings),
        () -> proof.users(access));
  }

  private NodeDescription describe() {
    PlacementReport report = board.placement();
    return new NodeDescription(settings.node().zone(), capacity(report.used()), report);
  }

  /**
   * The space that the replicas may take, which leaves the engines' reserve free. A disk that
   * reports no free space counts as full.
   */
  private Space capacity(Space used) {
    NodeSettings.Storage storage = settings.node().storage();
    boolean isOnDisk = settings.cluster().keyspaces().areOnDisk() && storage.isEmbedded();
    Optional<Long> reserve = board.engine().map(EngineUsage::reserve);
    long disk =
        isOnDisk || reserve.isPresent()
            ? Math.max(
                0, used.disk() + new File(storage.data()).getUsableSpace() - reserve.orElse(0L))
            : Long.MAX_VALUE;
    return new Space(settings.limits().memory(), disk);
  }

  private static double cpuLoad() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean machine
        ? machine.getCpuLoad()
        : -1;
  }
}
