package dev.memdi.durable;

import dev.memdi.durable.disk.LogWrites;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.durable.journal.EmbeddedJournal;
import dev.memdi.durable.journal.JournalDamagedException;
import dev.memdi.durable.journal.RetainedSegments;
import dev.memdi.durable.snapshot.SnapshotDamagedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/**
 * The event-sourced log of one replica, on any Pekko Persistence journal. When it starts, it folds
 * the stored events into a state and sends that to its owner once. The owner keeps the state from
 * then on, and this actor only writes: one batch at a time, in order, each confirmed when it is
 * durable. After a failed write, the content of the disk is unknown. So the log stops, and the
 * owner starts a new one.
 *
 * <p>Snapshots are written beside the events, which continue meanwhile. When the store has written
 * and verified a snapshot, the events and snapshots before it are deleted.
 *
 * @param <E> a change
 * @param <S> the state that the changes add up to; also the head of each snapshot
 */
public final class DurableLog<E, S>
    extends EventSourcedBehavior<DurableLog.Command<E>, E, DurableLog.State<S>> {
  /** A command to the log. Send one at a time, and none before the log has recovered. */
  public sealed interface Command<E> {}

  /** Makes these changes durable, all or none. */
  public record Append<E>(List<E> changes, long ticket, ActorRef<Reply> replyTo)
      implements Command<E> {
    public Append {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Makes these changes durable and saves a snapshot of the state after them, with an {@code S} as
   * its head. There must be at least one change, even a redundant one, to give the snapshot a
   * sequence number of its own. The reply is {@link Done} when the changes are durable, and {@link
   * SnapshotSaved} or {@link SnapshotFailed} later, when the snapshot is done. The log continues in
   * between.
   */
  public record SaveSnapshot<E>(
      List<E> changes, Chunked snapshot, long ticket, ActorRef<Reply> replyTo)
      implements Command<E> {
    public SaveSnapshot {
      changes = List.copyOf(changes);
      if (changes.isEmpty()) {
        throw new IllegalArgumentException("a snapshot needs a change before it");
      }
    }
  }

  /**
   * Makes these changes durable, and then deletes all events before them. With the latest snapshot,
   * they must lead to the state that the log has. That must also hold if they follow the events
   * that they replace, because a crash may prevent the deletion.
   */
  public record Rewrite<E>(List<E> changes, long ticket, ActorRef<Reply> replyTo)
      implements Command<E> {
    public Rewrite {
      changes = List.copyOf(changes);
    }
  }

  /**
   * Until the next such command, neither that many of the latest events are deleted, nor any after
   * them. It has no reply, and may be sent at any time.
   */
  public record Keep<E>(OptionalLong latest) implements Command<E> {}

  /**
   * Reads the first {@code count} of the {@code latest} events. It may be sent at any time.
   *
   * @param reader is called on another thread, with fewer events if some can't be read
   */
  public record Read<E>(long latest, long count, Consumer<List<E>> reader) implements Command<E> {}

  /** Writes the only event of an empty log again, if it retains old segments of the journal. */
  public record Refresh<E>() implements Command<E> {}

  /** The reply to the command with that ticket. */
  public sealed interface Reply {
    long ticket();
  }

  /** The changes are durable. */
  public record Done(long ticket) implements Reply {}

  /** The snapshot is written and verified. */
  public record SnapshotSaved(long ticket) implements Reply {}

  /** The snapshot was not saved. The one before it still exists, and so do the changes since. */
  public record SnapshotFailed(long ticket, Throwable cause) implements Reply {}

  /** The recovered state, and the chunks of the snapshot that it started from. */
  public record Recovered<S>(S state, Optional<Chunked.Chunks> chunks) {}

  /** The stored log can't be read. This actor stops. */
  public record Unreadable(Throwable cause) {}

  /** The log was discarded, or the reason why not. */
  public record Discarded(Optional<Throwable> failure) {}

  /** Folds changes into a state. */
  public interface Fold<E, S> {
    S empty();

    /**
     * @throws IncompleteLogException if changes are missing between the two
     */
    S apply(S state, E change);

    /** Whether the state after that change is independent of everything before it. */
    default boolean resetsState(E change) {
      return false;
    }

    /** Converts the head of a snapshot that was read. */
    S head(Object head);
  }

  /** The Pekko Persistence plugins that store a log, by their configuration keys. */
  public record Plugins(String journal, String snapshots) {}

  /** The state so far while the log recovers; empty afterwards, when its owner holds it. */
  public record State<S>(Optional<S> sum, Optional<Chunked.Chunks> chunks) {}

  /** An empty log may retain that much of the journal, for each log in it. */
  private static final long MAX_RETAINED = 1 << 20;

  private final ActorContext<Command<E>> context;
  private final Plugins plugins;
  private final Fold<E, S> fold;
  private final ActorRef<Recovered<S>> recoveredTo;
  private final ActorRef<Unreadable> unreadableTo;
  private final Optional<LogWrites.Writer> timed; // the embedded journal times its own writes
  private KeptEvents kept = new KeptEvents();
  private boolean recovered;
  private Optional<E> only = Optional.empty(); // the latest event, if it resets the state

  private DurableLog(
      ActorContext<Command<E>> context,
      String name,
      Plugins plugins,
      Fold<E, S> fold,
      ActorRef<Recovered<S>> recoveredTo,
      ActorRef<Unreadable> unreadableTo) {
    super(PersistenceId.ofUniqueId(JournalQuarantine.idOf(context.getSystem(), name)));
    this.context = context;
    this.plugins = plugins;
    this.fold = fold;
    this.recoveredTo = recoveredTo;
    this.unreadableTo = unreadableTo;
    this.timed =
        EmbeddedJournal.isAt(plugins.journal(), context.getSystem().settings().config())
            ? Optional.empty()
            : Optional.of(LogWrites.of(context.getSystem().classicSystem()).writer());
  }

  /**
   * @param name unique among all logs of these plugins
   */
  public static <E, S> Behavior<Command<E>> create(
      String name,
      Plugins plugins,
      Fold<E, S> fold,
      ActorRef<Recovered<S>> recoveredTo,
      ActorRef<Unreadable> unreadableTo) {
    return Behaviors.withTimers(timers -> {
      timers.startTimerWithFixedDelay(new Refresh<>(), Duration.ofMinutes(1));
      return read(name, plugins, fold, recoveredTo, unreadableTo);
    });
  }

  /** Has the plugins report on the next recovery of a log, whose replica is {@code subject}. */
  public static RecoveryProgress follow(String name, String subject, ActorSystem<?> system) {
    RecoveryProgress progress = new RecoveryProgress(subject);
    RecoveryProgress.followed(system.classicSystem())
        .put(JournalQuarantine.idOf(system, name), progress);
    return progress;
  }

  /**
   * As {@link #create}, for an owner that sends no command. So nothing is written, and a replica
   * may use the log meanwhile.
   */
  public static <E, S> Behavior<Command<E>> read(
      String name,
      Plugins plugins,
      Fold<E, S> fold,
      ActorRef<Recovered<S>> recoveredTo,
      ActorRef<Unreadable> unreadableTo) {
    return Behaviors.setup(
        context -> new DurableLog<>(context, name, plugins, fold, recoveredTo, unreadableTo));
  }

  /**
   * Discards everything stored under a name, readable or not, so that a new log can start there.
   * For damaged logs, which are kept {@linkplain DamagedLog in quarantine}. The log must not be in
   * use.
   */
  public static Behavior<Object> quarantine(
      String name, Plugins plugins, ActorRef<Discarded> replyTo) {
    return LogRemoval.quarantining(plugins, name, false, replyTo);
  }

  /**
   * Like {@link #quarantine}, for a log that may have writes which an earlier damaged one lacks.
   */
  public static Behavior<Object> quarantineBesideEarlier(
      String name, Plugins plugins, ActorRef<Discarded> replyTo) {
    return LogRemoval.quarantining(plugins, name, true, replyTo);
  }

  /** Discards an intact log of which nothing needs to be kept. */
  public static Behavior<Object> delete(String name, Plugins plugins, ActorRef<Discarded> replyTo) {
    return Behaviors.setup(context ->
        LogRemoval.deleting(plugins, JournalQuarantine.idOf(context.getSystem(), name), replyTo));
  }

  /** The root cause of a failure, as one line for an operator. */
  public static String reason(Throwable cause) {
    Throwable deepest = cause;
    while (deepest.getCause() != null) {
      deepest = deepest.getCause();
    }
    return deepest.getMessage() == null ? deepest.toString() : deepest.getMessage();
  }

  /** The failure with which a watched actor, such as a log, has stopped. */
  public static Throwable causeOf(Terminated terminated) {
    return terminated instanceof ChildFailed failed
        ? failed.getCause()
        : new IllegalStateException(terminated.getRef() + " stopped");
  }

  /** Whether a log is unreadable because its files are damaged. */
  public static boolean isDamage(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof JournalDamagedException
          || each instanceof SnapshotDamagedException
          || each instanceof IncompleteLogException) {
        return true;
      }
    }
    return false;
  }

  /**
   * Creates Pekko's behavior without publishing to the system's event stream, an option that only
   * the Scala API has. There are no subscribers, and each batch would wake a thread.
   */
  @Override
  @SuppressWarnings("unchecked") // in Scala it is one: a trait may extend a class there
  public Behavior<Command<E>> apply(TypedActorContext<Command<E>> actor) {
    return (Behavior<Command<E>>) createEventSourcedBehavior().withEventPublishing(false);
  }

  @Override
  public String journalPluginId() {
    return plugins.journal();
  }

  @Override
  public String snapshotPluginId() {
    return plugins.snapshots();
  }

  @Override
  public State<S> emptyState() {
    return new State<>(Optional.of(fold.empty()), Optional.empty());
  }

  @Override
  public EventHandler<State<S>, E> eventHandler() {
    return (state, change) -> {
      only = Optional.of(change).filter(fold::resetsState);
      only.ifPresent(_ -> state.chunks().ifPresent(Chunked.Chunks::release));
      kept = only.isPresent() ? new KeptEvents() : kept;
      return recovered
          ? new State<>(Optional.empty(), Optional.empty())
          : new State<>(
              state.sum().map(sum -> fold.apply(sum, change)),
              state.chunks().filter(chunks -> only.isEmpty()));
    };
  }

  @Override
  public SignalHandler<State<S>> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(
            RecoveryCompleted.instance(),
            state -> {
              recovered = true;
              RecoveryProgress.followed(context.getSystem().classicSystem())
                  .remove(persistenceId().id());
              recoveredTo.tell(new Recovered<>(state.sum().orElseThrow(), state.chunks()));
            })
        .onSignal(
            RecoveryFailed.class,
            (state, failed) -> unreadableTo.tell(new Unreadable(failed.getFailure())))
        .onSignal(PostStop.instance(), _ -> timed.ifPresent(write -> write.end(false)))
        .build();
  }

  @Override
  public CommandHandler<Command<E>, E, State<S>> commandHandler() {
    return (state, command) ->
        switch (command) {
          case Append<E> append ->
              persist(append.changes(), append.ticket(), append.replyTo(), () -> {});
          case Rewrite<E> rewrite ->
              persist(
                  rewrite.changes(),
                  rewrite.ticket(),
                  rewrite.replyTo(),
                  () -> deleteBefore(rewrite.changes().size()));
          case Refresh<E> refresh ->
              only.filter(event -> retained().bytes() > MAX_RETAINED)
                  .map(event -> Effect().persist(event).thenRun(written -> deleteBefore(1)))
                  .orElseGet(Effect()::none);
          case SaveSnapshot<E> keep ->
              persist(keep.changes(), keep.ticket(), keep.replyTo(), () -> save(keep));
          case Keep<E> keep -> Effect().none().thenRun(() -> keep(keep.latest()));
          case Read<E> read -> Effect().none().thenRun(() -> read(read));
        };
  }

  private Effect<E, State<S>> persist(
      List<E> changes, long ticket, ActorRef<Reply> replyTo, Runnable then) {
    timed.ifPresent(LogWrites.Writer::begin);
    return Effect()
        .persist(changes)
        .thenRun((State<S> written) -> {
          timed.ifPresent(write -> write.end(true));
          replyTo.tell(new Done(ticket));
          then.run();
        });
  }

  private RetainedSegments retained() {
    return RetainedSegments.by(persistenceId().id(), Adapter.toClassic(context.getSystem()));
  }

  private void deleteBefore(int latest) {
    delete(kept.replaced(lastSequenceNumber(context) - latest));
  }

  private void delete(long to) {
    retained().settled();
    context.spawnAnonymous(LogTruncation.deleteEvents(plugins, persistenceId().id(), to));
  }

  private void keep(OptionalLong latest) {
    long last = lastSequenceNumber(context);
    long due = kept.keepAfter(latest.isPresent() ? last - latest.getAsLong() : Long.MAX_VALUE);
    if (due > 0) {
      delete(due);
    }
  }

  private void read(Read<E> read) {
    long after = lastSequenceNumber(context) - read.latest();
    var replay = LogReplay.read(plugins, persistenceId().id(), after, read);
    context.spawnAnonymous(replay, DispatcherSelector.blocking()); // its reader may copy much
  }

  /** Saved by an actor of its own, since a behavior writes no events during its own snapshots. */
  private void save(SaveSnapshot<E> keep) {
    context.spawnAnonymous(
        LogTruncation.saveSnapshot(
            plugins, persistenceId().id(), lastSequenceNumber(context), keep, kept));
  }

  @Override
  public SnapshotAdapter<State<S>> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(State<S> state) {
        throw new IllegalStateException("snapshots are saved by " + LogTruncation.class);
      }

      @Override
      public State<S> fromJournal(Object stored) {
        if (!(stored instanceof Chunked snapshot)) {
          throw new IllegalStateException("not a snapshot of a log: " + stored.getClass());
        }
        return new State<>(Optional.of(fold.head(snapshot.head())), Optional.of(snapshot.chunks()));
      }
    };
  }
}
