package dev.memdi.raft;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.config.RaftSettings;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.CacheBudget;
import dev.memdi.raft.environment.GroupCommit;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.raft.storage.SnapshotNotSavedException;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.capacity.DataMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * A replicator by itself: its sibling actors, its edge, its log and its peers are all one probe, so
 * that the test sees all its messages in their order.
 */
final class LoneReplicator {
  final ActorRef<Replicator.Command> ref;
  final DataMemory memory;
  final CacheBudget caches;
  final PublishedTable table = new PublishedTable();
  final DirectReads reads = new DirectReads(new Stage.HandClock());
  private final ActorTestKit kit;
  private final TestProbe<Object> all;
  private final long lineage;

  LoneReplicator(
      ActorTestKit kit,
      ShardBootstrap.InitialVoters initialVoters,
      RaftSettings raft,
      ReplicaListener listener,
      boolean withLog) {
    this(kit, initialVoters, raft, listener, withLog, Stage.noGroups());
  }

  LoneReplicator(
      ActorTestKit kit,
      ShardBootstrap.InitialVoters initialVoters,
      RaftSettings raft,
      ReplicaListener listener,
      boolean withLog,
      GroupCommit groups) {
    this.kit = kit;
    this.all = kit.createTestProbe();
    this.lineage = initialVoters.lineage();
    // peers are not there: what is sent to them ends as a dead letter
    kit.system()
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(all.getRef()), DeadLetter.class);
    ReplicaEnvironment environment =
        Stage.environment(
            kit.system(),
            new Stage.HandClock(),
            1,
            raft,
            listener,
            withLog ? Optional.of(MemoryLog.PLUGINS) : Optional.empty(),
            groups);
    memory = environment.memory();
    caches = environment.caches();
    ref = kit.spawn(Replicator.create(environment, "log", new ReplicaRefs(kit.system(), 0)));
    Optional<ActorRef<DurableLog.Command<LogEvent>>> log =
        withLog ? Optional.of(all.getRef().narrow()) : Optional.empty();
    ref.tell(
        new Replicator.Start(
            0,
            InitialState.blank(environment, Stage.created(Stage.SELF, initialVoters)),
            new ReplicaActors(
                log,
                all.getRef().narrow(),
                table,
                reads,
                all.getRef().narrow(),
                all.getRef().narrow(),
                all.getRef()::tell,
                () -> {},
                () -> all.getRef().tell("discard"),
                why -> all.getRef().tell(why),
                Optional.empty(),
                Runnable::run)));
  }

  /** The recipient of answers. */
  <T> ActorRef<T> anyone() {
    return all.getRef().narrow();
  }

  void stop() {
    kit.stop(ref);
    all.stop();
  }

  /** The next message of a replicator that stops, and so no longer answers {@link #heard}. */
  Object next() {
    return all.receiveMessage();
  }

  /** The next message to an actor of its own node. Those to peers arrive later, as dead letters. */
  Object nextAtHome() {
    Object next = all.receiveMessage();
    return next instanceof DeadLetter ? nextAtHome() : next;
  }

  /** Waits until it has said that the log has failed it. */
  void expectLogFailed() {
    Object next = all.receiveMessage();
    while (!(next instanceof SnapshotNotSavedException)) {
      next = all.receiveMessage();
    }
  }

  /** Waits until it has said that there is no replica any more. */
  void expectEnd() {
    Object next = all.receiveMessage();
    while (!next.equals(LeaderChange.noReplica(0))) {
      next = all.receiveMessage();
    }
  }

  /** All messages that the replicator sends in reaction to these, in order. */
  List<Object> tell(Replicator.Command... commands) {
    for (Replicator.Command command : commands) {
      ref.tell(command);
    }
    return heard();
  }

  /** All messages that the replicator has sent once its mailbox is empty. */
  List<Object> heard() {
    List<Object> heard = new ArrayList<>();
    for (int round = 0;
        round < 2;
        round++) { // its messages to itself are handled by the second round
      ref.tell(new Replicator.DescribeCandidate());
      Object next = all.receiveMessage();
      while (!(next instanceof ElectionCoordinator.Candidate)) {
        if (!(next instanceof DeadLetter letter)) {
          heard.add(next);
        } else if (letter.message() instanceof RemoteMessage message) {
          heard.add(message);
        }
        next = all.receiveMessage();
      }
    }
    return heard;
  }

  /** Has it elected by itself; for a shard of which it is the only voter. */
  List<Object> lead() {
    return tell(
        new Replicator.BeginTerm(0, false), new Replicator.BecomeLeader(1, List.of(), List.of()));
  }

  Replicator.FromPeer from(Peer peer, Message message) {
    return new Replicator.FromPeer(peer, Stage.SELF.id(), lineage, message);
  }

  /** A message to a peer. */
  Replicator.FromPeer to(Peer peer, Message message) {
    return new Replicator.FromPeer(Stage.SELF, peer.id(), lineage, message);
  }

  Replicator.Write write(long number, int bytes) {
    return new Replicator.Write(number, burst(bytes), List.of(), anyone(), anyone());
  }

  /** A burst of that size with a valid header. A leader reads no more of it. */
  static Burst burst(int bytes) {
    return new Burst(1, Bytes.wrap(Arrays.copyOf(BurstEncoder.forget(0).bytes().array(), bytes)));
  }

  static <T> List<T> only(Class<T> type, List<Object> heard) {
    return heard.stream().filter(type::isInstance).map(type::cast).toList();
  }
}
