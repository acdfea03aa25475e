package dev.memdi.raft;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.cluster.LeaderPreference;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.core.ShardBootstrap;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.Store;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * One replica of a shard. It starts blank and waits until the shard is created or the leader
 * invites it. Then it supervises the actors that do the work. If one of them fails, the replica
 * stops: its state is in doubt, and only another incarnation of the node may take its place. If
 * there is a log, the replica starts with {@link RecoveringReplica}.
 */
public final class ShardReplica {
  private ShardReplica() {}

  public sealed interface Command {}

  /** A message about the creation of the shard. */
  public record BootstrapMessage(NodeId to, ShardBootstrap.Message message)
      implements Command, RemoteMessage {}

  /** The leader of a shard adds this replica. */
  public record Invite(ShardBootstrap.InitialVoters initialVoters, Peer leader, NodeId to)
      implements Command, RemoteMessage {}

  /**
   * The shard with that lineage has no member on a node, and the node has not reported that it is
   * blank: its replica was removed.
   *
   * @param to the identity that the node's next replica may take: earlier ones are to be discarded
   * @param term the leader's
   */
  public record Dismiss(NodeId to, long lineage, long term) implements Command, RemoteMessage {}

  /**
   * A node asks whether the shard needs the damaged log that the node has quarantined. The shard's
   * leader answers with {@link NotNeeded} if it is certain that it does not.
   */
  public record AskIfNeeded(Peer from, NodeId to) implements Command, RemoteMessage {}

  /** The shard is complete without the log that the node {@code to} has quarantined. */
  public record NotNeeded(NodeId to) implements OfQuarantine, RemoteMessage {}

  /** The replica with that identity was removed from the members. */
  record Discard(NodeId removed) implements Command {}

  /** The replica is a voter, and the change that made it one is committed. */
  record Established() implements Command {}

  /** Commands about the quarantined log. Blank and active replicas handle them alike. */
  sealed interface OfQuarantine extends Command {}

  record Disposed(DamagedLog.Disposed told) implements OfQuarantine {}

  /** Commands that are answered in every stage of a replica. */
  sealed interface AtAnyTime extends Command {}

  /** See {@code Router.changes}. */
  public record ReadChanges(Bytes prefix, long from, ChangeDetail detail, ActorRef<Changes> replyTo)
      implements AtAnyTime, RemoteMessage {
    public ReadChanges(Bytes prefix, long from, ActorRef<Changes> replyTo) {
      this(prefix, from, ChangeDetail.VALUES, replyTo);
    }
  }

  /** Asks for the next change of each key from its revision on, for blocking commands. */
  public record AwaitKeys(Map<Key, Long> keys, ActorRef<Changes> replyTo)
      implements AtAnyTime, RemoteMessage {}

  /**
   * The nodes of the cluster.
   *
   * @param unwanted the incarnations that an operator wants to remove
   * @param assignment which of them should hold the shard's replicas
   * @param preference which of them should lead
   */
  public record ViewChanged(
      ClusterView view, SortedSet<NodeId> unwanted, Seats assignment, LeaderPreference preference)
      implements AtAnyTime, Replicator.Forwarded {
    public ViewChanged(ClusterView view, SortedSet<NodeId> unwanted) {
      this(view, unwanted, Seats.ANYWHERE, LeaderPreference.SPREAD);
    }
  }

  /** The node is stopping: transfer leadership and accept none. */
  public record StepAside() implements AtAnyTime, Replicator.Forwarded {}

  /** The shard's keyspace was dropped: delete all data of the replica, and stop. */
  public record Drop() implements AtAnyTime {}

  /**
   * The node has transferred its leadership and is about to stop: send nothing more, and make
   * everything acknowledged durable.
   */
  public record Settle(ActorRef<Settled> replyTo) implements AtAnyTime, Replicator.Forwarded {}

  /** Replaces the entries up to an index by a snapshot. Repeat it until it is answered. */
  public record Erase(long index, Consumer<Optional<ReplicaStores>> whenDone)
      implements AtAnyTime, Replicator.Forwarded {}

  /** The replica of that shard on this node has nothing left to do. */
  public record Settled(int shard) {}

  /** The connection to a node closed. */
  public record ConnectionLost(NodeId node) implements Command {}

  /** A request from this node waits for the leader. */
  public record LeaderAwaited() implements Command {}

  record BootstrapDue() implements Command {}

  /** A reply of the log. */
  record Logged(DurableLog.Reply reply) implements Command {}

  /** Commands for a replica that reads, discards or deletes its log. Other stages ignore them. */
  sealed interface OfRecovery extends Command {}

  record Recovered(DurableLog.Recovered<DurableState> found) implements OfRecovery {}

  record Unreadable(DurableLog.Unreadable why) implements OfRecovery {}

  /** The replicator's state in memory does not match the log on disk. */
  record LogFailed(Throwable why) implements Command {}

  record Discarded(DurableLog.Discarded told) implements OfRecovery {}

  record Replaced(DamagedLog.Replaced told) implements OfRecovery {}

  /** The snapshot at the start of the log with that state is loaded. */
  record Loaded(DurableState state, ShardSnapshot snapshot) implements OfRecovery {}

  record AskDue() implements OfQuarantine {}

  record TryAgain() implements OfRecovery {}

  /** Creates a replica's store, which receives the targets for its proposals and its table. */
  public interface StoreFactory {
    Behavior<Store.Command> create(
        int shard, Consumer<Burst> proposer, PublishedTable publishedTable);
  }

  /**
   * Creates a replica of a shard, blank or with the contents of its log.
   *
   * @param reads allows readers on this node to use its table
   * @param edge receives every change of leader, if this node has an edge
   */
  public static Behavior<Command> create(
      ReplicaEnvironment environment,
      int shard,
      StoreFactory stores,
      DirectReads reads,
      Consumer<LeaderChange> edge) {
    return TimedActor.setup((context, timers) -> {
      context.setLoggerName(ShardReplica.class);
      ReplicaContext replica =
          new ReplicaContext(context, timers, environment, shard, stores, reads, edge);
      if (!environment.rules().mayHoldReplica(environment.settings().get().node().holdsData())) {
        return withoutData(replica);
      }
      return environment.log().isPresent()
          ? RecoveringReplica.begin(replica)
          : new BlankReplica(replica, Optional.empty(), true);
    });
  }

  /** Takes part in no bootstrap, and accepts no invitation. */
  private static Behavior<Command> withoutData(ReplicaContext replica) {
    replica.environment.listener().blank(replica.shard);
    replica.environment.use().left(replica.shard);
    return Behaviors.receiveMessage(command ->
        command instanceof AtAnyTime asked ? replica.holdsNothing(asked) : Behaviors.same());
  }
}
