package dev.memdi.leaderless;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.config.Settings;
import dev.memdi.durable.BlockingWorker;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.log.LogMemory;
import dev.memdi.leaderless.log.LogOpener;
import dev.memdi.leaderless.log.PartitionFlusher;
import dev.memdi.leaderless.log.PartitionLoader;
import dev.memdi.leaderless.log.PartitionLog;
import dev.memdi.leaderless.log.PartitionLogMessage;
import dev.memdi.leaderless.log.PartitionStorage;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.leaderless.request.Coordinator;
import dev.memdi.memory.MemoryAccount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * A partition while its log is read. Requests wait. Messages of other nodes are dropped: they come
 * again. After a failure of its storage engine, a partition starts here once more.
 */
public final class PartitionRecovery extends TimedActor<PartitionCommand> {
  /** The number of chunks or events to read before other partitions get their turn. */
  private static final int AT_A_TIME = 16;

  private static final Duration TIMEOUT_CHECK = Duration.ofSeconds(1);
  private static final Duration REVIEW = Duration.ofMinutes(1);

  private record Waiting(Partition.Submit submit, long deadline) {}

  /** It follows all messages of the actors that have stopped. */
  private record Reopen() implements PartitionCommand {}

  /** A log that is being read. */
  private record Reading(
      PartitionLogMessage.Opened log, PartitionLoader loader, Optional<PartitionFlusher> flusher) {}

  private final PartitionParts parts;
  private final PartitionStorage storage;

  private RecoveryProgress progress = new RecoveryProgress("");
  private final List<Waiting> waiting = new ArrayList<>();
  private Optional<PartitionCommand> view = Optional.empty();
  private Optional<PartitionCommand> members = Optional.empty();
  private Optional<PartitionCommand> assignment = Optional.empty();
  private Optional<ActorRef<Object>> opener = Optional.empty(); // empty after a failure
  private Optional<Reading> reading = Optional.empty();
  private Optional<PartitionLog> unsaved = Optional.empty();
  private PartitionState state;
  private boolean storeDamaged;
  private boolean reopening;
  private long flushes;

  private PartitionRecovery(
      ActorContext<PartitionCommand> context,
      TimerScheduler<PartitionCommand> timers,
      PartitionParts parts,
      PartitionStorage storage,
      long writer) {
    super(context, timers);
    this.parts = parts;
    this.storage = storage;
    this.state = parts.emptyState(writer);
    parts.listener().catchesUp(true);
    timers.startTimerWithFixedDelay(
        PartitionLogMessage.Continue.class, new PartitionLogMessage.Continue(), TIMEOUT_CHECK);
  }

  /** A partition that keeps its data on disk. With an engine, it needs a blocking dispatcher. */
  public static Behavior<PartitionCommand> create(PartitionParts parts, PartitionStorage storage) {
    return TimedActor.setup((context, timers) ->
        new PartitionRecovery(context, timers, parts, storage, parts.self().incarnation()).open());
  }

  /** Takes the place of a replica whose engine has failed. Its writer may have lost dots. */
  static PartitionRecovery after(
      ActorContext<PartitionCommand> context,
      TimerScheduler<PartitionCommand> timers,
      PartitionParts parts,
      LocalReplica failed,
      EngineException cause) {
    PartitionStorage storage = failed.log().orElseThrow().storage();
    long writer = parts.rules().nextWriter(failed.state().writer());
    PartitionRecovery recovery = new PartitionRecovery(context, timers, parts, storage, writer);
    recovery.unsaved = failed.log().filter(_ -> !failed.isSync() && !cause.isDamage());
    recovery.engineFailed(cause);
    context.getSelf().tell(new PartitionLogMessage.Continue());
    return recovery;
  }

  private PartitionRecovery open() {
    progress = DurableLog.follow(storage.name(), "a partition", context.getSystem());
    storage.health().recovering(progress);
    ActorRef<PartitionLogMessage> self = context.getSelf().narrow();
    opener =
        Optional.of(context.spawn(LogOpener.create(storage, self, storeDamaged), "log-opener"));
    storeDamaged = false;
    reopening = false;
    return this;
  }

  private void engineFailed(EngineException cause) {
    String what = cause.isDamage() ? "has found damage" : "has failed, and is tried again";
    String reason = "the storage engine %s: %s".formatted(what, cause.getMessage());
    context.getLog().error("{}: {}", storage.name(), reason);
    storage.health().failed(reason);
    storeDamaged = cause.isDamage();
    opener = Optional.empty();
    if (unsaved.isEmpty()) {
      stopChildren();
    }
  }

  private void stopChildren() {
    context.getChildren().forEach(context::stop);
  }

  /** Saves what only the heap has, and waits until the log and the flush have stopped. */
  private void afterFailure(PartitionLogMessage message) {
    if (unsaved.isPresent()) {
      try {
        if (unsaved.get().salvage(message)) {
          unsaved = Optional.empty();
          stopChildren();
        }
      } catch (EngineException e) { // the first store can't be created
        engineFailed(EngineException.failure(String.valueOf(e.getMessage()), e));
      }
    } else if (message instanceof PartitionLogMessage.Opened late) {
      late.found().chunks().ifPresent(Chunked.Chunks::release);
    } else if (!reopening && context.getChildren().isEmpty()) {
      reopening = true;
      context.getSelf().tell(new Reopen());
    }
    refuseLate();
  }

  @Override
  protected Behavior<PartitionCommand> on(PartitionCommand command) {
    switch (command) {
      case PartitionLogMessage.Shutdown settle -> settle.whenDone().run();
      case PartitionLogMessage message when opener.isEmpty() -> afterFailure(message);
      case Reopen _ -> {
        beginAgain();
        open();
      }
      case PartitionLogMessage.Opened now -> {
        Optional<PartitionFlusher> flusher = storage.engine().map(this::flusher);
        reading =
            Optional.of(
                new Reading(now, new PartitionLoader(now.found(), state, flusher), flusher));
        return readOn(reading.get());
      }
      case PartitionLogMessage.Continue again -> {
        refuseLate();
        if (reading.isPresent()) {
          return readOn(reading.get());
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
      case Partition.ReadHere read ->
          read.whenDone().accept(new Outcome.Refused(Refusal.Unavailable.NO_REPLICA));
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

  private PartitionFlusher flusher(PartitionStorage.InEngine engine) {
    return new PartitionFlusher(engine, this::flush, context.getSelf()::tell);
  }

  /** The worker is a child, so a later recovery waits for its end. */
  private void flush(Runnable task) {
    context.spawn(
        BlockingWorker.once(task),
        "flush-" + ++flushes,
        DispatcherSelector.fromConfig(Settings.ENGINE_FLUSHES));
  }

  private void beginAgain() {
    reading.flatMap(each -> each.log().found().chunks()).ifPresent(Chunked.Chunks::release);
    reading = Optional.empty();
    parts.table().clear();
    state = parts.emptyState(state.writer());
  }

  private void refuseLate() {
    long now = parts.clock().nanos();
    Refusal refusal = new Refusal.Unavailable("this node still reads its data from disk");
    List<Waiting> late = new ArrayList<>();
    waiting.removeIf(each -> now - each.deadline() >= 0 && late.add(each));
    late.forEach(each -> each.submit().whenDone().accept(new Outcome.Refused(refusal)));
  }

  private Behavior<PartitionCommand> readOn(Reading now) {
    PartitionLogMessage.Opened log = now.log();
    try {
      if (!readSome(now.loader())) {
        now.loader().report(progress);
        context.getSelf().tell(new PartitionLogMessage.Continue());
        return this;
      }
    } catch (EngineException e) {
      beginAgain();
      engineFailed(e);
      return this;
    } catch (RuntimeException e) { // a damaged snapshot

      beginAgain();
      opener.orElseThrow().tell(new DurableLog.Unreadable(e));
      return this;
    }
    timers.startTimerWithFixedDelay(
        PartitionLogMessage.Continue.class, new PartitionLogMessage.Continue(), REVIEW);
    AdmissionStatus admission = AdmissionStatus.of(context.getSystem());
    PartitionLog written =
        new PartitionLog(
            storage,
            state,
            RetainedSegments.by(storage.name(), Adapter.toClassic(context.getSystem())),
            context.messageAdapter(
                DurableLog.Reply.class,
                reply -> {
                  admission.wrote();
                  return new PartitionLogMessage.Replied(reply);
                }),
            opener.orElseThrow(),
            now.flusher(),
            new LogMemory(MemoryAccount.of(context.getSystem()), state.table()));
    written.begin(log);
    storage.health().recovering(null);
    boolean isFirst = !log.found().state().hasBegun() && !log.replacesDamaged();
    StoredChange.Complete found =
        isFirst ? parts.plan().initialCompleteness() : log.found().state().complete();
    LocalReplica replica = parts.replica(state, Optional.of(written), found);
    return handOver(new Partition(context, timers, parts, replica, true));
  }

  /** What has waited comes before the mailbox, which may have later writes and newer views. */
  private Behavior<PartitionCommand> handOver(Partition partition) {
    return Behaviors.withStash(
        Integer.MAX_VALUE,
        stash -> {
          List.of(assignment, view, members).forEach(latest -> latest.ifPresent(stash::stash));
          waiting.forEach(each -> stash.stash(each.submit()));
          return stash.unstashAll(partition);
        });
  }

  /** Returns whether that was all. */
  private static boolean readSome(PartitionLoader loader) {
    for (int i = 0; i < AT_A_TIME; i++) {
      if (!loader.readNext()) {
        return true;
      }
    }
    return false;
  }
}
