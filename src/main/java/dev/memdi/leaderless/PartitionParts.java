package dev.memdi.leaderless;

import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.leaderless.conditional.Sequencer;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.version.KeyTable;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.leaderless.data.PartitionListener;
import dev.memdi.leaderless.data.PublishedKeys;
import dev.memdi.leaderless.data.TableListener;
import dev.memdi.leaderless.data.VersionTable;
import dev.memdi.leaderless.data.WatchedTable;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionTransport;
import dev.memdi.leaderless.replication.AssignmentRequests;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * What a partition is made of.
 *
 * @param isFull whether the node has no memory for more data
 * @param answerBytes the largest answer to one request
 * @param recentBytes see {@link PartitionState}
 * @param sequencer decides between conditional writes
 */
public record PartitionParts(
    NodeId self,
    PartitionPlan plan,
    Clock clock,
    KeyTable table,
    LeaderlessRules rules,
    BooleanSupplier isFull,
    long answerBytes,
    LongSupplier recentBytes,
    PartitionTransport transport,
    AssignmentRequests moves,
    Sequencer sequencer,
    PartitionListener listener) {
  public PartitionState emptyState() {
    return new PartitionState(self.incarnation(), recentBytes, table, rules);
  }

  /** When to look for versions that have expired; empty if none will. */
  Optional<Duration> untilExpiry() {
    long next = table.nextDeadline();
    return next == Version.NO_DEADLINE
        ? Optional.empty()
        : Optional.of(Duration.ofMillis(Math.clamp(next - clock.epochMillis(), 1_000, 60_000)));
  }

  /** The keyspace was dropped: frees the memory. */
  Behavior<PartitionCommand> end() {
    listener.quorumChanged(ReadQuorum.NONE);
    table.clear();
    return Behaviors.stopped();
  }

  /** Those of the same replica after it has forgotten everything. */
  PartitionParts anew() {
    table.clear();
    NodeId next = new NodeId(self.name(), rules.nextWriter(self.incarnation()));
    return new PartitionParts(
        next,
        plan,
        clock,
        table,
        rules,
        isFull,
        answerBytes,
        recentBytes,
        transport,
        moves,
        sequencer,
        listener);
  }

  /**
   * Those of a partition without any keys.
   *
   * @param history learns of all changes
   * @param published for other threads
   */
  public static PartitionParts of(
      NodeId self,
      PartitionPlan plan,
      Clock clock,
      TableListener contents,
      BooleanSupplier isFull,
      long answerBytes,
      LongSupplier recentBytes,
      PartitionTransport transport,
      AssignmentRequests moves,
      Sequencer sequencer,
      PartitionListener listener,
      PartitionHistory history,
      PublishedKeys published) {
    return new PartitionParts(
        self,
        plan,
        clock,
        new WatchedTable(
            new VersionTable(contents, published), history, clock, plan.siblings().shown()),
        LeaderlessRules.SOUND,
        isFull,
        answerBytes,
        recentBytes,
        transport,
        moves,
        sequencer,
        listener);
  }
}
