package dev.memdi.node.shard;

import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.Limits;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DurableLog;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.RevisionClock;
import dev.memdi.routing.ShardSession;
import dev.memdi.store.KeyspaceUse;
import dev.memdi.store.Store;
import dev.memdi.store.StoreBounds;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** Creates the actors of shards on this node: for each, a replica and the node's session. */
public final class ShardSpawner {
  /**
   * The actors of one shard.
   *
   * @param reads direct reads that bypass the session
   */
  public record ShardActors(
      int number,
      ActorRef<ShardReplica.Command> replica,
      ActorRef<ShardSession.Command> session,
      DirectReads reads) {}

  /** This node's session with a shard, and the direct reads from its replica here. */
  public record NodeSession(ActorRef<ShardSession.Command> actor, DirectReads reads) {}

  private final ActorContext<?> context;
  private final NodeParts parts;
  private final MessageSender sender;
  private final CacheBudget caches;
  private final MovePace pace;
  private final RevisionClock revisions;

  public ShardSpawner(ActorContext<?> context, NodeParts parts, MessageSender sender) {
    this.context = context;
    this.parts = parts;
    this.sender = sender;
    this.caches =
        new CacheBudget(
            parts.settings().limits(),
            parts.settings().raft(),
            parts.settings().store().historyBytes());
    this.revisions = new RevisionClock(parts.clock());
    this.pace =
        new MovePace(
            parts.clock(),
            new MoveRate(
                parts.clock(), () -> parts.settings().placement().rate(), parts.cpuLoad()));
  }

  /**
   * Creates the actors of a keyspace's shards, in their order.
   *
   * @param initialVoters the initial voters of the shards, if the catalog names them
   * @param use counts what the replicas hold
   * @param leaders receives each change of a leader
   */
  public List<ShardActors> spawn(
      Keyspace keyspace,
      Optional<ShardBootstrap.InitialVoters> initialVoters,
      KeyspaceUse use,
      Consumer<LeaderChange> leaders) {
    List<ShardActors> spawned = new ArrayList<>();
    for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
      NodeSession session = session(shard);
      ActorRef<ShardReplica.Command> replica =
          replica(
              keyspace,
              shard,
              initialVoters,
              use,
              session.reads(),
              change -> {
                use.leads(change.shard(), isThisNode(change.leader()));
                leaders.accept(change);
                session.actor().tell(new ShardSession.LeaderChanged(change));
              });
      spawned.add(new ShardActors(shard, replica, session.actor(), session.reads()));
    }
    return spawned;
  }

  public static ShardBootstrap.InitialVoters initialVoters(
      List<CreatedKeyspace.InitialVoter> initialVoters) {
    return new ShardBootstrap.InitialVoters(
        initialVoters.stream().map(voter -> new Peer(voter.id(), voter.address())).toList());
  }

  /** A replica may have the identity of an earlier process of its node, so names are compared. */
  private boolean isThisNode(Optional<Peer> leader) {
    String self = parts.self().id().name();
    return leader.filter(peer -> peer.id().name().equals(self)).isPresent();
  }

  /** Creates this node's session with a shard. */
  public NodeSession session(int shard) {
    return new NodeSession(
        context.spawn(
            ShardSession.create(
                parts.self(),
                shard,
                parts.clock(),
                parts.settings(),
                sender,
                parts.board().latencies(),
                parts.board().blockedClients()),
            "session-" + shard,
            DispatcherSelector.sameAsParent()),
        new DirectReads(parts.clock()));
  }

  /**
   * Creates a replica of a shard.
   *
   * @param direct lets this node read from it
   * @param leaders receives each change of its leader
   */
  public ActorRef<ShardReplica.Command> replica(
      Keyspace keyspace,
      int shard,
      Optional<ShardBootstrap.InitialVoters> initialVoters,
      KeyspaceUse use,
      DirectReads direct,
      Consumer<LeaderChange> leaders) {
    Optional<ReplicaStores> engine = parts.engines().storesOf(keyspace.name(), shard);
    return context.spawn(
        ShardReplica.create(
            environment(keyspace, initialVoters, use, engine),
            shard,
            stores(use, engine),
            direct,
            leaders),
        ReplicaRefs.replicaName(shard),
        DispatcherSelector.sameAsParent());
  }

  private ReplicaEnvironment environment(
      Keyspace keyspace,
      Optional<ShardBootstrap.InitialVoters> initialVoters,
      KeyspaceUse use,
      Optional<ReplicaStores> engine) {
    return new ReplicaEnvironment(
        parts.self(),
        parts.clock(),
        parts.random(),
        sender,
        parts.settings().raft(),
        parts.live(),
        keyspace,
        initialVoters,
        parts.orderlyStart(),
        parts.rules(),
        parts.replicaListener(),
        parts.memory(),
        use,
        caches,
        pace,
        // The catalog has an ID for each life, and its revisions number the operations.
        keyspace.name().equals(Keyspace.SYSTEM) ? Optional.empty() : Optional.of(revisions),
        log(parts.settings(), keyspace),
        engine);
  }

  private static Optional<DurableLog.Plugins> log(Settings settings, Keyspace keyspace) {
    NodeSettings.Storage storage = settings.node().storage();
    return keyspace.isOnDisk() && settings.storesOnDisk()
        ? Optional.of(new DurableLog.Plugins(storage.journal(), storage.snapshotStore()))
        : Optional.empty();
  }

  private ShardReplica.StoreFactory stores(KeyspaceUse use, Optional<ReplicaStores> engine) {
    Limits limits = parts.settings().limits();
    StoreBounds bounds =
        StoreBounds.DEFAULT
            .withAnswerBytes(limits.sessionPendingBytes())
            .withHistoryBytes(parts.settings().store().historyBytes())
            .withChunkBytes(parts.settings().raft().snapshot().chunkBytes());
    return (shard, proposer, publishedTable) ->
        Store.create(
            shard,
            parts.clock(),
            parts.storeRules(),
            bounds,
            engine,
            proposer,
            sender::send,
            publishedTable,
            use.listener(shard, parts.storeListeners().apply(shard)));
  }
}
