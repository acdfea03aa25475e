package dev.memdi.node.partition;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.ClusterView;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.jdk.Futures;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.replication.CatalogMembers;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.Router;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** This node's part in the keyspaces without leaders. */
public final class LeaderlessPartitions {
  private final ActorContext<?> context;
  private final NodeParts parts;
  private final MessageSender sender;
  private final SequencerKeyspace sequencer;
  private final PartitionBudget budget;
  private final List<KeyspacePartitions> keyspaces = new ArrayList<>();
  private final List<Router> configured;
  private Optional<Router> catalog = Optional.empty();
  private ClusterView view = ClusterView.EMPTY;
  private Optional<CatalogMembers> members = Optional.empty();

  /** Starts those in the configuration. */
  public LeaderlessPartitions(ActorContext<?> context, NodeParts parts, MessageSender sender) {
    this.context = context;
    this.parts = parts;
    this.sender = sender;
    this.budget = new PartitionBudget(parts.settings());
    this.sequencer =
        new SequencerKeyspace(
            context.getSystem(),
            parts.settings().cluster().keyspaces(),
            () -> parts.limits().level() != ClusterLimits.UNKNOWN);
    this.configured =
        parts.settings().cluster().leaderless().stream()
            .map(keyspace -> start(keyspace, false).router(keyspace))
            .toList();
  }

  /**
   * @param isInitial see {@link PartitionPlan}
   */
  public KeyspacePartitions start(LeaderlessKeyspace keyspace, boolean isInitial) {
    KeyspacePartitions started =
        new KeyspacePartitions(
            context, parts, sender, sequencer, keyspace, budget.start(keyspace), isInitial);
    keyspaces.add(started);
    if (!view.nodes().isEmpty()) {
      started.viewChanged(view);
    }
    members.ifPresent(started::membersChanged);
    catalog.ifPresent(started::agree);
    return started;
  }

  /** Deletes a keyspace. Returns an actor for each partition, which stops when that is gone. */
  public List<ActorRef<?>> drop(KeyspacePartitions dropped) {
    keyspaces.remove(dropped);
    return dropped.drop();
  }

  /** The partitions of a dropped keyspace have ended. */
  public void ended(KeyspacePartitions dropped) {
    sequencer.forget(dropped.decisions());
    budget.ended();
  }

  /**
   * Connects to the catalog, which has the replica assignments.
   *
   * @param administration creates the sequencer's keyspace
   * @param sequencerRouter the router of that keyspace, once it exists
   */
  public void agree(
      Router catalogRouter,
      ClusterAdministration administration,
      Supplier<Optional<Router>> sequencerRouter) {
    sequencer.createWith(administration, sequencerRouter);
    catalog = Optional.of(catalogRouter);
    keyspaces.forEach(keyspace -> keyspace.agree(catalogRouter));
  }

  public void viewChanged(ClusterView changed) {
    view = changed;
    keyspaces.forEach(keyspace -> keyspace.viewChanged(view));
  }

  /** The catalog also has the nodes that are stopped or dead. */
  public void catalogChanged(ClusterCatalog changed) {
    Set<String> nodes = new TreeSet<>();
    Set<String> removed = new TreeSet<>();
    changed
        .nodes()
        .forEach((name, node) -> (NodeEntries.isHolder(node) ? nodes : removed).add(name));
    CatalogMembers now = new CatalogMembers(nodes, removed);
    if (!nodes.isEmpty() && !members.equals(Optional.of(now))) {
      members = Optional.of(now);
      keyspaces.forEach(keyspace -> keyspace.membersChanged(now));
    }
  }

  /** Prepares the node's stop: the partitions save their writes, and send the unsent ones. */
  public void settle(ActorRef<Done> replyTo) {
    var saved = Futures.all(partitions().stream().map(LeaderlessPartitions::shutDown));
    var _ = saved.thenRun(() -> replyTo.tell(Done.getInstance()));
  }

  private static CompletableFuture<Done> shutDown(ActorRef<PartitionCommand> partition) {
    return Futures.of(done ->
        partition.tell(new PartitionLogMessage.Shutdown(() -> done.accept(Done.getInstance()))));
  }

  public List<ActorRef<PartitionCommand>> partitions() {
    return keyspaces.stream().flatMap(keyspace -> keyspace.partitions().stream()).toList();
  }

  /** The routers of the keyspaces in the configuration. */
  public List<Router> configured() {
    return configured;
  }
}
