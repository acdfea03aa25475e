package dev.memdi.leaderless;

import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.leaderless.conditional.Sequencer;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.log.PartitionLog;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionTransport;
import dev.memdi.leaderless.message.UnansweredWrites;
import dev.memdi.leaderless.replication.AssignmentRequests;
import dev.memdi.leaderless.replication.PartitionNodes;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The dependencies of a partition's actor.
 *
 * @param room whether the replicas have heap and disk for more data
 * @param answerBytes the largest answer to one request
 * @param recentBytes see {@link PartitionState}
 * @param sequencer orders conditional writes
 */
public record PartitionParts(
    NodeId self,
    PartitionPlan plan,
    Clock clock,
    KeyTable table,
    LeaderlessRules rules,
    Supplier<Room> room,
    long answerBytes,
    LongSupplier recentBytes,
    PartitionTransport transport,
    UnansweredWrites unanswered,
    AssignmentRequests moves,
    Sequencer sequencer,
    PartitionListener listener) {
  PartitionState emptyState(long writer) {
    return new PartitionState(writer, recentBytes, table, rules);
  }

  LocalReplica replica(
      PartitionState state, Optional<PartitionLog> log, StoredChange.Complete found) {
    return new LocalReplica(self.name(), plan, listener, state, log, found);
  }

  PartitionNodes nodes(NodeId replica, boolean isOnDisk) {
    return new PartitionNodes(replica, plan, transport, unanswered, rules, answerBytes, isOnDisk);
  }

  /** The keyspace was dropped: frees the memory. */
  Behavior<PartitionCommand> end() {
    listener.quorumChanged(ReadQuorum.NONE);
    table.clear();
    return Behaviors.stopped();
  }
}
