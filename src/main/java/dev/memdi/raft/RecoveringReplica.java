package dev.memdi.raft;

import static dev.memdi.raft.ReplicaContext.PAUSE;
import static dev.memdi.raft.ReplicaContext.POLL_INTERVAL;
import static org.slf4j.event.Level.ERROR;
import static org.slf4j.event.Level.INFO;
import static org.slf4j.event.Level.WARN;

import dev.memdi.api.Keyspaces;
import dev.memdi.cluster.actor.Actor;
import dev.memdi.cluster.admission.AdmissionStatus;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.engine.EngineException;
import dev.memdi.raft.core.DurableChange;
import dev.memdi.raft.core.DurableState;
import dev.memdi.raft.storage.DurableFold;
import dev.memdi.raft.storage.InitialState;
import dev.memdi.raft.storage.LogEvent;
import dev.memdi.raft.storage.SnapshotLoader;
import dev.memdi.store.ShardSnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;

/**
 * Reads a replica's log, and continues as a {@link BlankReplica} or an {@link ActiveReplica}. It
 * sends nothing to other nodes in the meantime. If the log can't be read or written, it tries again
 * later, because a full disk may have free space again.
 *
 * <pre>
 *   RecoveringReplica ── empty log ──► BlankReplica ── created, invited ──► ActiveReplica
 *     │  ▲  └───── created before ────────────────────────────────────────► │
 *     │  └──────── after a pause ── the log failed ─────────────────────────┘
 * </pre>
 */
final class RecoveringReplica extends Actor<ShardReplica.Command> {
  /** The state of a log, and the actor that loads its snapshot. */
  private record Loading(DurableState state, ActorRef<SnapshotLoader.Next> loader) {}

  private final ReplicaContext replica;
  private final LogDiscard removal;
  private Optional<ActorRef<DurableLog.Command<LogEvent>>> log = Optional.empty();
  private Optional<Loading> loading = Optional.empty();
  private boolean discarding;
  private boolean discarded; // the log records this; it remains to be noted on disk
  private boolean replacingDamaged; // the log was damaged: once it is removed, that is noted
  private boolean storeDamaged; // in the storage engine: the log is removed without a read
  private RecoveryProgress progress = new RecoveryProgress("");
  private boolean removing;
  private boolean rollingBack; // the shard's creation is rolled back, if the log allows it

  private RecoveringReplica(ReplicaContext replica) {
    super(replica.actor);
    this.replica = replica;
    this.removal = new LogDiscard(replica);
  }

  static Behavior<ShardReplica.Command> begin(ReplicaContext replica) {
    RecoveringReplica recovering = new RecoveringReplica(replica);
    AdmissionStatus admission = AdmissionStatus.of(replica.actor.getSystem());
    if (admission.isOpen()) {
      recovering.readLog();
    } else {
      ActorRef<ShardReplica.Command> self = replica.actor.getSelf();
      admission.whenOpen(() -> self.tell(new ShardReplica.TryAgain()));
    }
    return recovering;
  }

  /** Restarts the replica. Unconfirmed changes may be lost, so its actors' state is void. */
  static Behavior<ShardReplica.Command> logFailed(ReplicaContext replica, Throwable cause) {
    replica.log(
        ERROR,
        "the log can't be written: {}; trying again in {} s",
        DurableLog.reason(cause),
        PAUSE.toSeconds());
    replica.environment.listener().suspended(replica.shard, cause);
    return pause(replica);
  }

  /**
   * Restarts the replica after its storage engine has failed. If the store is damaged, the log goes
   * into quarantine with it, since one is of no use without the other.
   */
  static Behavior<ShardReplica.Command> engineFailed(
      ReplicaContext replica, EngineException cause) {
    replica.log(
        ERROR,
        "the storage engine {}: {}",
        cause.isDamage() ? "has found damage" : "has failed, and is tried again",
        cause.getMessage());
    replica.environment.listener().suspended(replica.shard, cause);
    RecoveringReplica recovering = pause(replica);
    recovering.storeDamaged = cause.isDamage();
    return recovering;
  }

  /** Stops the replica's actors, then deletes everything in the log. */
  static Behavior<ShardReplica.Command> discard(
      ReplicaContext replica, ActorRef<DurableLog.Command<LogEvent>> log) {
    RecoveringReplica recovering = new RecoveringReplica(replica);
    recovering.discarding = true;
    recovering.log = Optional.of(log);
    replica.stopActors(child -> child.path().equals(log.path()));
    replica.tryAgainIn(Duration.ZERO);
    return recovering;
  }

  /**
   * Stops the replica's actors, and empties the log if the replica has done nothing since it was
   * created: the interrupted creation is rolled back.
   */
  static Behavior<ShardReplica.Command> rollBackCreation(ReplicaContext replica) {
    RecoveringReplica recovering = new RecoveringReplica(replica);
    recovering.rollingBack = true;
    replica.stopActors(child -> false);
    replica.tryAgainIn(Duration.ZERO);
    return recovering;
  }

  private static RecoveringReplica pause(ReplicaContext replica) {
    replica.stopActors(child -> false);
    replica.timers.cancel(ShardReplica.BootstrapDue.class);
    RecoveringReplica recovering = new RecoveringReplica(replica);
    replica.tryAgainIn(PAUSE);
    return recovering;
  }

  /**
   * Handles a log that can't be read. Damage is permanent, so the other replicas' data replaces the
   * log. Any other cause may be temporary.
   */
  private Behavior<ShardReplica.Command> unreadable(Throwable cause) {
    if (removing) {
      return this; // reported twice
    }
    replica.log(ERROR, "the log can't be read: {}", DurableLog.reason(cause));
    replica.environment.listener().suspended(replica.shard, cause);
    if (!DurableLog.isDamage(cause)) {
      return this; // the log stops, and another attempt follows
    }
    replacingDamaged = true;
    remove(true);
    return this;
  }

  private void remove(boolean damaged) {
    log.ifPresent(ref -> {
      replica.actor.unwatch(ref);
      replica.actor.stop(ref);
    });
    removing = true;
    removal.begin(damaged);
  }

  private void readLog() {
    replica.findQuarantined();
    replica.environment.stores().ifPresent(stores -> stores.abandon(false));
    try {
      if (removal.isUnfinished() || storeDamaged) {
        replacingDamaged = true;
        remove(true);
        return;
      }
    } catch (IOException e) {
      notKnown(e);
      return;
    }
    String subject = Keyspaces.nameOf(replica.shard);
    progress = DurableLog.follow(replica.logName(), subject, replica.actor.getSystem());
    replica.environment.listener().recovering(replica.shard, progress);
    DurableLog.Plugins plugins = replica.environment.log().orElseThrow();
    log =
        Optional.of(
            replica.spawn(
                DurableLog.create(
                    replica.logName(),
                    plugins,
                    DurableFold.INSTANCE,
                    recovered(),
                    replica.actor.messageAdapter(
                        DurableLog.Unreadable.class, ShardReplica.Unreadable::new)),
                "log"));
  }

  @SuppressWarnings("unchecked") // a class literal has no type arguments
  private ActorRef<DurableLog.Recovered<DurableState>> recovered() {
    return replica.actor.messageAdapter(
        (Class<DurableLog.Recovered<DurableState>>) (Class<?>) DurableLog.Recovered.class,
        ShardReplica.Recovered::new);
  }

  @Override
  protected Behavior<ShardReplica.Command> onTerminated(Terminated ended) {
    Throwable cause = DurableLog.causeOf(ended);
    return EngineException.in(cause)
        .map(ofEngine -> engineFailed(replica, ofEngine))
        .orElseGet(() -> logFailed(replica, cause));
  }

  @Override
  protected Behavior<ShardReplica.Command> on(ShardReplica.Command command) {
    return switch (command) {
      case ShardReplica.Recovered found -> found(found.found());
      case ShardReplica.Loaded loaded -> loaded(loaded);
      case ShardReplica.TryAgain again -> {
        int left = replica.left();
        if (discarded) {
          yield blank();
        } else if (discarding && left == 1) {
          // follows all writes of the old actors
          replica.write(log.orElseThrow(), new DurableChange.Discarded(), 0);
        } else if (!discarding && left == 0) {
          readLog();
        } else {
          replica.tryAgainIn(
              POLL_INTERVAL); // an actor's name is free only after that actor has stopped
        }
        yield this;
      }
      case ShardReplica.Logged logged -> {
        discarded = discarding;
        yield discarding ? blank() : this;
      }
      case ShardReplica.Replaced told when told.told().failure().isPresent() ->
          notKnown(told.told().failure().get());
      case ShardReplica.Replaced told -> withoutData(false);
      case ShardReplica.Unreadable unreadable -> unreadable(unreadable.why().cause());
      case ShardReplica.Discarded givenUp -> {
        removing = false;
        storeDamaged &= givenUp.told().failure().isPresent();
        removal.over(givenUp.told());
        replica.tryAgainIn(PAUSE);
        yield this;
      }
      case ShardReplica.AtAnyTime asked -> replica.holdsNothing(asked);
      // meant for an earlier stage, or not for a replica that sends nothing yet
      case ShardReplica.BootstrapMessage _, ShardReplica.Invite _, ShardReplica.Dismiss _ -> this;
      case ShardReplica.Established _, ShardReplica.Discard _ -> this;
      case ShardReplica.LogFailed _, ShardReplica.ConnectionLost _ -> this;
      case ShardReplica.BootstrapDue _, ShardReplica.LeaderAwaited _ -> this;
      case ShardReplica.AskIfNeeded _, ShardReplica.OfQuarantine _ -> this;
    };
  }

  /** The log records that the replica holds no data. For a damaged log, that is noted first. */
  private Behavior<ShardReplica.Command> blank() {
    try {
      return removal.markReplaced() ? this : withoutData(false);
    } catch (IOException e) {
      return notKnown(e);
    }
  }

  private Behavior<ShardReplica.Command> withoutData(boolean mayBootstrap) {
    replica.deleteAllStores();
    return new BlankReplica(replica, log, mayBootstrap);
  }

  private Behavior<ShardReplica.Command> notKnown(Throwable why) {
    replica.log(WARN, "trying again: {}", DurableLog.reason(why));
    replica.tryAgainIn(PAUSE);
    return this;
  }

  private Behavior<ShardReplica.Command> found(DurableLog.Recovered<DurableState> found) {
    DurableState state = found.state();
    if (rollingBack && replica.environment.rules().mayRollBackBootstrap(state)) {
      replica.log(
          WARN,
          "rolling back its creation, because a majority of the initial voters holds"
              + " no data of it");
      rollingBack = false;
      remove(false);
      return this;
    }
    if (state.created().isEmpty() && replacingDamaged) {
      replica.log(WARN, "starts empty; the other replicas bring it up to date");
      return discard(replica, log.orElseThrow());
    }
    if (state.created().isEmpty()) {
      if (!state.discarded() && replica.starts == 0 && replica.tryOtherLog()) {
        replica.stopActors(child -> false);
        return new RecoveringReplica(replica);
      }
      return withoutData(!state.discarded());
    }
    if (found.chunks().isEmpty()) {
      replica.deleteAllStores();
      return activate(state, Optional.empty());
    }
    ActorRef<ShardReplica.Command> self = replica.actor.getSelf();
    ActorRef<SnapshotLoader.Next> loader =
        replica.actor.spawnAnonymous(
            SnapshotLoader.create(
                replica.shard,
                replica.environment.stores(),
                found.chunks().get(),
                progress,
                snapshot -> self.tell(new ShardReplica.Loaded(state, snapshot))),
            DispatcherSelector.blocking());
    replica.actor.watch(loader);
    loading = Optional.of(new Loading(state, loader));
    return this;
  }

  @SuppressWarnings("ReferenceEquality") // an earlier attempt may have read an equal state
  private Behavior<ShardReplica.Command> loaded(ShardReplica.Loaded loaded) {
    if (loading.isEmpty() || loading.get().state() != loaded.state()) {
      return this;
    }
    replica.actor.unwatch(loading.get().loader());
    replica.actor.stop(loading.get().loader());
    return activate(loaded.state(), Optional.of(loaded.snapshot()));
  }

  private Behavior<ShardReplica.Command> activate(
      DurableState state, Optional<ShardSnapshot> snapshot) {
    DurableChange.Created created = state.created().orElseThrow();
    replica.environment.listener().recovered(replica.shard);
    replica.log(
        INFO,
        "recovered as {} in term {} with the log {}",
        created.self(),
        state.term(),
        state.log());
    return new ActiveReplica(
        replica, log, InitialState.recovered(replica.environment, state, created, snapshot));
  }
}
