package dev.memdi.leaderless;

import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.conditional.ConditionalWrites;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.replication.CatalogMembers;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.replication.PartitionAssignment;
import dev.memdi.leaderless.core.replication.ReadQuorum;
import dev.memdi.leaderless.core.replication.TargetAssignment;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.KeyOperations;
import dev.memdi.leaderless.data.PartitionHistory;
import dev.memdi.leaderless.data.PartitionSnapshot;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.log.PartitionLog;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.message.PartitionMessage;
import dev.memdi.leaderless.replication.AntiEntropy;
import dev.memdi.leaderless.replication.AssignmentFollower;
import dev.memdi.leaderless.replication.PartitionNodes;
import dev.memdi.leaderless.replication.PendingAcks;
import dev.memdi.leaderless.replication.QuorumReads;
import dev.memdi.leaderless.replication.WaitingWrites;
import dev.memdi.leaderless.replication.WriteFanOut;
import dev.memdi.leaderless.request.Coordinator;
import dev.memdi.leaderless.request.OpenRequests;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor of one replica of a leaderless partition. It owns the replica's state, and dispatches
 * each message to the class that handles it. The package documentation shows the flow.
 */
public final class Partition extends TimedActor<PartitionCommand> {
  /** A message from this node. */
  sealed interface Local extends PartitionCommand {}

  /**
   * @param whenDone runs on this actor's thread
   * @param unreserved false if the request may read any size: see {@link Coordinator#submit}
   */
  public record Submit(Request request, Consumer<Outcome> whenDone, boolean unreserved)
      implements Local {}

  /** A read with {@code read=one} that is refused where {@link Submit} would forward it. */
  public record ReadHere(Request request, Consumer<Outcome> whenDone) implements Local {}

  /**
   * Asks for a snapshot of all keys. There is none while the replica catches up. {@code whenDone}
   * runs on this actor's thread.
   */
  public record OpenSnapshot(Consumer<Optional<PartitionSnapshot>> whenDone) implements Local {}

  public record ViewChanged(ClusterView view) implements Local {}

  public record MembersChanged(CatalogMembers members) implements Local {}

  /** Only for partitions that are not on every node. */
  public record AssignmentChanged(PartitionAssignment assignment, TargetAssignment target)
      implements Local {}

  /** A long poll for changes. Only for a {@link RemotePartition}: a replica has its own history. */
  public record Poll(PartitionHistory.Question question) implements PartitionCommand {}

  /** The keyspace was dropped: the partition frees its data, and stops. */
  public record Drop() implements Local {}

  /** Spreads the writes and expiries up to a time, and may then save. Repeat it until answered. */
  public record Erase(long begun, boolean saves, Consumer<Optional<ReplicaStores>> then)
      implements Local {}

  record Expire() implements Local {}

  /** Runs code on this actor's thread. */
  record Resume(Runnable code) implements Local {}

  record Flush() implements Local {}

  record Tick() implements Local {}

  private static final int EXPIRED_AT_ONCE = 500;
  private static final long LARGE_MERGE = Runtime.getRuntime().maxMemory() / 64;
  private static final long PAGE_BYTES = 4 << 20;
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration TRANSPORT_POLL = Duration.ofMillis(5);

  /** A partition in an engine drops replicated writes if its mailbox is behind by that much. */
  private static final long LAG_NANOS = 1_000_000_000;

  private final PartitionParts parts;
  private final Clock clock;
  private final LocalReplica replica;
  private final OtherReplicas others;
  private final PartitionNodes nodes;
  private final KeyOperations operations;
  private final QuorumReads reads;
  private final WaitingWrites writes;
  private final ConditionalWrites conditional;
  private final Coordinator coordinator;
  private final WriteFanOut fanOut;
  private final PendingAcks acks;
  private final AntiEntropy antiEntropy;
  private final AssignmentFollower assignment;
  private final OpenRequests open = new OpenRequests();
  private ClusterView view = ClusterView.EMPTY;
  private Optional<AssignmentChanged> lastAssignment = Optional.empty();
  private boolean flushing;
  private long flushAskedAt;
  private boolean failed;
  private int reportedCount; // of replicas

  Partition(
      ActorContext<PartitionCommand> context,
      TimerScheduler<PartitionCommand> timers,
      PartitionParts parts,
      LocalReplica replica,
      boolean wasRecovering) {
    super(context, timers);
    this.parts = parts;
    this.clock = parts.clock();
    this.replica = replica;
    this.others = replica.others();
    PartitionPlan plan = parts.plan();
    long answerBytes = parts.answerBytes();
    NodeId self = new NodeId(replica.name(), replica.state().writer());
    this.nodes = parts.nodes(self, replica.isOnDisk());
    this.operations =
        new KeyOperations(
            plan.keyspace(),
            plan.siblings(),
            replica.state(),
            nodes.retired(),
            clock,
            parts.room(),
            PAGE_BYTES,
            answerBytes,
            parts.listener(),
            others::stable);
    this.reads = new QuorumReads(replica, nodes, clock);
    this.writes = new WaitingWrites(others);
    Executor thread = code -> context.getSelf().tell(new Resume(() -> runUnlessFailed(code)));
    this.fanOut = new WriteFanOut(replica, nodes, clock);
    this.conditional =
        new ConditionalWrites(
            replica,
            fanOut,
            operations,
            reads,
            writes,
            parts.sequencer(),
            thread,
            clock,
            MemoryAccount.of(context.getSystem()));
    this.coordinator =
        new Coordinator(replica, nodes, operations, reads, writes, conditional, clock, answerBytes);
    this.acks = new PendingAcks(replica);
    this.antiEntropy = new AntiEntropy(replica, nodes);
    this.assignment =
        new AssignmentFollower(replica, nodes, parts.moves(), parts.listener(), wasRecovering);
  }

  /** A partition in memory. {@link PartitionRecovery} creates one on disk. */
  public static Behavior<PartitionCommand> create(PartitionParts parts) {
    PartitionState state = parts.emptyState(parts.self().incarnation());
    LocalReplica empty = parts.replica(state, Optional.empty(), parts.plan().initialCompleteness());
    return TimedActor.setup(
        (context, timers) -> new Partition(context, timers, parts, empty, false));
  }

  @Override
  protected Behavior<PartitionCommand> on(PartitionCommand command) {
    try {
      return handle(command);
    } catch (EngineException e) {
      if (command instanceof OpenSnapshot || command instanceof PartitionLogMessage.Shutdown) {
        context.getSelf().tell(command); // the recovery answers it
      }
      return engineFailed(e);
    }
  }

  /** Recovers from disk, as another writer. To other replicas, this looks like a restart. */
  private Behavior<PartitionCommand> engineFailed(EngineException cause) {
    failed = true;
    timers.cancelAll();
    releaseMemory();
    open.fail("the storage engine of this node has failed: " + cause.getMessage());
    assignment.end();
    parts.listener().quorumChanged(ReadQuorum.NONE);

    PartitionRecovery recovery = PartitionRecovery.after(context, timers, parts, replica, cause);
    lastAssignment.ifPresent(recovery::on);
    recovery.on(new ViewChanged(view));
    nodes.absent().members().map(MembersChanged::new).ifPresent(recovery::on);
    return recovery;
  }

  private void releaseMemory() {
    conditional.releaseMemory();
    replica.log().ifPresent(PartitionLog::releaseMemory);
  }

  /** A late answer of the sequencer must not change the table of this partition's successor. */
  private void runUnlessFailed(Runnable code) {
    if (!failed) {
      code.run();
    }
  }

  private Consumer<Outcome> tracked(Request request, Consumer<Outcome> whenDone) {
    return parts.table().isInEngine() ? open.add(request, whenDone) : whenDone;
  }

  private Behavior<PartitionCommand> handle(PartitionCommand command) {
    return switch (command) {
      case Local local -> onLocal(local);
      case PartitionMessage message -> onReplica(message);
      case PartitionLogMessage.Shutdown(Runnable whenDone) -> shutDown(whenDone);
      case PartitionLogMessage.EngineFailed(EngineException cause) -> engineFailed(cause);
      case PartitionLogMessage message -> onLog(message);
      default -> Behaviors.unhandled();
    };
  }

  private Behavior<PartitionCommand> onLocal(Local command) {
    switch (command) {
      case Submit(Request request, Consumer<Outcome> whenDone, boolean unreserved) ->
          coordinator.submit(request, tracked(request, whenDone), unreserved);
      case ReadHere(Request request, Consumer<Outcome> whenDone) ->
          coordinator.readHere(request, tracked(request, whenDone));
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
      case AssignmentChanged changed -> {
        if (assignment.changed(changed.assignment(), changed.target())) {
          lastAssignment = Optional.of(changed);
          replicasChanged();
        }
      }
      case Flush _ -> {
        flush();
        return this;
      }
      case Drop _ -> {
        coordinator.end();
        assignment.end();
        releaseMemory();
        return parts.end();
      }
      case Tick _ when assignment.isHandoffComplete() && coordinator.isIdle() -> {
        return reset();
      }
      case Tick _ -> tick();
      case Expire _ -> {
        if (!replica.isCongested() && operations.expiry().expire(EXPIRED_AT_ONCE)) {
          context.getSelf().tell(new Expire());
        }
      }
      case Erase(long begun, boolean saves, var then) -> {
        context.getSelf().tell(new Expire());
        if (parts.table().nextDeadline() > begun && replica.erase(begun, saves)) {
          then.accept(replica.log().flatMap(log -> log.storage().engine()).map(it -> it.stores()));
        }
      }
      case Resume(Runnable code) -> code.run();
    }
    return stepped();
  }

  private Behavior<PartitionCommand> onReplica(PartitionMessage message) {
    if (nodes.onMessageFrom(message.from(), clock.nanos())) {
      nodesChanged();
    }
    switch (nodes.expand(message)) {
      case PartitionMessage.Replicate states
          when (isOverloaded() && !parts.table().isInEngine()) || lacksHeapFor(states.put()) ->
          onStatus(states); // it may acknowledge this replica's own writes
      case PartitionMessage.Replicate _, PartitionMessage.SyncDigest _, PartitionMessage.SyncPage _
          when isOverloaded() -> {} // anti-entropy resends them
      case PartitionMessage.Replicate states -> {
        if (!replica.lacksCapacityFor(states.put())) {
          replica.merge(states.put());
        }
        onStatus(states);
        acks.add(states.from(), states.status().forDisk());
      }
      case PartitionMessage.ReplicaAck ack -> {
        onStatus(ack);
        if (ack.asks()) {
          acks.add(ack.from(), ack.status().forDisk());
        }
      }
      case PartitionMessage.SyncDigest digest -> antiEntropy.onDigest(digest);
      case PartitionMessage.SyncRequest request -> antiEntropy.onRequest(request);
      case PartitionMessage.SyncPage page -> antiEntropy.onPage(page);
      case PartitionMessage.SyncAck ack -> {
        onStatus(ack);
        antiEntropy.onAck(ack);
      }
      case PartitionMessage.Forwarded forwarded -> coordinator.onForwarded(forwarded);
      case PartitionMessage.Answered answered -> coordinator.onAnswered(answered);
      case PartitionMessage.ReadRequest read -> {
        reads.onRequest(read);
        return this; // nothing has changed
      }
      case PartitionMessage.ReadResponse response -> {
        Put news = response.put().newsFor(replica.state());
        if (lacksHeapFor(news)) {
          return stepped(); // the read asks again
        }
        replica.merge(news);
        if (reads.isNews(response)) {
          onStatus(response);
        }
        reads.onResponse(response, !news.items().isEmpty());
      }
      case PartitionMessage.Compressed unreadable -> acks.add(unreadable.from(), false);
      case PartitionMessage.Slice slice -> nodes.onSlice(slice).ifPresent(context.getSelf()::tell);
      case PartitionMessage.SliceAck ack -> nodes.onSliceAck(ack);
      case PartitionMessage.WatchRequest watch -> watch(watch);
      case PartitionMessage.WatchResponse _ -> {} // for an earlier process, which held no data
    }
    return stepped();
  }

  /** A merge decodes its rows, and then builds new cells with the values of both sides. */
  private boolean lacksHeapFor(Put put) {
    long bytes = put.bytes();
    if (bytes <= LARGE_MERGE) {
      return false;
    }
    long copies = 2 * (bytes + replica.valueBytes(put.items().stream().map(Put.Item::key)));
    long awaited = Math.min(copies, 16 * LARGE_MERGE); // an idle node merges whatever it gets
    return awaited > MemoryAccount.of(context.getSystem()).affordable();
  }

  private boolean isOverloaded() {
    return replica.isCongested()
        || (parts.table().isInEngine() && flushing && clock.nanos() - flushAskedAt > LAG_NANOS);
  }

  private void watch(PartitionMessage.WatchRequest watch) {
    Consumer<Changes> answer =
        changes ->
            nodes.send(
                watch.from(),
                new PartitionMessage.WatchResponse(replica.name(), watch.number(), changes));
    parts
        .listener()
        .watched(
            new PartitionHistory.Question(
                watch.prefix(),
                watch.position(),
                changes -> tellSelf(new Resume(() -> answer.accept(changes)))));
  }

  private void onStatus(PartitionMessage.Report report) {
    fanOut.onAck(report.from(), report.status().versionVector());
    antiEntropy.onStatus(report.from(), report.status());
    coordinator.review();
  }

  private Behavior<PartitionCommand> onLog(PartitionLogMessage message) {
    boolean wasCongested = replica.isCongested();
    if (replica.on(message)) {
      acks.stored();
      coordinator.review();
    } else if (wasCongested) {
      coordinator.review();
    }
    return stepped();
  }

  /** Ends a step. The flush comes after the rest of the mailbox, so it covers many steps. */
  private Behavior<PartitionCommand> stepped() {
    replica.log().ifPresent(PartitionLog::countMemory);
    coordinator.resume();
    parts.table().endChanges(); // of the table's pages

    if (!flushing) {
      flushing = true;
      flushAskedAt = parts.table().isInEngine() ? clock.nanos() : 0;
      context.getSelf().tell(new Flush());
    }
    assignment.report();
    parts.listener().stepped(replica.state());
    return this;
  }

  /** Sends and logs the writes since the last flush, and acknowledges those of other replicas. */
  private void flush() {
    operations.expiry().dropTombstones();
    antiEntropy.endNeedless();
    Map<Key, DotSet> written = operations.takeWritten();
    replica.awaitDisk(writes.waitForDisk() || assignment.waitForDisk());
    others.wrote();
    acks.sentTo(fanOut.send(written, writes.takeAwaited()));
    replica.save(written, acks.waitForDisk());
    if (others.counted() < reportedCount) { // quorums shrink only when all replicas know
      nodes.others().forEach(node -> acks.add(node, false));
    }
    reportedCount = others.counted();
    acks.take().forEach(node -> nodes.send(node, replica.ack(false)));
    flushing = false;
    startTimers();
  }

  /** Starts only the timers that have work to do, so an idle partition never wakes. */
  private void startTimers() {
    Duration wait = fanOut.restAfter(); // also the key: a longer wait never replaces a shorter one
    if (fanOut.isBehind() && !timers.isTimerActive(wait)) {
      timers.startSingleTimer(wait, new Resume(() -> acks.sentTo(fanOut.sendRest())), wait);
    }
    if (antiEntropy.awaitsTransport() && !timers.isTimerActive(AntiEntropy.class)) {
      timers.startSingleTimer(AntiEntropy.class, new Resume(antiEntropy::resume), TRANSPORT_POLL);
    }
    if (!timers.isTimerActive(Tick.class) && !isAtRest()) {
      timers.startSingleTimer(Tick.class, new Tick(), TICK);
    }
    if (!reads.isEmpty() && !timers.isTimerActive(QuorumReads.class)) {
      timers.startSingleTimer(QuorumReads.class, new Resume(coordinator::review), QuorumReads.LATE);
    }
    if (replica.awaitsRetry() && !timers.isTimerActive(RETRY)) {
      timers.startSingleTimer(RETRY, new PartitionLogMessage.Continue(), RETRY);
    }
    long expiry =
        timers.isTimerActive(Expire.class) ? Version.NO_DEADLINE : parts.table().nextDeadline();
    if (expiry != Version.NO_DEADLINE) {
      long millis = Math.clamp(expiry - clock.epochMillis(), 1_000, 60_000);
      timers.startSingleTimer(Expire.class, new Expire(), Duration.ofMillis(millis));
    }
  }

  private boolean isAtRest() {
    return coordinator.isIdle() && nodes.areAtRest() && assignment.isAtRest() && !countsTooMany();
  }

  private void tick() {
    if (nodes.review(clock.nanos())) {
      nodesChanged();
    }
    nodes.probe(clock.nanos(), replica.ack(true));
    requestStatuses();
    coordinator.review();
    antiEntropy.repair();
    assignment.requestMoves();
  }

  private void nodesChanged() {
    nodes.update(others);
    antiEntropy.retain(nodes.reachable());
  }

  private void replicasChanged() {
    nodes.review(clock.nanos());
    nodesChanged();
    coordinator.review();
    nodes.all().forEach(node -> acks.add(node, false));
    requestStatuses();
  }

  /** Whether quorums still count nodes that have left. */
  private boolean countsTooMany() {
    return !view.nodes().isEmpty() && others.replicaCount() > nodes.replicaCount();
  }

  private void requestStatuses() {
    if (countsTooMany()) {
      nodes.others().forEach(node -> nodes.send(node, replica.ack(true)));
    }
  }

  /** Sends all unsent writes. A partition on disk saves them, and then serves nothing any more. */
  private Behavior<PartitionCommand> shutDown(Runnable whenDone) {
    Map<Key, DotSet> written = operations.takeWritten();
    fanOut.sendAll(written);
    if (!replica.isOnDisk()) {
      whenDone.run();
      return this;
    }
    replica.save(written, true);
    return replica.shutDown(whenDone);
  }

  /** Drops all data after a handoff. To other replicas, this looks like a restart. */
  private Partition reset() {
    timers.cancelAll(); // some would send keys of the emptied table, which look deleted
    parts.table().clear();
    PartitionState empty = parts.emptyState(parts.rules().nextWriter(replica.state().writer()));
    Partition next = new Partition(context, timers, parts, replica.reset(empty), false);
    lastAssignment.ifPresent(next::on);
    next.on(new ViewChanged(view));
    nodes.absent().members().map(MembersChanged::new).ifPresent(next::on);
    return next;
  }
}
