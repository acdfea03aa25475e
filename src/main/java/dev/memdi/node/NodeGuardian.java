package dev.memdi.node;

import dev.memdi.admin.Administrator;
import dev.memdi.admin.AdministratorClient;
import dev.memdi.admin.NodeRefs;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Quota;
import dev.memdi.api.Seats;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.NodeEntries;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.PeerReceiver;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.transport.LargeMessageReceiver;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.edge.http.admin.NodeAccounts;
import dev.memdi.node.catalog.CatalogActors;
import dev.memdi.node.catalog.CatalogReplica;
import dev.memdi.node.erasure.Erasure;
import dev.memdi.node.erasure.NodeErasure;
import dev.memdi.node.partition.LeaderlessPartitions;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.shard.LogsSettled;
import dev.memdi.node.shard.MissingShardRecords;
import dev.memdi.node.shard.NodeKeyspaces;
import dev.memdi.node.shard.PeerKeyspaces;
import dev.memdi.node.shard.ShardSpawner;
import dev.memdi.pubsub.Channels;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.wire.WireSerializer;
import dev.memdi.routing.BlockedClients;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Routers;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.command.NodeCursors;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The parent of a node's actors: for each shard, a replica and this node's session. It receives
 * views of the cluster from Pekko Cluster, or from the simulator in tests.
 *
 * <pre>
 *   /system/memdi
 *     ├─ shard-0 … shard-n      replicas (dev.memdi.raft)
 *     ├─ session-0 … session-n  this node's requests (dev.memdi.routing)
 *     ├─ catalog, …             the cluster's nodes and operations (dev.memdi.catalog)
 *     ├─ balancer               where replicas belong (dev.memdi.placement)
 *     ├─ primary                the node that clients should use (dev.memdi.placement)
 *     ├─ administrator          commands of operators (dev.memdi.admin)
 *     └─ bulk                   large messages from other nodes (dev.memdi.cluster)
 * </pre>
 */
public final class NodeGuardian extends Actor<NodeGuardian.Command> {
  /** The name of the guardian, which is the first part of the path of all its children. */
  public static final String NAME = NodeParts.GUARDIAN;

  public sealed interface Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  /** Removes these incarnations from every shard, because an operator asked for it. */
  public record RemoveNodes(SortedSet<NodeId> nodes) implements Command {}

  /** A node has accepted a connection. */
  public record ConnectionOpened(NodeId node) implements Command {}

  /** The connection to a node closed. */
  public record ConnectionLost(NodeId node) implements Command {}

  /** That process has certainly ended. */
  public record NodeCrashed(NodeId node) implements Command {}

  record PreferenceChanged(LeaderPreference preference) implements Command {}

  /** The node is stopping: transfer all leaderships, and do not become leader again. */
  public record StepAside() implements Command {}

  /**
   * The last step of a stop, after {@link StepAside}: the replicas acknowledge nothing more, and
   * make durable what they have acknowledged.
   */
  public record Settle(ActorRef<Done> replyTo) implements Command {}

  /** The node stops. {@code then} runs when its sessions have confirmed or returned all pops. */
  public record SettlePops(Runnable then) implements Command {}

  /** Sends {@link ShardSession.Finish} to all sessions. One that expects an outcome suffices. */
  public record FinishRequests(Consumer<Boolean> expectsOutcome) implements Command {}

  /**
   * The replica assignments, by the number of the shard. A shard without one may be on any nodes.
   *
   * @param draining the names of nodes that an operator wants empty
   */
  public record AssignmentsChanged(Map<Integer, Seats> assignments, SortedSet<String> draining)
      implements Command {
    private Seats of(int shard) {
      return assignments.getOrDefault(shard, Seats.ANYWHERE).withDraining(draining);
    }
  }

  /** The keyspaces that were created at run time, as the catalog has them. */
  public record KeyspacesChanged(CreatedKeyspaces keyspaces) implements Command {}

  /** The quotas of the keyspaces in {@code memdi.keyspaces}, by name. Others have none. */
  public record QuotasChanged(Map<String, Quota> quotas) implements Command {}

  record ShardEvent(NodeKeyspaces.Event event) implements Command {}

  record RecordEvent(MissingShardRecords.Event event) implements Command {}

  record PeerEvent(PeerKeyspaces.Event event) implements Command {}

  record CatalogEvent(CatalogReplica.Event event) implements Command {}

  record Erase(Erasure run) implements Command {}

  /** Requests the actors that serve this node's clients. */
  public record DescribeSessions(ActorRef<Sessions> replyTo) implements Command {}

  /**
   * The actors that serve this node's clients.
   *
   * @param routers of all keyspaces, as they are created, resharded and dropped
   * @param catalog empty if the node has none
   */
  public record Sessions(
      Routers routers,
      ActorRef<Administrator.Command> administrator,
      Channels channels,
      LeaderDirectory leaders,
      Optional<CatalogActors> catalog) {}

  private final NodeKeyspaces keyspaces;
  private final LeaderlessPartitions leaderless;
  private final Optional<CatalogActors> catalog;
  private final ActorRef<Administrator.Command> administrator;
  private final Channels channels;
  private final LeaderDirectory leaders;

  private final Optional<MissingShardRecords> missingRecords;
  private final PeerKeyspaces peerKeyspaces;
  private final NodeParts parts;
  private ClusterView view = ClusterView.EMPTY;
  private boolean isUnfit;
  private LeaderPreference preference = LeaderPreference.SPREAD;
  private LeaderPreference catalogPreference = LeaderPreference.SPREAD;
  private AssignmentsChanged assignments =
      new AssignmentsChanged(Map.of(), Collections.emptySortedSet());
  private SortedSet<NodeId> unwanted = Collections.unmodifiableSortedSet(new TreeSet<>());

  /**
   * All nodes that operators have removed. A removal does not wait for the catalog's shard, so that
   * shard may act on it late.
   */
  private final SortedSet<NodeId> removed = new TreeSet<>();

  private NodeGuardian(ActorContext<Command> context, NodeParts parts) {
    super(context);
    this.parts = parts;
    this.leaders = new LeaderDirectory();
    MessageSender sender =
        new MessageSender(
            context.getSystem(),
            parts.transport(),
            AdmissionStatus.of(context.getSystem())::maySendTo);
    context.spawn(
        LargeMessageReceiver.create(WireSerializer.writeManifest()), LargeMessageReceiver.NAME);
    Peers peers =
        PeerReceiver.peersOf(
            context.getSystem(), parts.self().id(), parts.self().address(), sender, parts.clock());
    NodeCursors.share(NodeCursors.of(context.getSystem()), peers);
    NodeAccounts.share(context.getSystem(), peers);
    channels = new Channels(peers, !parts.settings().node().resp().redirect());
    peers.serve(PeerNote.Topic.CHANNELS, channels);
    var erasure = Erasure.serve(peers, context.getSystem(), run -> tellSelf(new Erase(run)));
    context.spawn(PeerReceiver.create(peers), PeerReceiver.NAME);
    ShardSpawner spawner = new ShardSpawner(context, parts, sender, channels);
    leaderless = new LeaderlessPartitions(context, parts, sender);
    keyspaces =
        new NodeKeyspaces(
            new EventContext<>(context, ShardEvent::new), parts, spawner, leaders, leaderless);
    administrator =
        context.spawn(Administrator.create(administratorParts(context, parts)), Administrator.NAME);
    AdministratorClient client = new AdministratorClient(administrator);
    catalog =
        parts.hasCatalog()
            ? Optional.of(
                CatalogActors.spawn(
                    new EventContext<>(context, CatalogEvent::new),
                    parts,
                    spawner,
                    keyspaces::routerOf,
                    client,
                    new CatalogActors.ForPrimary(
                        leaders.primary(),
                        peers,
                        changed -> tellSelf(new PreferenceChanged(changed))),
                    erasure,
                    cached -> tellSelf(new QuotasChanged(cached.quotas()))))
            : Optional.empty();
    peerKeyspaces =
        new PeerKeyspaces(new EventContext<>(context, PeerEvent::new), parts, keyspaces, peers);
    missingRecords =
        catalog.map(present ->
            new MissingShardRecords(
                new EventContext<>(context, RecordEvent::new),
                parts,
                keyspaces,
                peers,
                present.router()));
    catalog.ifPresent(present ->
        leaderless.agree(
            present.router(),
            present.addTo(client, new Routers(List.of())),
            () -> keyspaces.routers().sequencer()));
  }

  public static Behavior<Command> create(NodeParts parts) {
    return Behaviors.setup(context -> new NodeGuardian(context, parts));
  }

  private static Administrator.Parts administratorParts(
      ActorContext<Command> context, NodeParts parts) {
    ActorRef<Command> guardian = context.getSelf();
    return new Administrator.Parts(
        parts.self(),
        parts.clock(),
        parts.settings().cluster(),
        parts.board(),
        parts.losses(),
        parts.keyspaceRecords().configured(),
        unwanted -> guardian.tell(new RemoveNodes(unwanted)),
        parts.membership(),
        NodeRefs.of(context.getSystem()));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case ViewChanged changed -> show(changed.view());
      case RemoveNodes removal -> {
        unwanted = removal.nodes();
        removed.addAll(unwanted);
        catalog.ifPresent(
            present -> present.writer().tell(new CatalogWriter.NodesRemoved(unwanted)));
        forwardView();
      }
      case ConnectionOpened(NodeId node) -> leaders.connectionOpened(node);
      case ConnectionLost lost -> {
        leaders.connectionLost(lost.node());
        tellReplicas(new ShardReplica.ConnectionLost(lost.node()));
      }
      case NodeCrashed(NodeId node) -> {
        channels.peers().processEnded(node);
        catalog.ifPresent(present -> present.processEnded(node));
      }
      case PreferenceChanged changed -> {
        preference = changed.preference();
        forwardView();
      }
      case StepAside aside -> {
        catalog.ifPresent(present -> present.shard().stepAside());
        tellReplicas(new ShardReplica.StepAside());
      }
      case SettlePops(Runnable then) ->
          BlockedClients.drain(
              keyspaces.shards().map(ShardSpawner.ShardActors::session).toList(), then);
      case FinishRequests finish -> finishRequests(finish.expectsOutcome());
      case Settle settle ->
          context.spawnAnonymous(
              LogsSettled.create(replicas(), () -> leaderless.settle(settle.replyTo())));
      case AssignmentsChanged changed -> {
        if (!changed.equals(assignments)) {
          assignments = changed;
          leaders.assignmentsChanged(changed.assignments());
          keyspaces.shards().forEach(this::tellAssignment);
          forwardView();
        }
      }
      case KeyspacesChanged(CreatedKeyspaces changed) -> {
        keyspacesChanged(keyspaces.follow(changed));
        preferCatalogLeader(changed);
      }
      case ShardEvent(NodeKeyspaces.Event event) -> keyspacesChanged(keyspaces.on(event));
      case RecordEvent(MissingShardRecords.Event event) ->
          missingRecords.ifPresent(present -> present.on(event));
      case PeerEvent(PeerKeyspaces.Event event) ->
          peerKeyspaces.on(event).map(keyspaces::follow).ifPresent(this::keyspacesChanged);
      case QuotasChanged(Map<String, Quota> quotas) -> keyspaces.limit(quotas);
      case CatalogEvent(CatalogReplica.Event event) -> {
        catalog.ifPresent(present -> present.on(event, this::announce));
        if (event instanceof CatalogReplica.Followed followed) {
          if (keyspaces.followed(followed.catalog())) {
            keyspacesChanged(true);
          }
          missingRecords.ifPresent(present -> present.catalogChanged(followed.catalog()));
          peerKeyspaces.catalogChanged(followed.catalog());
          stopIfDataIsExpected(followed.catalog());
          leaderless.catalogChanged(followed.catalog());
        }
      }
      case Erase(Erasure run) -> erase(run);
      case DescribeSessions describe -> describe.replyTo().tell(sessions());
    }
    return this;
  }

  /**
   * Stops a node without data if its cluster would take it for one that has replicas. Replicas in
   * memory or in a database leave no directory that the start could refuse.
   */
  private void stopIfDataIsExpected(ClusterCatalog followed) {
    String name = parts.self().id().name();
    if (!isUnfit
        && !parts.settings().node().holdsData()
        && NodeEntries.mayHaveReplicas(followed.node(name))) {
      isUnfit = true;
      String why =
          ("memdi.node.holds-data is off, but the cluster counts on replicas of %1$s. Drain it"
                  + " first: start it with holds-data = on, and run memdi drain %1$s --wait")
              .formatted(name);
      parts.membership().stopAsUnfit(why);
    }
  }

  private void erase(Erasure run) {
    var shards = keyspaces.shards().toList();
    run.start(
        catalog.map(it -> it.cached().get()).orElse(ClusterCatalog.NONE).holders(),
        new NodeErasure(parts, context.getSystem(), shards, replicas(), leaderless.partitions()));
  }

  private void show(ClusterView changed) {
    view = changed;
    missingRecords.ifPresent(present -> present.viewChanged(view));
    leaders.viewChanged(view);
    catalog.ifPresent(present -> present.viewChanged(view));
    tellSessions(); // before an edge can plan for a higher feature level
    parts.limitsFollow(view);
    leaderless.viewChanged(view);
    administrator.tell(new Administrator.ViewChanged(view));
    channels.peers().viewChanged(view);
    forwardView();
  }

  private Sessions sessions() {
    return new Sessions(
        new Routers(keyspaces.configuredRouters())
            .and(() -> keyspaces.routers().forClients())
            .beside(() -> keyspaces.routers().leaderless()),
        administrator,
        channels,
        leaders,
        catalog);
  }

  private void announce(ClusterCatalog changed) {
    tellSelf(new AssignmentsChanged(changed.assignments(), changed.draining()));
    tellSelf(new KeyspacesChanged(changed.keyspaces()));
    tellSelf(new QuotasChanged(changed.quotas()));
    tellSelf(new CatalogEvent(new CatalogReplica.Followed(changed)));
  }

  /** Tells new shards what the others know, and the catalog's writer what this node holds. */
  private void keyspacesChanged(boolean hasNewShards) {
    if (hasNewShards) {
      tellSessions();
      keyspaces.shards().forEach(this::tellAssignment);
      forwardView();
    }
    catalog.ifPresent(present -> present.writer().tell(keyspaces.held()));
  }

  private void finishRequests(Consumer<Boolean> expectsOutcome) {
    CompletableFuture<Boolean> any = CompletableFuture.completedFuture(false);
    for (ShardSpawner.ShardActors shard : keyspaces.shards().toList()) {
      CompletableFuture<Boolean> one = new CompletableFuture<>();
      shard.session().tell(new ShardSession.Finish(one::complete));
      any = any.thenCombine(one, Boolean::logicalOr);
    }
    var _ = any.thenAccept(expectsOutcome);
  }

  private void forwardView() {
    keyspaces
        .shards()
        .forEach(shard ->
            shard
                .replica()
                .tell(
                    new ShardReplica.ViewChanged(
                        view, unwanted, assignments.of(shard.number()), preference)));
    SortedSet<NodeId> everUnwanted = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
    catalog.ifPresent(present ->
        present
            .shard()
            .viewChanged(
                new ShardReplica.ViewChanged(
                    view,
                    everUnwanted,
                    assignments.of(Keyspaces.SYSTEM_SHARD),
                    catalogPreference.avoiding(preference.avoided()))));
  }

  /**
   * The catalog's leader stays during the copy of a resharding, which the next one would discard.
   * It never follows the primary: a leader on another node can replace that without an election.
   */
  private void preferCatalogLeader(CreatedKeyspaces listed) {
    boolean copies =
        listed.generations().values().stream().anyMatch(it -> it.loading().isPresent());
    LeaderPreference wanted = copies ? LeaderPreference.STAY : LeaderPreference.SPREAD;
    if (!wanted.equals(catalogPreference)) {
      catalogPreference = wanted;
      forwardView();
    }
  }

  private void tellSessions() {
    keyspaces.shards().forEach(shard -> shard.session().tell(new ShardSession.ViewChanged(view)));
  }

  private void tellAssignment(ShardSpawner.ShardActors shard) {
    shard.session().tell(new ShardSession.Assigned(assignments.of(shard.number()).nodes()));
  }

  private void tellReplicas(ShardReplica.Command command) {
    replicas().values().forEach(replica -> replica.tell(command));
  }

  /** The replicas of all keyspaces, and that of the catalog. */
  private Map<Integer, ActorRef<ShardReplica.Command>> replicas() {
    Map<Integer, ActorRef<ShardReplica.Command>> replicas = new TreeMap<>();
    keyspaces.shards().forEach(shard -> replicas.put(shard.number(), shard.replica()));
    catalog
        .map(CatalogActors::shard)
        .ifPresent(
            shard -> shard.replica().ifPresent(replica -> replicas.put(shard.number(), replica)));
    return replicas;
  }
}
