package dev.memdi.node.partition;

import dev.memdi.admin.LeaderlessBoard;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.transport.ActorLocator;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.durable.DurableLog;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.PartitionParts;
import dev.memdi.leaderless.PartitionRecovery;
import dev.memdi.leaderless.RemotePartition;
import dev.memdi.leaderless.conditional.Sequencer;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.replication.CatalogMembers;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.leaderless.data.WatchedTable;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.message.PartitionTransport;
import dev.memdi.leaderless.message.UnansweredWrites;
import dev.memdi.leaderless.read.DigestMessage;
import dev.memdi.leaderless.read.DigestReads;
import dev.memdi.leaderless.read.LocalReads;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.raft.DirectReads;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.PartMemory;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.Submission;
import dev.memdi.routing.partition.LeaderlessRouter;
import dev.memdi.routing.partition.PacedRouter;
import dev.memdi.routing.partition.PartitionSession;
import dev.memdi.table.layered.ReplicaStores;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/** This node's part in one keyspace without leaders. */
public final class KeyspacePartitions {
  private final ActorContext<?> context;
  private final LeaderlessKeyspace keyspace;
  private final List<ActorRef<PartitionCommand>> partitions = new ArrayList<>();
  private final List<PartitionStorage> logs = new ArrayList<>(); // empty if there is no disk
  private final List<ActorRef<ShardSession.Command>> sessions = new ArrayList<>();
  private final List<LocalReads> reads = new ArrayList<>();
  private final List<Key> decisions = new ArrayList<>();
  private final PartitionsReport report;
  private volatile Keyspace shown; // it may get another name
  private final NodeParts parts;
  private final ClientMemory memory;
  private volatile boolean isDropped;
  private final UnansweredWrites unanswered;
  private final Executor dataPath;
  private final Supplier<PartitionBudget.Share> share;
  private final ActorRef<DigestReads.Command> digestReads;
  private volatile Optional<ActorRef<AssignmentAgreement.Command>> agreement = Optional.empty();

  /**
   * @param share the memory that its partitions may use
   * @param isInitial see {@link PartitionPlan}
   */
  KeyspacePartitions(
      ActorContext<?> context,
      NodeParts parts,
      MessageSender sender,
      Sequencer sequencer,
      LeaderlessKeyspace keyspace,
      Supplier<PartitionBudget.Share> share,
      boolean isInitial) {
    this.context = context;
    this.keyspace = keyspace;
    this.share = share;
    ActorLocator locator = new ActorLocator(context.getSystem());
    this.parts = parts;
    this.memory = ClientMemory.of(context.getSystem(), parts.settings());
    this.unanswered =
        new UnansweredWrites(LeaderlessKeyspace.PARTITIONS, memory.account().rules().total() / 16);
    this.dataPath = context.getExecutionContext();
    this.shown = keyspace.view();
    this.report =
        new PartitionsReport(
            parts.self().id().name(),
            () -> parts.live().keyspace(shown),
            parts.memory(),
            parts.clock());
    parts.board().started(report);
    for (int i = 0; i < LeaderlessKeyspace.PARTITIONS; i++) {
      PartitionPlan plan =
          new PartitionPlan(
              keyspace.id(),
              i,
              LeaderlessKeyspace.PARTITIONS,
              parts.settings().cluster().expect(),
              keyspace.copies(),
              keyspace.siblings(),
              isInitial);
      startPartition(plan, transport(plan, locator, sender), sequencer);
    }
    this.digestReads = digestReads(locator, sender);
  }

  private void startPartition(
      PartitionPlan plan, PartitionTransport transport, Sequencer sequencer) {
    decisions.add(plan.decisions());
    // A keyspace that is created again has another number, so earlier tokens get a gap.
    long incarnation = parts.self().id().incarnation() + keyspace.number();
    PartitionHistory history =
        new PartitionHistory(incarnation, () -> share.get().historyBytes(), parts.clock());
    PublishedKeys published = new PublishedKeys();
    reads.add(new LocalReads(published, parts.clock(), keyspace.siblings().shown()));
    PartitionsReport.Part part = report.part(plan.partition());
    boolean holdsData = parts.settings().node().holdsData();
    Optional<ReplicaStores> stores =
        holdsData && keyspace.isOnDisk()
            ? parts.engines().storesOf(keyspace.id(), keyspace.view().first() + plan.partition())
            : Optional.empty();
    VersionTable table =
        new WatchedTable(part, published, stores, history, parts.clock(), plan.siblings().shown());
    PartitionParts of =
        new PartitionParts(
            parts.self().id(),
            plan,
            parts.clock(),
            table,
            LeaderlessRules.SOUND,
            part::room,
            parts.settings().limits().sessionPendingBytes(),
            () -> share.get().recentBytes(),
            transport,
            unanswered,
            (now, next) -> move(plan.partition(), now, next),
            sequencer,
            listener(plan, history, published));
    Behavior<PartitionCommand> behavior;
    if (!holdsData) {
      behavior = RemotePartition.create(of);
    } else if (keyspace.isOnDisk()) {
      logs.add(storage(plan, table, stores));
      behavior = PartitionRecovery.create(of, logs.getLast());
    } else {
      behavior = Partition.create(of);
    }
    ActorRef<PartitionCommand> partition =
        context.spawn(
            behavior,
            plan.actorName(),
            stores.isPresent()
                ? DispatcherSelector.fromConfig(Settings.ENGINE_READS)
                : DispatcherSelector.sameAsParent());
    partitions.add(partition);
    sessions.add(
        context.spawn(
            PartitionSession.create(
                partition, holdsData ? Optional.of(history) : Optional.empty(), memory),
            "session-" + plan.actorName(),
            DispatcherSelector.sameAsParent()));
  }

  private ActorRef<DigestReads.Command> digestReads(ActorLocator locator, MessageSender sender) {
    String name = "digests-" + keyspace.id();
    PeerSender<DigestMessage> transport = new PeerSender<>(name, locator, sender);
    return context.spawn(
        DigestReads.create(
            new DigestReads.Parts(
                parts.self().id(),
                parts.clock(),
                reads,
                LeaderlessRules.SOUND,
                parts.settings().limits().sessionPendingBytes(),
                (address, message) -> transport.send(address, message, message.sizeEstimate()),
                read -> {
                  Submission submission =
                      new Submission(read.request(), read.whenDone())
                          .with(read.unreserved() ? Pacing.SPLIT : Pacing.ORDERED);
                  sessions.get(read.partition()).tell(new ShardSession.Submit(submission));
                })),
        name,
        DispatcherSelector.sameAsParent());
  }

  /**
   * A router to them.
   *
   * @param now the keyspace, which may have got another name
   */
  public Router router(LeaderlessKeyspace now) {
    shown = now.view();
    Router router =
        new LeaderlessRouter(now, shardRouter(now.view()), report.sizes::sum, reads, digestReads);
    return new PacedRouter(
        router,
        parts.settings().cluster().expect() > 1,
        memory,
        dataPath,
        () -> isDropped,
        parts.clock());
  }

  private void move(int partition, PartitionAssignment now, PartitionAssignment next) {
    agreement.ifPresent(
        assignment -> assignment.tell(new AssignmentAgreement.Move(partition, now, next)));
  }

  /**
   * Starts the agreement on the replica assignment, unless every node has a replica.
   *
   * @param catalog the router of its keyspace
   */
  void agree(Router catalog) {
    if (keyspace.copies() != LeaderlessKeyspace.EVERYWHERE) {
      int expect = parts.settings().cluster().expect();
      agreement =
          Optional.of(
              context.spawn(
                  AssignmentAgreement.create(keyspace, expect, partitions, catalog),
                  "seats-" + keyspace.id()));
    }
  }

  void viewChanged(ClusterView view) {
    report.viewChanged(view.holders());
    partitions.forEach(partition -> partition.tell(new Partition.ViewChanged(view)));
    digestReads.tell(new DigestReads.ViewChanged(view));
  }

  void membersChanged(CatalogMembers members) {
    partitions.forEach(partition -> partition.tell(new Partition.MembersChanged(members)));
  }

  List<ActorRef<PartitionCommand>> partitions() {
    return List.copyOf(partitions);
  }

  /** The sequencer's keys for these partitions. */
  List<Key> decisions() {
    return List.copyOf(decisions);
  }

  /** Deletes the partitions. Returns one actor for each, which stops when its partition is gone. */
  List<ActorRef<?>> drop() {
    isDropped = true;
    parts.board().dropped(report);
    agreement.ifPresent(context::stop);
    digestReads.tell(new DigestReads.Drop());
    List<ActorRef<?>> deletions = new ArrayList<>();
    for (int i = 0; i < partitions.size(); i++) {
      Optional<PartitionStorage> log = logs.isEmpty() ? Optional.empty() : Optional.of(logs.get(i));
      deletions.add(context.spawnAnonymous(DroppedPartition.create(partitions.get(i), log)));
      sessions.get(i).tell(new ShardSession.Dropped(keyspace.name()));
    }
    return deletions;
  }

  private static PartitionTransport transport(
      PartitionPlan plan, ActorLocator locator, MessageSender sender) {
    PeerSender<PartitionMessage> transport = new PeerSender<>(plan.actorName(), locator, sender);
    return new PartitionTransport() {
      @Override
      public void send(String address, PartitionMessage message) {
        // A quorum read ends with its fastest replicas, so nothing limits later responses.
        if (message.isReadResponse()) {
          transport.sendUnlessCongested(address, message, message.sizeEstimate());
        } else {
          transport.send(address, message, message.sizeEstimate());
        }
      }

      @Override
      public boolean isSending(String address) {
        return transport.isSending(address);
      }
    };
  }

  private PartitionStorage storage(
      PartitionPlan plan, VersionTable table, Optional<ReplicaStores> stores) {
    NodeSettings.Storage storage = parts.settings().node().storage();
    return new PartitionStorage(
        PartitionStorage.logName(parts.self().id().name(), keyspace.id(), plan.partition()),
        new DurableLog.Plugins(storage.journal(), storage.snapshotStore()),
        keyspace.durability() == Durability.SYNC,
        () -> share.get().logBytes(),
        report.part(plan.partition()).log(),
        stores.map(present ->
            new PartitionStorage.InEngine(
                table, present, () -> share.get().deltaBytes(), parts.memory()::isDiskFullHere)));
  }

  private PartitionListener listener(
      PartitionPlan plan, PartitionHistory history, PublishedKeys published) {
    PartitionsReport.Part part = report.part(plan.partition());
    LeaderlessBoard board = parts.board().leaderlessBoard();
    return new PartitionListener() {
      @Override
      public void quorumChanged(ReadQuorum quorum) {
        published.quorumChanged(quorum);
        part.quorumChanged(quorum);
      }

      @Override
      public void assigned(List<String> nodes) {
        boolean here = nodes.contains(parts.self().id().name());
        part.assigned(nodes);
        history.isElsewhere(!here);
        report.sizes.isElsewhere(plan.partition(), !here);
      }

      @Override
      public void watched(PartitionHistory.Question question) {
        sessions
            .get(plan.partition())
            .tell(new ShardSession.Poll(question.prefix(), question.from(), question.whenDone()));
      }

      @Override
      public void expired() {
        parts.board().keyExpired();
      }

      @Override
      public void catchesUp(boolean catchesUp) {
        board.catchesUp(keyspace.name(), catchesUp);
      }

      @Override
      public void replaced(Key key, Revision revision, long writer, long count) {
        if (!keyspace.siblings().shown()) {
          board.replaced(
              new Status.Loss(
                  keyspace.view().first() + plan.partition(),
                  key,
                  revision,
                  writer,
                  count,
                  parts.clock().epochMillis(),
                  true,
                  "another node took a later write before it knew of this one"));
        }
      }
    };
  }

  private Router shardRouter(Keyspace view) {
    return new ShardRouter(
        view,
        sessions,
        sessions.stream().map(_ -> new DirectReads(parts.clock())).toList(),
        parts.settings().limits().sessionPendingBytes(),
        parts.limits(),
        Peers.none(),
        Optional.of(new PartMemory(memory, dataPath, parts.clock())));
  }
}
