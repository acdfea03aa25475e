package dev.memdi.leaderless.log;

import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.durable.DamagedLog;
import dev.memdi.durable.DurableLog;
import dev.memdi.leaderless.core.StoredChange;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Opens the log of a partition, and reopens it after a failure: a full disk may have free space by
 * then. A damaged log is quarantined and replaced by an empty one, and the other nodes send the
 * data. If they may have lacked some, the quarantined log stays until an operator deletes it.
 */
public final class LogOpener extends TimedActor<Object> {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private record TryAgain() {}

  /** An operator may delete a quarantined log at any time. */
  private record CheckQuarantine() {}

  /** The other replicas had all that a quorum has acknowledged, and this one has it again. */
  record UpToDate() {}

  private final PartitionStorage storage;
  private final ActorRef<PartitionLogMessage> partition;
  private Optional<ActorRef<DurableLog.Command<PartitionEvent>>> log = Optional.empty();
  private Optional<DurableLog.Recovered<StoredPartition>> found = Optional.empty();
  private boolean removing;
  private boolean storeDamaged; // the log is quarantined without a read
  private boolean removed; // the damaged log, by this actor
  private boolean mayDispose; // an earlier quarantined log was kept on purpose

  private LogOpener(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      PartitionStorage storage,
      ActorRef<PartitionLogMessage> partition,
      boolean storeDamaged) {
    super(context, timers);
    this.storeDamaged = storeDamaged;
    this.storage = storage;
    this.partition = partition;
    AdmissionStatus admission = AdmissionStatus.of(context.getSystem());
    if (admission.isOpen()) {
      open();
    } else {
      admission.whenOpen(() -> tellSelf(new TryAgain()));
    }
  }

  /**
   * @param storeDamaged whether the store that the log names is damaged, so that it is of no use
   */
  public static Behavior<Object> create(
      PartitionStorage storage, ActorRef<PartitionLogMessage> partition, boolean storeDamaged) {
    return TimedActor.setup(
        (context, timers) -> new LogOpener(context, timers, storage, partition, storeDamaged));
  }

  @Override
  protected Behavior<Object> on(Object message) {
    return switch (message) {
      case TryAgain _ -> open();
      case CheckQuarantine _ -> reportQuarantine();
      case DurableLog.Recovered<?> recovered -> recovered(recovered);
      case DurableLog.Unreadable(Throwable cause) -> unreadable(cause);
      case DurableLog.Done _ -> marked();
      case DurableLog.Discarded result -> givenUp(result);
      case DamagedLog.Replaced(var failure) -> failure.map(this::failed).orElseGet(this::opened);
      case UpToDate _ -> upToDate();
      case DamagedLog.Disposed result -> disposed(result);
      default -> Behaviors.unhandled();
    };
  }

  private Behavior<Object> open() {
    if (storeDamaged) {
      mayDispose |= quarantine().isEmpty();
      return giveUp();
    }
    try {
      if (!removed && isBeingGivenUp()) {
        return giveUp();
      }
    } catch (IOException e) {
      return failed(e);
    }
    ActorRef<DurableLog.Command<PartitionEvent>> started =
        context.spawnAnonymous(
            DurableLog.create(
                storage.name(),
                storage.plugins(),
                StoredPartition.FOLD,
                context.getSelf().narrow(),
                context.getSelf().narrow()));
    context.watch(started);
    log = Optional.of(started);
    return this;
  }

  private boolean isBeingGivenUp() throws IOException {
    return DamagedLog.isBeingDiscarded(context.getSystem(), storage.name(), storage.plugins());
  }

  /**
   * First records whether the log will have all writes that other replicas count on. The record is
   * fsynced, and with it all that an earlier process has left in the page cache.
   */
  @SuppressWarnings("unchecked") // a class literal has no type arguments
  private Behavior<Object> recovered(DurableLog.Recovered<?> recovered) {
    found = Optional.of((DurableLog.Recovered<StoredPartition>) recovered);
    StoredPartition stored = found.get().state();
    StoredChange first = stored.hasBegun() ? completeness(stored) : new StoredChange.Begun();
    log.orElseThrow()
        .tell(
            new DurableLog.Append<>(
                List.of(new PartitionEvent.Forced(first)), 0, context.getSelf().narrow()));
    return this;
  }

  private StoredChange.Complete completeness(StoredPartition stored) {
    return storage.isSync() ? stored.complete() : StoredChange.Complete.NOT;
  }

  private Behavior<Object> marked() {
    try {
      if (isBeingGivenUp()) {
        context.spawnAnonymous(
            DamagedLog.markReplaced(storage.name(), storage.plugins(), context.getSelf().narrow()));
        return this;
      }
    } catch (IOException e) {
      return failed(e);
    }
    return opened();
  }

  private Behavior<Object> opened() {
    storage.health().works();
    reportQuarantine(); // before the partition deletes unused stores
    DurableLog.Recovered<StoredPartition> read = found.orElseThrow();
    partition.tell(
        new PartitionLogMessage.Opened(
            log.orElseThrow(), read, completeness(read.state()), removed));
    removed = false;
    found = Optional.empty();
    return this;
  }

  private Behavior<Object> reportQuarantine() {
    Optional<String> place = quarantine();
    storage.engine().ifPresent(engine -> engine.stores().setQuarantined(place.isPresent()));
    if (storage.engine().isPresent()
        && place.isEmpty()
        && storage.health().quarantine().isPresent()) {
      partition.tell(new PartitionLogMessage.Continue()); // it deletes the damaged store
    }
    storage.health().quarantined(place);
    if (place.isPresent()) {
      timers.startSingleTimer(CheckQuarantine.class, new CheckQuarantine(), PAUSE);
    }
    return this;
  }

  private Behavior<Object> unreadable(Throwable cause) {
    if (removing) {
      return this; // reported twice
    }
    context
        .getLog()
        .error("{}: the log can't be read: {}", storage.name(), DurableLog.reason(cause));
    if (DurableLog.isDamage(cause)) {
      mayDispose = quarantine().isEmpty();
      return giveUp();
    }
    log.ifPresent(context::stop); // another attempt follows
    return this;
  }

  private Behavior<Object> giveUp() {
    removing = true;
    stopLog();
    context.spawnAnonymous(
        DurableLog.quarantineBesideEarlier(
            storage.name(), storage.plugins(), context.getSelf().narrow()));
    return this;
  }

  private Behavior<Object> givenUp(DurableLog.Discarded result) {
    removing = false;
    if (result.failure().isPresent()) {
      return failed(result.failure().get());
    }
    removed = true;
    storeDamaged = false;
    context
        .getLog()
        .warn(
            "{}: the damaged log is quarantined in {}, or beside it with a number. It stays there"
                + " unless intact replicas have all its data",
            storage.name(),
            quarantine().orElse("no place"));
    return open();
  }

  private Optional<String> quarantine() {
    return DamagedLog.place(context.getSystem(), storage.name(), storage.plugins());
  }

  private Behavior<Object> upToDate() {
    if (mayDispose && quarantine().isPresent()) {
      context.spawnAnonymous(
          DamagedLog.dispose(storage.name(), storage.plugins(), context.getSelf().narrow()));
    }
    return this;
  }

  private Behavior<Object> disposed(DamagedLog.Disposed result) {
    result
        .failure()
        .ifPresent(cause ->
            context
                .getLog()
                .warn(
                    "{}: can't delete the quarantined log: {}",
                    storage.name(),
                    DurableLog.reason(cause)));
    return this;
  }

  @Override
  protected Behavior<Object> onTerminated(Terminated ended) {
    partition.tell(new PartitionLogMessage.Lost());
    return failed(
        ended instanceof ChildFailed child
            ? child.getCause()
            : new IllegalStateException("the log has stopped"));
  }

  private Behavior<Object> failed(Throwable cause) {
    storage.health().failed(DurableLog.reason(cause));
    context
        .getLog()
        .error(
            "{}: the log can't be used: {}; trying again in {} s",
            storage.name(),
            DurableLog.reason(cause),
            PAUSE.toSeconds());
    stopLog();
    timers.startSingleTimer(TryAgain.class, new TryAgain(), PAUSE);
    return this;
  }

  private void stopLog() {
    log.ifPresent(context::unwatch);
    log.ifPresent(context::stop);
    log = Optional.empty();
  }
}
