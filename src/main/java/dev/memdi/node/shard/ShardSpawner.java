package dev.memdi.node.shard;

import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.Keyspace;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.Limits;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.coordination.CoordinatorLimits;
import dev.memdi.durable.DurableLog;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.pubsub.Channels;
import dev.memdi.raft.DirectReads;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.ShardReplica;
import dev.memdi.raft.core.SaveTurns;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.BootstrapGate;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.ExecListener;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.MovePace;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.RevisionClock;
import dev.memdi.resharding.copy.CopyService;
import dev.memdi.routing.BlockedClients;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.PartMemory;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.command.NodeCursors;
import dev.memdi.script.KeyspaceScripts;
import dev.memdi.script.LuaScripts;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.store.Store;
import dev.memdi.store.StoreBounds;
import dev.memdi.store.StoreListener;
import dev.memdi.store.capacity.KeySamples;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.store.eviction.KeySample;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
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
      DirectReads reads,
      ActorRef<CoordinatorActor.Command> coordinator) {}

  /** This node's session with a shard, and the direct reads from its replica here. */
  public record NodeSession(ActorRef<ShardSession.Command> actor, DirectReads reads) {}

  private final ActorContext<?> context;
  private final PartMemory partMemory;
  private final NodeParts parts;
  private final MessageSender sender;
  private final CacheBudget caches;
  private final MovePace pace;
  private final RevisionClock revisions;
  private final LuaScripts lua;
  private final Peers peers;
  private final CopyService copies;
  private final NodeIndexes indexes;
  private final AtomicReference<SaveTurns> turns = new AtomicReference<>(SaveTurns.NONE);

  public ShardSpawner(
      ActorContext<?> context, NodeParts parts, MessageSender sender, Channels channels) {
    this.context = context;
    this.parts = parts;
    this.sender = sender;
    this.caches =
        new CacheBudget(
            parts.settings().limits(),
            parts.settings().raft(),
            parts.settings().store().historyBytes(),
            MemoryAccount.of(context.getSystem(), parts.settings()));
    this.lua =
        new LuaScripts(
            CoordinatorThreads.limits(context.getSystem().settings().config())
                .withSteps(parts.settings().scripts().maxSteps())
                .withBytes(parts.settings().limits().commandMemory()),
            parts.settings().limits().message(),
            new NodeScriptHost(
                parts.live(),
                channels,
                NodeStatistics.of(context.getSystem()),
                parts.limits(),
                NodeCursors.of(context.getSystem()),
                caches.account(),
                new AtomicLong()));
    ClientMemory memory = ClientMemory.of(context.getSystem(), parts.settings());
    ChildAccount snapshots = memory.account().child(Use.SNAPSHOTS);
    memory.besideData(() -> Math.max(0, parts.memory().freeBytes() - snapshots.used()));
    this.partMemory = new PartMemory(memory, context.getExecutionContext(), parts.clock());
    this.peers = channels.peers();
    peers.serve(
        PeerNote.Topic.SCRIPTS,
        (_, note) -> lua.longScripts().kill(note.name().utf8()) ? note.name() : Bytes.EMPTY);
    share(parts.memory().samples(), parts.clock());
    this.indexes =
        new NodeIndexes(
            parts, peers, caches.account().guard(), context.getSystem().settings().config());
    this.revisions = new RevisionClock(parts.clock());
    this.pace =
        new MovePace(
            parts.clock(),
            new MoveRate(
                parts.clock(), () -> parts.settings().placement().rate(), parts.cpuLoad()));
    this.copies =
        CopyService.spawn(
            context,
            peers,
            parts.clock(),
            new CopyService.Setup(
                pace,
                () -> caches.account().changeLimit(parts.settings().limits().commandMemory()),
                caches.account()::holdsCopiesOf,
                parts.storeRules().resharding()));
  }

  /** Sends the samples of this node's leaders to the other nodes, and takes theirs. */
  private void share(KeySamples samples, Clock clock) {
    samples.sendBy((shard, sample) -> {
      var note = new PeerNote(PeerNote.Topic.EVICTION, 0, shard, Bytes.EMPTY, sample.toBytes());
      // a silent node would get a long queue of outdated samples
      peers.nodes().stream().filter(peers::answers).forEach(node -> peers.send(node, note));
    });
    peers.serve(
        PeerNote.Topic.EVICTION,
        (_, note) -> {
          samples.put((int) note.number(), KeySample.read(note.body()), clock.nanos() / 1_000_000);
          return Bytes.EMPTY;
        });
  }

  /** This node's part in the copies of reshardings. */
  public CopyService copies() {
    return copies;
  }

  /**
   * Creates the actors of a keyspace's shards, in their order.
   *
   * @param initialVoters those of each shard; none unless the catalog names them
   * @param use counts what the replicas hold
   * @param leaders receives each change of a leader
   */
  public List<ShardActors> spawn(
      Keyspace keyspace,
      IntFunction<List<CreatedKeyspace.InitialVoter>> initialVoters,
      BootstrapGate gate,
      KeyspaceUse use,
      Consumer<LeaderChange> leaders) {
    List<NodeSession> sessions =
        IntStream.range(keyspace.first(), keyspace.end()).mapToObj(this::session).toList();
    BlockedClients.Siblings siblings =
        new BlockedClients.Siblings(
            sessions.stream().map(NodeSession::actor).toList(), parts.board().returnedElements());
    siblings.sessions().forEach(session -> session.tell(siblings));
    CoordinatorActor.Setup setup = coordinators(keyspace, sessions);
    GroupCommit groups = groupCommit();
    List<ShardActors> spawned = new ArrayList<>();
    for (NodeSession session : sessions) {
      int shard = keyspace.first() + spawned.size();
      ActorRef<CoordinatorActor.Command> coordinator =
          context.spawn(
              CoordinatorActor.create(spawned.size(), setup),
              "coordinator-" + shard,
              DispatcherSelector.sameAsParent());
      ActorRef<ShardReplica.Command> replica =
          replica(
              keyspace,
              shard,
              initialVoters.apply(shard),
              gate,
              use,
              groups,
              session.reads(),
              Optional.of(coordinator),
              Optional.of(
                  new Store.LocalSession(
                      parts.self().id().incarnation(),
                      answers -> session.actor().tell(new ShardSession.Answered(answers)),
                      pops -> session.actor().tell(new BlockedClients.Overdue(pops)))),
              change -> {
                use.leads(change.shard(), parts.isThisNode(change.leader()));
                leaders.accept(change);
                session.actor().tell(new ShardSession.LeaderChanged(change));
                coordinator.tell(new CoordinatorActor.Leads(parts.isThisNode(change.leader())));
              });
      spawned.add(new ShardActors(shard, replica, session.actor(), session.reads(), coordinator));
    }
    return spawned;
  }

  /** Each keyspace has its own, so that one in memory never waits for another's fsync. */
  private GroupCommit groupCommit() {
    return new GroupCommit(parts.settings().raft().linger(), new LoopScheduler(context));
  }

  PartMemory partMemory() {
    return partMemory;
  }

  Peers peers() {
    return peers;
  }

  /** Makes a keyspace evict by the settings for its present name. */
  void followPolicy(Keyspace keyspace, KeyspaceUse use) {
    use.evictOnlyIf((policy, quota) -> parts.live().confirms(keyspace, policy, quota));
    use.evictBy(() -> parts.live().eviction(keyspace));
  }

  private SentAnswers answers() {
    return new SentAnswers(
        sender::send,
        sender::bytesInFlight,
        MemoryAccount.of(context.getSystem()),
        parts.limits()::usableLevel);
  }

  private CoordinatorActor.Setup coordinators(Keyspace keyspace, List<NodeSession> sessions) {
    Duration timeout = parts.settings().requests().timeout();
    return new CoordinatorActor.Setup(
        keyspace.first(),
        sessions.stream()
            .map(session -> new CoordinatorActor.ShardAccess(session.actor(), session.reads()))
            .toList(),
        parts.replicaListener(),
        new CoordinatorLimits(
            parts.settings().limits().sessionPendingBytes(), timeout.minus(timeout.dividedBy(5))),
        parts.memory(),
        new KeyspaceScripts(lua.in(keyspace.name()), keyspace.shards()),
        parts.storeRules(),
        parts.clock(),
        answers(),
        context
            .getSystem()
            .dispatchers()
            .lookup(DispatcherSelector.fromConfig(Settings.COORDINATORS)),
        CoordinatorThreads.ofCoroutines(context.getSystem()));
  }

  /** Creates this node's session with a shard. */
  public NodeSession session(int shard) {
    return new NodeSession(
        context.spawn(
            ShardSession.create(
                parts.self(),
                shard,
                parts.clock(),
                parts.live(),
                sender,
                parts.board().latencies(),
                parts.board().blockedClients()),
            "session-" + shard,
            DispatcherSelector.sameAsParent()),
        new DirectReads(parts.clock()));
  }

  /**
   * Creates a replica of the catalog, whose keyspace has one shard.
   *
   * @param direct lets this node read from it
   * @param leaders receives each change of its leader
   */
  public ActorRef<ShardReplica.Command> catalogReplica(
      Keyspace keyspace,
      List<CreatedKeyspace.InitialVoter> initialVoters,
      DirectReads direct,
      Consumer<LeaderChange> leaders) {
    return replica(
        keyspace,
        keyspace.first(),
        initialVoters,
        BootstrapGate.OPEN,
        KeyspaceUse.unlimited(),
        groupCommit(),
        direct,
        Optional.empty(),
        Optional.empty(),
        leaders);
  }

  private ActorRef<ShardReplica.Command> replica(
      Keyspace keyspace,
      int shard,
      List<CreatedKeyspace.InitialVoter> initialVoters,
      BootstrapGate gate,
      KeyspaceUse use,
      GroupCommit groups,
      DirectReads direct,
      Optional<ActorRef<CoordinatorActor.Command>> coordinator,
      Optional<Store.LocalSession> session,
      Consumer<LeaderChange> leaders) {
    ExecListener execs =
        (burst, shardTime, replyTo) ->
            coordinator.ifPresent(actor ->
                actor.tell(
                    new CoordinatorActor.Arrived(
                        burst, shardTime, parts.clock().nanos(), replyTo)));
    Optional<ReplicaStores> engine = parts.engines().storesOf(keyspace.name(), shard);
    List<Peer> voters =
        initialVoters.stream().map(voter -> new Peer(voter.id(), voter.address())).toList();
    ReplicaEnvironment environment =
        new ReplicaEnvironment(
            parts.self(),
            parts.clock(),
            parts.random(),
            sender,
            parts.settings().raft(),
            parts.live(),
            keyspace,
            voters.isEmpty()
                ? Optional.empty()
                : Optional.of(new ShardBootstrap.InitialVoters(voters)),
            gate,
            parts.orderlyStart(),
            parts.rules(),
            parts.replicaListener(),
            parts.memory(),
            use,
            caches,
            pace,
            turns,
            groups,
            // The catalog has an ID for each life, and its revisions number the operations.
            keyspace.name().equals(Keyspace.SYSTEM) ? Optional.empty() : Optional.of(revisions),
            log(parts.settings(), keyspace),
            engine,
            execs,
            indexes.unready);
    return context.spawn(
        ShardReplica.create(
            environment,
            shard,
            stores(keyspace, use, engine, coordinator, session),
            direct,
            leaders),
        ReplicaRefs.replicaName(shard),
        DispatcherSelector.sameAsParent());
  }

  private static Optional<DurableLog.Plugins> log(Settings settings, Keyspace keyspace) {
    NodeSettings.Storage storage = settings.node().storage();
    return keyspace.isOnDisk() && settings.storesOnDisk()
        ? Optional.of(new DurableLog.Plugins(storage.journal(), storage.snapshotStore()))
        : Optional.empty();
  }

  private ShardReplica.StoreFactory stores(
      Keyspace keyspace,
      KeyspaceUse use,
      Optional<ReplicaStores> engine,
      Optional<ActorRef<CoordinatorActor.Command>> coordinator,
      Optional<Store.LocalSession> session) {
    Limits limits = parts.settings().limits();
    StoreBounds bounds =
        StoreBounds.DEFAULT
            .withAnswerLimit(() -> parts.live().limits().message())
            .withCommandMemory(() -> caches.account().commandLimit(limits.commandMemory()))
            .withHistoryBytes(parts.settings().store().historyBytes())
            .withLoopWork(parts.settings().store().loopWork())
            .withChunkBytes(parts.settings().raft().snapshot().chunkBytes());
    return (shard, proposer, publishedTable) -> {
      publishedTable.countLookupsIn(NodeStatistics.of(context.getSystem())::lookedUp);
      StoreListener board = parts.storeListeners().apply(shard);
      return Store.create(
          shard,
          parts.clock(),
          parts.storeRules(),
          bounds,
          engine,
          proposer,
          answers(),
          session,
          publishedTable,
          indexes.host(keyspace, shard, engine.isPresent(), board),
          coordinator.map(CoordinatorActor::listener).orElse(new StoreListener() {}),
          use.listener(shard),
          board);
    };
  }
}
