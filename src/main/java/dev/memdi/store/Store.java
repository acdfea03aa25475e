package dev.memdi.store;

import dev.memdi.api.Answers;
import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Clock;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.NumberedRead;
import dev.memdi.command.Popped;
import dev.memdi.engine.EngineException;
import dev.memdi.store.eviction.Evictor;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.store.search.IndexHost;
import dev.memdi.store.transaction.HeldWrites;
import dev.memdi.store.transaction.ShardLock;
import dev.memdi.store.waiting.WaitedKeys;
import dev.memdi.table.MemoryTable;
import dev.memdi.table.Table;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.LayeredTable;
import dev.memdi.table.layered.ReplicaStores;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor around a shard's {@link StateMachine}. Applies committed entries in order, answers
 * their requesters, and answers reads. On the leader, it also has expired and evicted keys removed
 * through the log.
 *
 * <p>Long work runs on another thread, and all commands wait for its end: see {@link LongRuns}.
 *
 * <p>With a storage engine, a small entry can copy large values into the delta. So the store pauses
 * between two entries while its delta is full. Most commands then wait, in their order.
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
   * has passed waits for an entry with a stamp that late; it gets no answer if leadership ends
   * first.
   *
   * @param arrivedNanos when they reached the replica
   */
  public record Read(
      ActorRef<Answers> replyTo, List<NumberedRead> reads, long shardTime, long arrivedNanos)
      implements Command {
    public Read {
      reads = List.copyOf(reads);
    }
  }

  /** Reads of this replica's state, which was the leader's at most {@code staleness} ago. */
  public record ReadLocal(
      ActorRef<Answers> replyTo,
      List<NumberedRead> reads,
      long shardTime,
      Duration staleness,
      long arrivedNanos)
      implements Command {
    public ReadLocal {
      reads = List.copyOf(reads);
    }
  }

  /** The reads that {@link ReadExecutor} has postponed have their next turn. */
  record ResumeReads() implements Command {}

  /** This replica leads; shard time is its clock's milliseconds plus {@code offsetMillis}. */
  public record Lead(long offsetMillis) implements Command {}

  public record Follow() implements Command {}

  /** Asks for a snapshot. Unless {@code inOrder}, it lacks the entries that wait in a pause. */
  public record Capture(ActorRef<ShardSnapshot> replyTo, boolean inOrder) implements Command {}

  /** Releases a snapshot that nobody reads. */
  public record Release(ShardSnapshot snapshot) implements Command {}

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
  public record ReadChanges(Bytes prefix, long from, ChangeDetail detail, ActorRef<Changes> replyTo)
      implements Command {}

  /** See {@link WaitedKeys#ask}. */
  public record AwaitKeys(Map<Key, Long> keys, ActorRef<Changes> replyTo) implements Command {}

  /** Makes a leader follow its keyspace's eviction policy, and evict keys if that is due. */
  public record ReviewEviction() implements Command {}

  /** Builds the search indexes again, so that their files have no deleted documents. */
  public record RenewIndexes() implements Command {}

  record ExpiryTimer() implements Command {}

  record BusyTimer() implements Command {}

  /** A long run has ended. */
  record Returned(Runnable then) implements Command {}

  private record WatchTimer() implements Command {}

  private record IndexTimer() implements Command {}

  private record ForIndexes(Runnable task) implements Command {}

  private record SearchTimer() implements Command {}

  private record PopTimer() implements Command {}

  private record PauseTimer() implements Command {}

  /**
   * This node's session with the shard. A follower answers its writes.
   *
   * @param overdue returns the elements of these pops, and then confirms them
   */
  public record LocalSession(
      long incarnation, Consumer<Answers> answers, Consumer<List<Popped>> overdue) {}

  /** Decoding and applying this much of an entry counts as a unit of {@link LoopBudget}. */
  private static final int BYTES_PER_UNIT = 64;

  private final int shard;
  private final Clock clock;
  private final StoreRules rules;
  private final StoreBounds bounds;
  private final StoreListener[] listeners;
  private final PublishedTable publishedTable;
  private final TimerScheduler<Command> timers;
  private final StateMachine state;
  private final EntryAnswers answers;
  private final ReadExecutor reads;
  private final IndexFeed indexes;
  private final SearchReads searches;
  private final LockProgress lockProgress;
  private final PendingWatches watches;
  private final WaitedKeys waited;
  private final ExpiryScheduler expiry;
  private final Evictor evictor;
  private final Consumer<Burst> proposer;
  private final Optional<LocalSession> session;
  private final HeldWrites heldWrites = new HeldWrites();
  private final LongRuns longRuns;
  private List<CommittedEntry> entries = List.of(); // of the current Apply
  private int nextEntry;
  private final ArrayDeque<Command> held = new ArrayDeque<>(); // during a pause
  private final ArrayDeque<Command> stashed = new ArrayDeque<>(); // during a long run
  private boolean paused;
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
      Optional<LocalSession> session,
      PublishedTable publishedTable,
      IndexHost indexHost,
      StoreListener... listeners) {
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
                session,
                publishedTable,
                indexHost,
                listeners)));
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
      Optional<LocalSession> session,
      PublishedTable publishedTable,
      IndexHost indexHost,
      StoreListener[] listeners) {
    super(context);
    this.timers = timers;
    this.shard = shard;
    this.clock = clock;
    this.rules = rules;
    this.bounds = bounds;
    this.listeners = listeners;
    this.proposer = proposer;
    this.session = session;
    this.publishedTable = publishedTable;
    this.state = new StateMachine(shard, bounds.historyBytes(), rules, table);
    state.accesses().counter = publishedTable.lookups();
    state.limitMemory(bounds.commandMemory().getAsLong());
    ActorRef<Command> self = context.getSelf();
    publishedTable.runTableTasksBy(
        task -> self.tell(new Run(() -> task.accept(table, state.appliedIndex()))));
    AnswerBatcher replies = new AnswerBatcher(shard, bounds.pieceBytes(), delivery);
    this.watches = new PendingWatches(shard, bounds, delivery);
    this.waited = new WaitedKeys(shard, state, rules.pollsSeeEarlierChanges());
    this.expiry = new ExpiryScheduler(state, clock, rules, proposer, timers);
    this.answers = new EntryAnswers(shard, state, replies, session, heldWrites, expiry);
    this.evictor =
        new Evictor(
            table,
            state.accesses(),
            () -> state.takesWrites(expiry.shardTime()) ? publishedTable.demand() : null,
            proposer,
            this::reviewEvictionSoon,
            clock);
    this.indexes =
        new IndexFeed(
            indexHost,
            table,
            state::stamp,
            task -> self.tell(new ForIndexes(task)),
            cause -> self.tell(new Damaged(cause)));
    state.reportChangesTo(indexes);
    publishedTable.onAbandon(indexes::interrupt);
    this.searches =
        new SearchReads(state, table, indexes, bounds, task -> self.tell(new Run(task)));
    this.longRuns =
        new LongRuns(context, timers, clock, state.budget(), bounds.loopWork(), publishedTable);
    this.reads = new ReadExecutor(state, bounds, replies, expiry, searches, clock, table, longRuns);
    this.lockProgress =
        new LockProgress(
            clock, replies, () -> Stream.concat(reads.requesters(), heldWrites.requesters()));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Command.class, this::receive)
        .onSignal(
            ChildFailed.class,
            failed -> {
              throw new IllegalStateException("a long run has failed", failed.getCause());
            })
        .onSignal(
            PostStop.class,
            _ -> {
              publishedTable.release();
              indexes.stopped();
              reads.stopped();
              return this;
            })
        .build();
  }

  private Behavior<Command> receive(Command command) {
    switch (command) {
      case Returned(Runnable then) -> returned(then);
      case BusyTimer() when !rules.reportsLongRuns() -> {}
      case BusyTimer() ->
          publishedTable.reportBusy(() ->
              session.ifPresent(
                  own -> own.answers().accept(new Answers(shard, Answers.Progress.LONG_COMMAND))));
      default -> {
        if (longRuns.isLent()) {
          stash(command);
        } else {
          runUnlessPaused(command);
        }
      }
    }
    return this;
  }

  private void stash(Command command) {
    switch (command) {
      case Read read when !rules.readsWaitForLongRuns() -> {
        reads.read(read).run();
        return;
      }
      case Read read -> reads.queued(read.replyTo, read.reads);
      case ReadLocal read -> reads.queued(read.replyTo, read.reads);
      default -> {}
    }
    stashed.add(command);
  }

  private void returned(Runnable then) {
    longRuns.returned();
    then.run();
    runHeld();
    while (!longRuns.isLent() && !stashed.isEmpty()) {
      runUnlessPaused(stashed.remove());
    }
    if (!longRuns.isLent()) {
      longRuns.caughtUp();
    }
  }

  private void runUnlessPaused(Command command) {
    if (!paused) {
      on(command);
      return;
    }
    switch (command) {
      case Capture capture when !capture.inOrder -> on(command);
      // after an Install, no snapshot of the old state can be saved: its log is gone
      case Install _, Flushed _, Release _, Damaged _, PauseTimer _ -> on(command);
      default -> held.add(command);
    }
    paused = !longRuns.isLent() && publishedTable.isFull(state); // the next entry checks it again
    runHeld();
  }

  /** Executes the commands that have waited, until the next pause or long run. */
  private void runHeld() {
    while (!longRuns.isLent() && !paused && !held.isEmpty()) {
      on(held.remove());
    }
  }

  /** Does {@code work} on any thread, and afterwards {@code then} on the store's own. */
  private void run(Runnable work, Runnable then) {
    if (longRuns.tryOnLoop(0, work)) {
      then.run();
    } else {
      longRuns.lend(work, then);
    }
  }

  /** Repeats itself, because a snapshot may fail, and an idle replicator would not try again. */
  private void askForFlush() {
    if (paused) {
      publishedTable.askForFlush();
      timers.startSingleTimer(PauseTimer.class, new PauseTimer(), Duration.ofSeconds(1));
    }
  }

  private void on(Command command) {
    switch (command) {
      case Apply apply -> apply(apply.entries);
      case Read read -> {
        evictor.followPolicy();
        publishedTable.asked(state, bounds);
        run(reads.read(read), this::serveWaitingReads);
      }
      case ReadLocal read -> {
        publishedTable.asked(state, bounds); // a coordinator looks when it has the answer
        run(reads.readLocal(read), () -> feedIndexes(false));
      }
      case ResumeReads() -> run(reads.resume(), this::serveWaitingReads);
      case Lead(long offsetMillis) -> lead(offsetMillis);
      case Follow() -> follow();
      case Capture capture -> capture.replyTo.tell(state.capture(bounds.chunkBytes()));
      case Release(ShardSnapshot snapshot) -> snapshot.release();
      case PauseTimer() -> askForFlush();
      case Install(ShardSnapshot snapshot) -> install(snapshot);
      case Flushed(Delta delta, Runnable then) -> {
        state.flushed(delta);
        publishedTable.changed(state, bounds);
        for (StoreListener listener : listeners) {
          listener.flushed(state);
        }
        then.run();
      }
      case Run(Runnable task) -> task.run();
      case Damaged(EngineException cause) -> throw cause;
      case LimitHistory(long bytes) -> state.limitHistory(bytes);
      case ReadChanges asked -> {
        watches.ask(state, asked, clock.nanos());
        armWatchTimer();
      }
      case AwaitKeys await -> waited.ask(await.keys, await.replyTo, clock.nanos());
      case ExpiryTimer() -> {
        expiry.rang();
        reads.hurry();
      }
      case ReviewEviction() -> evictor.review();
      case RenewIndexes() -> {
        indexes.renew();
        changed();
      }
      case IndexTimer() -> feedIndexes(true);
      case ForIndexes(Runnable task) -> {
        task.run();
        feedIndexes(false);
      }
      case SearchTimer() -> {
        searches.timeOut(clock.nanos());
        reads.reportScans();
        armSearchTimer();
      }
      case PopTimer() -> agePops();
      case BusyTimer _, Returned _ -> {} // they never wait
      case WatchTimer() -> {
        watches.dismiss(state, clock.nanos(), leadingSince);
        armWatchTimer();
      }
    }
  }

  private void apply(List<CommittedEntry> committed) {
    for (StoreListener listener : listeners) {
      listener.applying(state);
    }
    state.limitMemory(bounds.commandMemory().getAsLong()); // a resharding's loan lowers it
    evictor.followPolicy();
    long before = state.appliedIndex();
    entries = committed;
    nextEntry = 0;
    long bytes = 0;
    for (CommittedEntry entry : committed) {
      bytes += entry.bytes();
    }
    if (longRuns.tryOnLoop(bytes / BYTES_PER_UNIT, () -> applyAndAnswer(before))) {
      applied(before);
    } else {
      publishedTable.replays(before + 1);
      longRuns.lend(() -> applyAndAnswer(before), () -> applied(before));
    }
  }

  /** Does all that grows with the entries. It may run on another thread, so it uses no timers. */
  private void applyAndAnswer(long before) {
    while (nextEntry < entries.size() && !mustPauseAt(entries.get(nextEntry))) {
      applyEntry(entries.get(nextEntry));
      nextEntry++;
      if (answers.areHuge()) {
        answer();
      }
    }
    state.budget().end();
    answer();
    if (state.appliedIndex() > before) {
      for (StoreListener listener : listeners) {
        listener.applied(before + 1, state.appliedIndex(), state);
      }
      wakeWatches();
    }
  }

  private void answer() {
    // Quotas must count the entries before their index is published.
    for (StoreListener listener : listeners) {
      listener.answering(state);
    }
    if (rules.showsEveryChange()) {
      publishedTable.changed(state, bounds); // before any answer is sent
    }
    answers.send();
  }

  /** A new leader's first entry is empty, and its reads need no flush. */
  private boolean mustPauseAt(CommittedEntry entry) {
    return publishedTable.isFull(state) && !entry.bursts().isEmpty() && !state.isWithinEntry();
  }

  private void applyEntry(CommittedEntry entry) {
    answers.begin(entry);
    if (state.apply(entry.firstIndex(), entry.stampMillis(), entry.bursts(), answers)
        && entry.skipped() > 0) {
      state.skipTo(entry.lastIndex());
    }
    answers.end(proposer);
    for (StoreListener listener : listeners) {
      listener.appliedEntry(entry);
    }
  }

  private void applied(long before) {
    paused = nextEntry < entries.size();
    if (paused) {
      held.addFirst(new Apply(entries.subList(nextEntry, entries.size())));
      askForFlush();
    }
    entries = List.of();
    if (state.appliedIndex() > before) {
      changed(); // opens the replayed indexes, before the leader admits writes
    }
    publishedTable.replays(paused ? state.appliedIndex() + 1 : PublishedTable.NO_REPLAY);
  }

  private void install(ShardSnapshot snapshot) {
    if (state.install(snapshot)) {
      indexes.replaced();
      publishedTable.changed(state, bounds);
      for (StoreListener listener : listeners) {
        listener.installed(state);
      }
      wakeWatches();
      changed();
    }
  }

  private void wakeWatches() {
    if (!watches.isEmpty()) {
      watches.review(state);
    }
    waited.review(clock.nanos());
  }

  private void changed() {
    indexes.followDefinitions(getContext(), state.lifecycle());
    if (reads.haveToWait()) {
      run(reads.review(), this::scheduleOwnWork);
    } else {
      scheduleOwnWork();
    }
  }

  private void serveWaitingReads() {
    reads.hurry();
    feedIndexes(false);
  }

  private void feedIndexes(boolean isDue) {
    if (indexes.post(state.appliedIndex(), state.unlockedStamp(), isDue)
        && !timers.isTimerActive(IndexTimer.class)) {
      timers.startSingleTimer(IndexTimer.class, new IndexTimer(), IndexFeed.INTERVAL);
    }
    armSearchTimer();
  }

  private void armSearchTimer() {
    if ((searches.hasRunning() || reads.hasScans()) && !timers.isTimerActive(SearchTimer.class)) {
      timers.startSingleTimer(SearchTimer.class, new SearchTimer(), SearchReads.TICK);
    }
  }

  private void scheduleOwnWork() {
    serveWaitingReads();
    lockProgress.review(state.lockProgress());
    expiry.review();
    evictor.changed(state.evictions());
    armPopTimer();
  }

  private void armPopTimer() {
    if (!state.pops().isEmpty()
        && leadingSince.isPresent()
        && !timers.isTimerActive(PopTimer.class)) {
      timers.startSingleTimer(PopTimer.class, new PopTimer(), UnconfirmedPops.TICK);
    }
  }

  private void agePops() {
    boolean holdsReceipts = state.transactions().lock().filter(ShardLock::isWhole).isPresent();
    // A retired shard also reports its overdue pops. The session returns them to the successor.
    boolean returnsPops = state.freeze().at(expiry.shardTime()) == Freeze.State.OPEN;
    if (leadingSince.isPresent() && !holdsReceipts && returnsPops) {
      List<Popped> overdue = state.pops().tick();
      if (!overdue.isEmpty()) {
        session.ifPresent(own -> own.overdue().accept(overdue));
      }
    }
    armPopTimer();
  }

  private void reviewEvictionSoon() {
    if (!timers.isTimerActive(ReviewEviction.class)) {
      timers.startSingleTimer(ReviewEviction.class, new ReviewEviction(), Evictor.INTERVAL);
    }
  }

  private void lead(long offsetMillis) {
    follow(); // reads of an earlier term must not be answered
    leadingSince = Optional.of(clock.nanos());
    expiry.lead(offsetMillis);
    evictor.lead(offsetMillis);
    state.pops().renewAll();
    armPopTimer();
  }

  private void follow() {
    leadingSince = Optional.empty();
    reads.drop();
    heldWrites.clear();
    expiry.follow();
    evictor.follow();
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
