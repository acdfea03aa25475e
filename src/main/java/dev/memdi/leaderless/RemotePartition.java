package dev.memdi.leaderless;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.replication.PartitionNodes;
import dev.memdi.leaderless.request.RemoteRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Takes the place of a {@link Partition} on a node without data. It has no keys, and chooses the
 * replica that gets this node's requests. It asks replicas for their status with a read of no keys,
 * and never sends a status itself. So no replica can count it.
 */
public final class RemotePartition {
  private static final Duration TICK = Duration.ofMillis(500);

  private final PartitionParts parts;
  private final TimerScheduler<PartitionCommand> timers;
  private final PartitionNodes nodes;
  private final RemoteRequests requests;
  private final Map<String, ReplicaStatus> statuses = new TreeMap<>();
  private final Set<String> asked = new TreeSet<>(); // without an answer
  private boolean hasStarted;
  private boolean isSettled; // all replicas answer and are complete

  private RemotePartition(PartitionParts parts, TimerScheduler<PartitionCommand> timers) {
    this.parts = parts;
    this.timers = timers;
    this.nodes = parts.nodes(parts.self(), false);
    this.requests =
        new RemoteRequests(parts.self(), nodes, parts.rules(), parts.clock(), parts.answerBytes());
    parts.listener().catchesUp(true);
  }

  public static Behavior<PartitionCommand> create(PartitionParts parts) {
    return Behaviors.withTimers(
        timers -> Behaviors.receiveMessage(new RemotePartition(parts, timers)::on));
  }

  private Behavior<PartitionCommand> on(PartitionCommand command) {
    switch (command) {
      case Partition.Submit submit ->
          requests.submit(submit.request(), submit.whenDone(), submit.unreserved());
      case Partition.ReadHere read ->
          read.whenDone().accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
      case Partition.Poll poll -> requests.poll(poll.question());
      case Partition.OpenSnapshot open -> open.whenDone().accept(Optional.empty());
      case PartitionMessage message -> onReplica(message);
      case Partition.ViewChanged changed -> {
        nodes.changed(changed.view());
        askReplicas();
      }
      case Partition.AssignmentChanged changed -> {
        nodes.assignmentChanged(changed.assignment());
        parts.listener().assigned(changed.assignment().nodes());
        askReplicas();
      }
      case Partition.Tick _ -> {
        // If no replica has answered, this node may be the slow one.
        if (!asked.containsAll(statuses.keySet())) {
          statuses.keySet().removeAll(asked);
        }
        nodes.resendSlices();
        askReplicas();
      }
      case PartitionLogMessage.Shutdown(Runnable whenDone) -> whenDone.run();
      case Partition.Drop _ -> {
        requests.end();
        started();
        return parts.end();
      }
      default -> {} // about data
    }
    if (!(isSettled && requests.isIdle()) && !timers.isTimerActive(Partition.Tick.class)) {
      timers.startSingleTimer(Partition.Tick.class, new Partition.Tick(), TICK);
    }
    return Behaviors.same();
  }

  private void onReplica(PartitionMessage message) {
    nodes.onMessageFrom(message.from(), parts.clock().nanos());
    switch (nodes.expand(message)) {
      case PartitionMessage.Answered answered -> requests.onAnswered(answered);
      case PartitionMessage.WatchResponse changes -> requests.onChanges(changes);
      case PartitionMessage.Slice slice -> nodes.onSlice(slice).ifPresent(this::onReplica);
      case PartitionMessage.SliceAck ack -> nodes.onSliceAck(ack);
      case PartitionMessage.ReadResponse response -> {
        statuses.put(response.from(), response.status());
        asked.remove(response.from());
        choose();
      }
      default -> {} // from a node that takes this one for a replica
    }
  }

  private void askReplicas() {
    nodes.review(parts.clock().nanos());
    PartitionMessage question = new PartitionMessage.ReadRequest(parts.self().name(), 0, List.of());
    nodes.others().forEach(node -> nodes.send(node, question));
    nodes.probe(parts.clock().nanos(), question);
    asked.addAll(nodes.others());
    asked.retainAll(nodes.others());
    choose();
    requests.review();
  }

  /**
   * Prefers the complete replica that coordinates conditional writes, which saves a hop. The choice
   * lasts while the replicas stay the same and that one is sound, so watches get no gaps.
   */
  private void choose() {
    statuses.keySet().retainAll(nodes.others());
    statuses.keySet().retainAll(nodes.reachable());
    List<String> complete =
        statuses.entrySet().stream()
            .filter(each -> each.getValue().complete())
            .map(Map.Entry::getKey)
            .toList();
    List<String> candidates = new ArrayList<>(complete.isEmpty() ? statuses.keySet() : complete);
    Collections.rotate(candidates, -parts.plan().partition());
    requests.sendTo(nodes.best(nodes.preferSound(candidates)));
    isSettled = asked.isEmpty() && complete.size() == nodes.others().size();
    if (!statuses.isEmpty()) {
      started();
    }
    int replicas = statuses.values().stream().mapToInt(ReplicaStatus::replicaCount).max().orElse(0);
    parts.listener().quorumChanged(new ReadQuorum(false, 0, replicas, complete));
  }

  /** The node is not ready before a replica has answered. */
  private void started() {
    if (!hasStarted) {
      hasStarted = true;
      parts.listener().catchesUp(false);
    }
  }
}
