package dev.memdi.leaderless;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.log.LogOpener;
import dev.memdi.leaderless.log.PartitionChunks;
import dev.memdi.leaderless.log.PartitionLog;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.log.StoredPartition;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.request.Coordinator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A partition while its log is read. Requests wait. Messages of other nodes are dropped: they come
 * again.
 */
public final class PartitionRecovery extends AbstractBehavior<PartitionCommand> {
  /** The number of chunks or events to read before other partitions get their turn. */
  private static final int AT_A_TIME = 16;

  private static final Duration TIMEOUT_CHECK = Duration.ofSeconds(1);
  private static final Duration REVIEW = Duration.ofMinutes(1);

  private record Waiting(Partition.Submit submit, long deadline) {}

  private final PartitionParts parts;
  private final TimerScheduler<PartitionCommand> timers;
  private final PartitionStorage storage;
  private final ActorRef<Object> opener;
  private final List<Waiting> waiting = new ArrayList<>();
  private Optional<PartitionCommand> view = Optional.empty();
  private Optional<PartitionCommand> members = Optional.empty();
  private Optional<PartitionCommand> assignment = Optional.empty();
  private Optional<PartitionLogMessage.Opened> opened = Optional.empty();
  private PartitionState state;
  private int read; // of the chunks

  private PartitionRecovery(
      ActorContext<PartitionCommand> context,
      TimerScheduler<PartitionCommand> timers,
      PartitionParts parts,
      PartitionStorage storage) {
    super(context);
    this.parts = parts;
    this.timers = timers;
    this.storage = storage;
    this.state = parts.emptyState(parts.self().incarnation());
    this.opener =
        context.spawn(LogOpener.create(storage, context.getSelf().narrow()), "log-opener");
    parts.listener().catchesUp(true);
    timers.startTimerWithFixedDelay(
        PartitionLogMessage.Continue.class, new PartitionLogMessage.Continue(), TIMEOUT_CHECK);
  }

  /** A partition that keeps its data on disk. */
  public static Behavior<PartitionCommand> create(PartitionParts parts, PartitionStorage storage) {
    return Behaviors.withTimers(timers ->
        Behaviors.setup(context -> new PartitionRecovery(context, timers, parts, storage)));
  }

  @Override
  public Receive<PartitionCommand> createReceive() {
    return newReceiveBuilder().onAnyMessage(this::on).build();
  }

  private Behavior<PartitionCommand> on(PartitionCommand command) {
    switch (command) {
      case PartitionLogMessage.Opened now -> {
        opened = Optional.of(now);
        return readOn(now);
      }
      case PartitionLogMessage.Continue again -> {
        refuseLate();
        if (opened.isPresent()) {
          return readOn(opened.get());
        }
      }
      case PartitionLogMessage.Lost lost -> beginAgain();
      case Partition.ViewChanged changed -> view = Optional.of(changed);
      case Partition.MembersChanged changed -> members = Optional.of(changed);
      case Partition.AssignmentChanged changed -> assignment = Optional.of(changed);
      case Partition.Submit submit ->
          waiting.add(
              new Waiting(submit, parts.clock().nanos() + submit.request().timeout().toNanos()));
      case Partition.OpenSnapshot copy -> copy.whenDone().accept(Optional.empty());
      case PartitionLogMessage.Shutdown settle -> settle.whenDone().run();
      case Partition.Drop drop -> {
        Outcome dropped = new Outcome.Refused(Coordinator.DROPPED);
        waiting.forEach(each -> each.submit().whenDone().accept(dropped));
        parts.listener().catchesUp(false);
        return parts.end();
      }
      default -> {}
    }
    return this;
  }

  private void beginAgain() {
    opened.flatMap(log -> log.found().chunks()).ifPresent(Chunked.Chunks::release);
    opened = Optional.empty();
    read = 0;
    parts.table().clear();
    state = parts.emptyState(parts.self().incarnation());
  }

  private void refuseLate() {
    long now = parts.clock().nanos();
    Refusal refusal = new Refusal.Unavailable("this node still reads its data from disk");
    List<Waiting> late = new ArrayList<>();
    waiting.removeIf(each -> now - each.deadline() >= 0 && late.add(each));
    late.forEach(each -> each.submit().whenDone().accept(new Outcome.Refused(refusal)));
  }

  private Behavior<PartitionCommand> readOn(PartitionLogMessage.Opened log) {
    try {
      if (!readSome(log.found())) {
        getContext().getSelf().tell(new PartitionLogMessage.Continue());
        return this;
      }
    } catch (RuntimeException e) { // a damaged snapshot
      beginAgain();
      opener.tell(new DurableLog.Unreadable(e));
      return this;
    }
    timers.startTimerWithFixedDelay(
        PartitionLogMessage.Continue.class, new PartitionLogMessage.Continue(), REVIEW);
    assignment.ifPresent(getContext().getSelf()::tell);
    view.ifPresent(getContext().getSelf()::tell);
    members.ifPresent(getContext().getSelf()::tell);
    waiting.forEach(each -> getContext().getSelf().tell(each.submit()));
    AdmissionStatus admission = AdmissionStatus.of(getContext().getSystem());
    PartitionLog written =
        new PartitionLog(
            storage,
            state,
            RetainedSegments.by(storage.name(), Adapter.toClassic(getContext().getSystem())),
            getContext()
                .messageAdapter(
                    DurableLog.Reply.class,
                    reply -> {
                      admission.wrote();
                      return new PartitionLogMessage.Replied(reply);
                    }),
            opener);
    written.begin(log);
    boolean isFirst = !log.found().state().hasBegun() && !log.replacesDamaged();
    StoredChange.Complete found =
        isFirst ? parts.plan().initialCompleteness() : log.found().state().complete();
    LocalReplica replica = parts.replica(state, Optional.of(written), found);
    return new Partition(getContext(), timers, parts, replica, true);
  }

  /** Returns whether that was all. The snapshot comes first. */
  private boolean readSome(DurableLog.Recovered<StoredPartition> found) {
    int chunks = found.chunks().map(Chunked.Chunks::count).orElse(0);
    for (int i = 0; i < AT_A_TIME; i++) {
      if (read < chunks) {
        state.merge(PartitionChunks.read(found.chunks().orElseThrow().chunk(read++)));
        continue;
      }
      Optional<StoredChange> next = found.state().next();
      if (next.isEmpty()) {
        return true;
      }
      apply(next.get());
    }
    return false;
  }

  private void apply(StoredChange change) {
    switch (change) {
      case StoredChange.Keys keys -> state.merge(keys.put());
      case StoredChange.Synced synced -> state.merge(synced.page());
      case StoredChange.Begun begun -> {}
      case StoredChange.Complete complete -> {}
    }
  }
}
