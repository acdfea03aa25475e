package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.NumberedRead;
import dev.memdi.api.Outcome;
import dev.memdi.engine.EngineException;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor around a shard's {@link StateMachine}. Applies committed entries in order, answers
 * their requesters, and answers reads. On the leader, it also has expired keys removed through the
 * log.
 */
public final class Store extends AbstractBehavior<Store.Command> {
  public sealed interface Command {}

  /** Committed entries, in the order of the log. */
  public record Apply(List<CommittedEntry> entries) implements Command {
    public Apply {
      entries = List.copyOf(entries);
    }
  }

  /**
   * Reads that are linearizable if they see the state on arrival. A read of a key whose deadline
   * has passed waits until the log has removed the key; it gets no answer if leadership ends first.
   */
  public record Read(ActorRef<Answers> replyTo, List<NumberedRead> reads, long shardTime)
      implements Command {
    public Read {
      reads = List.copyOf(reads);
    }
  }

  /** Reads of this replica's state, which was the leader's at most {@code staleness} ago. */
  public record ReadLocal(
      ActorRef<Answers> replyTo, List<NumberedRead> reads, long shardTime, Duration staleness)
      implements Command {
    public ReadLocal {
      reads = List.copyOf(reads);
    }
  }

  /** This replica leads; shard time is its clock's milliseconds plus {@code offsetMillis}. */
  public record Lead(long offsetMillis) implements Command {}

  public record Follow() implements Command {}

  /** Asks for a snapshot of the current state. */
  public record Capture(ActorRef<ShardSnapshot> replyTo) implements Command {}

  /** Replaces the state, unless it is newer than the snapshot. */
  public record Install(ShardSnapshot snapshot) implements Command {}

  /**
   * The delta of a saved snapshot is in the storage engine. {@code then} runs after it is dropped.
   */
  public record Flushed(Delta delta, Runnable then) implements Command {}

  /** Runs the task after all earlier commands. */
  public record Run(Runnable task) implements Command {}

  /** A reader of a snapshot has found that the storage engine is damaged. The store fails. */
  public record Damaged(EngineException cause) implements Command {}

  /** From now on, the history for watches takes at most that many bytes. */
  public record LimitHistory(long bytes) implements Command {}

  /** Asks for changes, as described at {@code dev.memdi.routing.Router#changes}. */
  public record ReadChanges(Bytes prefix, long from, ActorRef<Changes> replyTo)
      implements Command {}

  public record Describe(ActorRef<Description> replyTo) implements Command {}

  record ExpiryTimer() implements Command {}

  private record WatchTimer() implements Command {}

  /** The size of a shard's state; {@code bytes} counts keys and values. */
  public record Description(int shard, long appliedIndex, long keys, long bytes) {}

  private final int shard;
  private final Clock clock;
  private final StoreRules rules;
  private final StoreBounds bounds;
  private final StoreListener listener;
  private final PublishedTable publishedTable;
  private final TimerScheduler<Command> timers;
  private final StateMachine state;
  private final AnswerBatcher replies;
  private final ReadExecutor reads;
  private final PendingWatches watches;
  private final ExpiryScheduler expiry;
  private final Outcomes outcomes = new Outcomes();
  private Optional<Long> leadingSince = Optional.empty();

  /**
   * Creates a store with an empty state. {@code proposer} appends a burst of the store's own to the
   * shard's log if it can, and need not report when it can't. {@code delivery} sends the answers.
   * The store publishes its table at {@code publishedTable}. With an {@code engine} it waits for
   * the disk, so it must run off the event loops.
   */
  public static Behavior<Command> create(
      int shard,
      Clock clock,
      StoreRules rules,
      StoreBounds bounds,
      Optional<ReplicaStores> engine,
      Consumer<Burst> proposer,
      AnswerDelivery delivery,
      PublishedTable publishedTable,
      StoreListener listener) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            new Store(
                context,
                timers,
                shard,
                clock,
                rules,
                bounds,
                engine.<Table>map(LayeredTable::new).orElseGet(MemoryTable::new),
                proposer,
                delivery,
                publishedTable,
                listener)));
  }

  private Store(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      int shard,
      Clock clock,
      StoreRules rules,
      StoreBounds bounds,
      Table table,
      Consumer<Burst> proposer,
      AnswerDelivery delivery,
      PublishedTable publishedTable,
      StoreListener listener) {
    super(context);
    this.timers = timers;
    this.shard = shard;
    this.clock = clock;
    this.rules = rules;
    this.bounds = bounds;
    this.listener = listener;
    this.publishedTable = publishedTable;
    this.state = new StateMachine(shard, bounds.historyBytes(), rules, table);
    this.replies = new AnswerBatcher(shard, bounds.pieceBytes(), delivery);

    this.watches = new PendingWatches(shard, bounds, delivery);
    this.expiry = new ExpiryScheduler(state, clock, rules, proposer, timers);
    this.reads = new ReadExecutor(state, rules, bounds, replies, expiry);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder().onMessage(Command.class, this::on).build();
  }

  private Behavior<Command> on(Command command) {
    switch (command) {
      case Apply apply -> {
        return apply(apply.entries);
      }

      case Read read -> {
        reads.read(read);
        publishedTable.asked(state, bounds);
        reads.hurry();
      }
      case ReadLocal read -> {
        reads.readLocal(read);
        publishedTable.asked(state, bounds);
      }
      case Lead(long offsetMillis) -> lead(offsetMillis);
      case Follow() -> follow();
      case Capture(ActorRef<ShardSnapshot> replyTo) ->
          replyTo.tell(state.capture(bounds.chunkBytes()));
      case Install(ShardSnapshot snapshot) -> install(snapshot);
      case Flushed(Delta delta, Runnable then) -> {
        state.flushed(delta);
        publishedTable.changed(state, bounds);
        listener.flushed(state);
        then.run();
      }
      case Run(Runnable task) -> task.run();
      case Damaged(EngineException cause) -> throw cause;
      case LimitHistory(long bytes) -> state.limitHistory(bytes);
      case ReadChanges(Bytes prefix, long from, ActorRef<Changes> replyTo) -> {
        watches.ask(state, prefix, from, replyTo, clock.nanos());
        armWatchTimer();
      }
      case Describe(ActorRef<Description> replyTo) ->
          replyTo.tell(new Description(shard, state.appliedIndex(), state.keys(), state.bytes()));
      case ExpiryTimer() -> {
        expiry.rang();
        reads.hurry();
      }
      case WatchTimer() -> {
        watches.dismiss(state, clock.nanos(), leadingSince);
        armWatchTimer();
      }
    }
    return this;
  }

  private Behavior<Command> apply(List<CommittedEntry> entries) {
    listener.applying(state);
    long before = state.appliedIndex();
    if (LogReplay.isFor(entries, bounds.chunkBytes())) {
      publishedTable.replays(before + 1);
      return LogReplay.of(
          entries,
          bounds.chunkBytes(),
          this::applyEntry,
          this::tryDuringReplay,
          () -> {
            publishedTable.replays(PublishedTable.NO_REPLAY);
            return applied(before);
          });
    }
    for (CommittedEntry entry : entries) {
      applyEntry(entry);
    }
    return applied(before);
  }

  private void applyEntry(CommittedEntry entry) {
    outcomes.requesters = entry.requesters();
    if (state.apply(entry.firstIndex(), entry.stampMillis(), entry.bursts(), outcomes)
        && entry.skipped() > 0) {
      state.skipTo(entry.lastIndex());
    }
  }

  /** Passes the outcomes of the current entry to its requesters. */
  private final class Outcomes implements StateMachine.OutcomeListener {
    List<Optional<ActorRef<Answers>>> requesters = List.of();

    @Override
    public void answered(int burst, long sequence, Outcome outcome) {
      if (!requesters.isEmpty()) {
        requesters.get(burst).ifPresent(requester -> replies.add(requester, sequence, outcome));
      }
    }

    @Override
    public void expired(long untilMillis) {
      expiry.applied(untilMillis);
    }
  }

  /** Every command waits for the end of a replay, unless a test has broken that rule. */
  private boolean tryDuringReplay(Command command) {
    if (!rules.readsWaitForReplay() && command instanceof Read read) {
      reads.read(read);
      return true;
    }
    return false;
  }

  private Behavior<Command> applied(long before) {
    if (rules.showsEveryChange()) {
      publishedTable.changed(state, bounds); // before any answer is sent
    }
    replies.send();
    if (state.appliedIndex() > before) {
      listener.applied(before + 1, state.appliedIndex(), state);
      changed();
    }
    return this;
  }

  private void install(ShardSnapshot snapshot) {
    if (state.install(snapshot)) {
      publishedTable.changed(state, bounds);
      listener.installed(state);
      changed();
    }
  }

  private void changed() {
    reads.review();
    if (!watches.isEmpty()) {
      watches.review(state);
    }
    expiry.review();
  }

  private void lead(long offsetMillis) {
    follow(); // reads of an earlier term must not be answered
    leadingSince = Optional.of(clock.nanos());
    expiry.lead(offsetMillis);
  }

  private void follow() {
    leadingSince = Optional.empty();
    reads.drop();
    expiry.follow();
  }

  private void armWatchTimer() {
    if (watches.isEmpty()) {
      timers.cancel(WatchTimer.class);
    } else if (!timers.isTimerActive(WatchTimer.class)) {
      long wait = Math.max(watches.patienceNanos(clock.nanos()), 1_000_000);
      timers.startSingleTimer(WatchTimer.class, new WatchTimer(), Duration.ofNanos(wait));
    }
  }
}
