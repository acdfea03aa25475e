package dev.memdi.node.parts;

import dev.memdi.admin.MembershipActions;
import dev.memdi.admin.NodeReport;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Status;
import dev.memdi.catalog.rebuild.GenerationRules;
import dev.memdi.cluster.transport.DirectTransport;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.node.storage.CatalogFiles;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.placement.NodeDescription;
import dev.memdi.raft.core.SafetyRules;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.store.StoreListener;
import dev.memdi.store.StoreRules;
import dev.memdi.store.capacity.DataMemory;
import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The dependencies of a node's actors.
 *
 * @param board reports on the replicas, as {@code replicaListener} and {@code storeListeners} see
 *     them
 * @param memory the memory that the data of all shards takes; the listeners keep it up to date
 * @param limits the writes that the cluster refuses at the moment
 * @param membership removes nodes from the cluster when an operator asks for it
 * @param cpuLoad the share of CPU time that all processes used since the last call, from 0 to 1;
 *     negative if it is unknown
 * @param transport sends the messages of the data path to other nodes, where there is a link
 * @param keyspaceRecords keeps the keyspaces that are created at run time
 * @param orderlyStart whether one node bootstraps a new shard and one campaigns at once, while the
 *     others wait. Otherwise all compete, which tests use
 * @param hasCatalog whether the node takes part in the cluster's catalog
 * @param catalogFiles the node's files about the catalog, if it has a disk
 * @param generations decides which catalog is valid after one was lost
 * @param description the node's report to the balancer; empty for a node that never balances
 */
public record NodeParts(
    Peer self,
    LiveSettings live,
    Clock clock,
    RandomGenerator random,
    SafetyRules rules,
    StoreRules storeRules,
    ReplicaListener replicaListener,
    IntFunction<StoreListener> storeListeners,
    NodeReport board,
    Supplier<Status.NodeLosses> losses,
    DataMemory memory,
    ClusterLimits limits,
    DoubleSupplier cpuLoad,
    MembershipActions membership,
    DirectTransport transport,
    KeyspaceRecords keyspaceRecords,
    boolean orderlyStart,
    boolean hasCatalog,
    Optional<CatalogFiles> catalogFiles,
    GenerationRules generations,
    Optional<Supplier<NodeDescription>> description,
    KeyspaceEngines engines) {
  /** The name of the system actor that is the parent of a node's actors. */
  public static final String GUARDIAN = "memdi";

  /** The configuration has this key only in memdi's own process. */
  public static final String OWNS_HEAP = "memdi-owns-heap";

  /**
   * Lets a node's account count its data, and lend to the copies of reshardings.
   *
   * @param ownsHeap false beside an application, whose memory the reserve may be
   */
  public static void count(DataMemory memory, MemoryAccount account, boolean ownsHeap) {
    account.countData(memory::used);
    account.countLoan(memory::loan, memory::borrowed);
    account.recallsAtOnceIf(memory::lendsOnlyToRetiredShards);
    if (ownsHeap) {
      memory.lend(
          account.rules().lendable(), account.child(Use.RESHARDING)::limit, account::isHeapFull);
    }
  }

  /** Updates the limits that depend on the other nodes. */
  public void limitsFollow(ClusterView view) {
    live.viewChanged(view);
    memory.viewChanged(view);
    limits.viewChanged(view);
  }

  /** A replica may have the identity of an earlier process of its node, so names are compared. */
  public boolean isThisNode(Optional<Peer> leader) {
    return leader.filter(peer -> peer.id().name().equals(self.id().name())).isPresent();
  }

  public Settings settings() {
    return live.get();
  }
}
