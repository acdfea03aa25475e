package dev.memdi.leaderless;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.CatalogMembers;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.ReplicaStatus;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.replication.AntiEntropy;
import dev.memdi.leaderless.replication.AssignmentFollower;
import dev.memdi.leaderless.replication.PartitionNodes;
import dev.memdi.leaderless.replication.PendingAcks;
import dev.memdi.leaderless.replication.ReceivedPages;
import dev.memdi.leaderless.replication.WriteFanOut;
import dev.memdi.leaderless.request.Coordinator;
import dev.memdi.leaderless.request.RequestsOfOthers;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A node's replica of a partition of a leaderless keyspace. It executes requests, tells the other
 * replicas of its writes, and sends them what they lack. Until it has all that they have, it passes
 * requests on to them.
 */
public final class Partition extends AbstractBehavior<PartitionCommand> {
  /** A message from this node. */
  sealed interface Local extends PartitionCommand {}

  /** {@code whenDone} runs on this actor's thread. */
  public record Submit(Request request, Consumer<Outcome> whenDone) implements Local {}

  /**
   * Asks for a copy of all keys. There is none while this replica gets what it has missed. {@code
   * whenDone} runs on this actor's thread.
   */
  public record OpenSnapshot(Consumer<Optional<PartitionSnapshot>> whenDone) implements Local {}

  public record ViewChanged(ClusterView view) implements Local {}

  public record MembersChanged(CatalogMembers members) implements Local {}

  /** Only for partitions that are not on every node. */
  public record AssignmentChanged(PartitionAssignment assignment, TargetAssignment target)
      implements Local {}

  /** The keyspace was dropped: the partition frees its data, and stops. */
  public record Drop() implements Local {}

  record Expire() implements Local {}

  /** Runs code on this actor's thread. */
  record Resume(Runnable code) implements Local {}

  record Flush() implements Local {}

  record Tick() implements Local {}

  private static final int KEYS_AT_ONCE = 500;
  private static final long PAGE_BYTES = 4 << 20;

  private final PartitionParts parts;
  private final NodeId self;
  private final PartitionNodes nodes;
  private final Clock clock;
  private final PartitionTimers timers;
  private final PartitionState state;
  private final KeyOperations operations;
  private final OtherReplicas others;
  private final Coordinator coordinator;
  private final RequestsOfOthers ofOthers;
  private final AntiEntropy antiEntropy;
  private final ReceivedPages pages;
  private final AssignmentFollower assignment;
  private final LocalReplica disk;
  private final PendingAcks reports;
  private final WriteFanOut fanOut;
  private ClusterView view = ClusterView.EMPTY;
  private boolean flushing;
  private int reportedCount; // of replicas

  Partition(
      ActorContext<PartitionCommand> context,
      TimerScheduler<PartitionCommand> timers,
      PartitionParts parts,
      LocalReplica disk,
      boolean readsLog) {
    super(context);
    this.parts = parts;
    this.self = parts.self();
    this.nodes = PartitionNodes.of(parts, disk.isOnDisk());
    this.clock = parts.clock();
    this.timers = new PartitionTimers(timers);
    this.disk = disk;
    this.reports = new PendingAcks(disk);
    this.state = disk.state();
    this.operations = KeyOperations.of(parts, disk, nodes.retired(), PAGE_BYTES);
    this.others = disk.others();
    Executor thread = code -> context.getSelf().tell(new Resume(code));
    this.ofOthers = new RequestsOfOthers(parts.rules());
    this.coordinator = new Coordinator(parts, nodes, disk, operations, thread, this::merge);
    this.antiEntropy = new AntiEntropy(self.name(), nodes, state, others, KEYS_AT_ONCE);
    this.pages = new ReceivedPages(parts, nodes, disk);
    this.fanOut = new WriteFanOut(parts, nodes, others, state);
    this.assignment = new AssignmentFollower(parts, nodes, disk, readsLog);
  }

  public static Behavior<PartitionCommand> create(PartitionParts parts) {
    LocalReplica no = LocalReplica.none(parts);
    return Behaviors.withTimers(
        timers -> Behaviors.setup(context -> new Partition(context, timers, parts, no, false)));
  }

  @Override
  public Receive<PartitionCommand> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::on).build();
  }

  private Behavior<PartitionCommand> on(PartitionCommand command) {
    if (command instanceof PartitionMessage message
        && nodes.onMessageFrom(message.from(), clock.nanos())) {
      nodesChanged();
    }
    switch (command instanceof PartitionMessage sent ? nodes.expand(sent) : command) {
      case Submit(Request request, Consumer<Outcome> whenDone) ->
          coordinator.submit(request, whenDone);
      case OpenSnapshot(Consumer<Optional<PartitionSnapshot>> whenDone) ->
          whenDone.accept(
              others.isComplete()
                  ? Optional.of(operations.snapshot(PAGE_BYTES))
                  : Optional.empty());
      case ViewChanged(ClusterView changed) -> {
        view = changed;
        nodes.changed(view);
        replicasChanged();
      }
      case MembersChanged(CatalogMembers members) -> {
        nodes.absent().changed(members);
        replicasChanged();
      }
      case AssignmentChanged changed when assignment.changed(changed) -> replicasChanged();
      case AssignmentChanged known -> {}
      case Flush flush -> {
        flush();
        return this;
      }
      case Drop drop -> {
        coordinator.end();
        assignment.end();
        return parts.end();
      }
      case PartitionLogMessage.Shutdown settle -> {
        return disk.settle(fanOut.sendAll(operations.takeWritten()), settle.whenDone(), this);
      }
      case PartitionLogMessage about -> {
        if (disk.on(about)) {
          reports.stored();
          coordinator.review();
        }
      }
      case Tick tick when assignment.isHandoffComplete() && coordinator.isIdle() -> {
        return reset();
      }
      case Tick tick -> tick();
      case Expire expire -> expire();
      case Resume(Runnable code) -> code.run();
      case PartitionMessage.Replicate states -> {
        merge(states.put());
        status(states.from(), states.status());
        reports.add(states.from(), states.status().forDisk());
      }
      case PartitionMessage.ReplicaAck ack -> {
        status(ack.from(), ack.status());
        if (ack.asks()) {
          reports.add(ack.from(), ack.status().forDisk());
        }
      }
      case PartitionMessage.SyncDigest digest -> pages.take(digest);
      case PartitionMessage.SyncRequest wanted -> antiEntropy.send(wanted);
      case PartitionMessage.SyncPage sync -> pages.take(sync);
      case PartitionMessage.SyncAck ack -> {
        status(ack.from(), ack.status());
        antiEntropy.answered(ack);
      }
      case PartitionMessage.Forwarded asked when !ofOthers.execute(asked) -> {}
      case PartitionMessage.Forwarded asked ->
          coordinator.executeForwarded(
              asked.request(),
              outcome ->
                  nodes.send(
                      asked.from(),
                      new PartitionMessage.Answered(self.name(), asked.number(), outcome)));
      case PartitionMessage.Answered answered -> coordinator.answered(answered);
      case PartitionMessage.ReadRequest read -> {
        coordinator.quorumReads().onRequest(read);
        return this; // nothing has changed
      }
      case PartitionMessage.ReadResponse response -> {
        Put news = response.put().newsFor(state);
        merge(news);
        if (coordinator.quorumReads().isNews(response)) {
          status(response.from(), response.status());
        }
        coordinator.quorumReads().onResponse(response, !news.items().isEmpty());
      }
      case PartitionMessage.Compressed unclear -> reports.add(unclear.from(), false);
      case PartitionMessage.Slice slice ->
          nodes.onSlice(slice).ifPresent(getContext().getSelf()::tell);
      case PartitionMessage.SliceAck ack -> nodes.onSliceAck(ack);
      default -> throw new IllegalArgumentException("unknown message: " + command);
    }
    parts.table().endChanges(); // of pages
    flushLater();
    assignment.report();
    parts.listener().stepped(state);
    return this;
  }

  private void merge(Put put) {
    disk.merges(put);
    parts.listener().replaced(state.merge(put));
    parts.table().endChanges();
  }

  private void status(String from, ReplicaStatus status) {
    fanOut.onAck(from, status.versionVector());
    antiEntropy.onStatus(from, status);
    coordinator.review();
  }

  /** Sends what has gathered, once the rest of the mailbox was handled. */
  private void flushLater() {
    if (!flushing) {
      flushing = true;
      getContext().getSelf().tell(new Flush());
    }
  }

  private void flush() {
    operations.expiry().dropTombstones();
    Map<Key, DotSet> written = operations.takeWritten();
    disk.awaitDisk(coordinator.waitsForDisk() || assignment.waitForDisk());
    others.wrote();
    reports.sentTo(fanOut.send(written, coordinator.takeAwaited()));
    disk.save(written, reports.waitForDisk());
    if (others.counted() < reportedCount) { // quorums shrink when all have heard of that
      nodes.others().forEach(node -> reports.add(node, false));
    }
    reportedCount = others.counted();
    for (String node : reports.take()) {
      nodes.send(node, new PartitionMessage.ReplicaAck(self.name(), others.ownStatus(), false));
    }
    flushing = false;
    if (fanOut.isBehind()) {
      timers.sendLater(fanOut.restAfter(), () -> reports.sentTo(fanOut.sendRest()));
    }
    rest();
  }

  /** Without anything to do, nothing wakes this actor. */
  private void rest() {
    if (!timers.areTicking()
        && (!coordinator.isIdle()
            || !nodes.areAtRest()
            || !assignment.isAtRest()
            || countsTooMany())) {
      timers.tick();
    }
    if (coordinator.reads()) {
      timers.reviewReads(coordinator::review);
    }
    timers.expire(parts::untilExpiry);
  }

  /** Frees memory. Nobody sees what has expired, even before that. */
  private void expire() {
    if (operations.expiry().expire(KEYS_AT_ONCE)) {
      getContext().getSelf().tell(new Expire());
    }
  }

  private void nodesChanged() {
    nodes.update(others);
    antiEntropy.retain(nodes.reachable());
    pages.retain(nodes.reachable());
  }

  private void tick() {
    if (nodes.review(clock.nanos())) {
      nodesChanged();
    }
    nodes.probe(
        clock.nanos(), new PartitionMessage.ReplicaAck(self.name(), others.ownStatus(), true));
    askForReports();
    coordinator.review();
    antiEntropy.repair();
    assignment.requestMoves();
  }

  private void replicasChanged() {
    nodes.review(clock.nanos());
    nodesChanged();
    coordinator.review();
    nodes.all().forEach(node -> reports.add(node, false));
    askForReports();
  }

  /** Whether nodes have left, and quorums still count them. */
  private boolean countsTooMany() {
    return !view.nodes().isEmpty() && others.replicaCount() > nodes.replicaCount();
  }

  private void askForReports() {
    if (countsTooMany()) {
      PartitionMessage question =
          new PartitionMessage.ReplicaAck(self.name(), others.ownStatus(), true);
      nodes.others().forEach(node -> nodes.send(node, question));
    }
  }

  /** Forgets everything, as if the node had restarted. */
  private Partition reset() {
    PartitionParts own = parts.anew();
    Partition next = new Partition(getContext(), timers.scheduler(), own, disk.anew(own), false);
    next.on(assignment.present());
    next.on(new ViewChanged(view));
    nodes.absent().members().map(MembersChanged::new).ifPresent(next::on);
    return next;
  }
}
