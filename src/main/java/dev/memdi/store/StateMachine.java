package dev.memdi.store;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.ChangeDetail;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.resharding.ReshardingCodec;
import dev.memdi.api.resharding.ShardLifecycle;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.FrozenOperations;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.history.HistoryRecord;
import dev.memdi.store.search.IndexFeed;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.ShardLock;
import dev.memdi.store.waiting.WaitedKeys;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.TtlCounts;
import dev.memdi.table.layered.Delta;
import dev.memdi.table.layered.LayeredTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The replicated state of one shard: a function of the log and of nothing else. Not thread-safe.
 *
 * <p>Unreadable bytes in the log cause an exception, after which the state must not be used. If
 * they were skipped, replicas of different versions would silently diverge.
 */
public final class StateMachine implements WaitedKeys.Source {
  private final int shard;
  private final StoreRules rules;
  private final Table table;
  private final TableReader reader;
  private final Sessions sessions;
  private final UnconfirmedPops pops;
  private final History history;
  private final WriteExecutor executor;
  private final SetRunExecutor runs;
  private final ReshardingState resharding;
  private final Participant participant;
  private final LoopBudget budget;
  private long appliedIndex;
  private long resumesAt; // the command at which the budget has interrupted an entry, or 0
  private long stamp;
  private long unlockedStamp;
  private long evictions;
  private long evicted;
  private ErasureMark mark = ErasureMark.NONE;

  /** Receives the outcomes of an entry's commands. */
  public interface OutcomeListener {
    /** The outcome of one operation of the burst at that position in the entry. */
    void answered(int burst, long sequence, Outcome outcome);

    /**
     * The keys that were due at that time were removed; some may be left if there were very many.
     */
    void expired(long untilMillis);

    /** A write of the burst at that position has met a lock. It has no effect and no outcome. */
    default void held(int burst, LoggedCommand.Client write) {}

    /** A coordinator's batch has reached its commit point. */
    default void committed(CommitMessage.Commit commit) {}
  }

  /**
   * Creates an empty state, before the first entry, with a history of at most {@code historyBytes}.
   * The table must be empty.
   */
  public StateMachine(int shard, long historyBytes, StoreRules rules, Table table) {
    this.table = table;
    this.shard = shard;
    this.rules = rules;
    this.sessions = new Sessions(rules);
    this.pops = new UnconfirmedPops(rules);
    this.history = new History(historyBytes, 1, rules);
    this.executor = new WriteExecutor(rules, table, history);
    this.budget = executor.transaction().budget();
    this.reader = new TableReader(table, this, budget);
    this.runs = new SetRunExecutor(table, executor);
    this.resharding =
        new ReshardingState(
            rules.resharding(), table, sessions, pops, history, executor.transaction());
    this.participant = new Participant(rules, table, sessions, pops, resharding, executor, history);
  }

  void reportChangesTo(IndexFeed feed) {
    history.reportTo(feed);
    resharding.reportLoadsTo(feed::loaded);
  }

  /** Changes the size of the history, to at most that many bytes. */
  public void limitHistory(long bytes) {
    history.limit(bytes);
  }

  /** The size of its history, and of the outcomes that it keeps for retries. */
  long keptBytes() {
    return history.bytes() + sessions.bytes();
  }

  /**
   * Applies the entry that starts at {@code firstIndex}, as a whole. Skips an entry that the state
   * already includes. Returns whether it was applied.
   *
   * <p>If the {@link #budget} interrupts it, the present command is undone. The state must then not
   * be used before the next call, with the same entry, has applied the rest.
   */
  public boolean apply(
      long firstIndex, long stampMillis, List<Burst> bursts, OutcomeListener outcomes) {
    long lastIndex = firstIndex - 1;
    for (Burst burst : bursts) {
      lastIndex += burst.count();
    }
    lastIndex = Math.max(lastIndex, firstIndex);
    if (lastIndex <= appliedIndex && rules.skipsApplied()) {
      return false;
    }
    if (firstIndex != appliedIndex + 1 && rules.skipsApplied()) {
      throw new IllegalStateException(
          "entry %d to %d of shard %d cannot follow index %d"
              .formatted(firstIndex, lastIndex, shard, appliedIndex));
    }
    stamp = Math.max(stamp, stampMillis);
    long index = firstIndex;
    for (int i = 0; i < bursts.size(); i++) {
      BurstDecoder commands = new BurstDecoder(bursts.get(i));
      while (commands.hasNext()) {
        int bytes = commands.remainingBytes();
        LoggedCommand command = commands.next();
        executor.transaction().memory().setRequestBytes(bytes - commands.remainingBytes());
        if (index >= resumesAt) {
          applyWithinBudget(command, index, i, outcomes);
        }
        index += command.indices();
      }
    }
    appliedIndex = lastIndex;
    resumesAt = 0;
    unlockedStamp = participant.lock() == null ? stamp : unlockedStamp;
    history.reached(lastIndex, stamp, table.nextDeadline());
    history.trim();
    return true;
  }

  private void applyWithinBudget(
      LoggedCommand command, long index, int burst, OutcomeListener outcomes) {
    try {
      budget.spend(1);
      apply(command, index, burst, outcomes);
    } catch (LoopBudget.Exceeded e) {
      if (budget.isOnLoop() && rules.undoesInterrupted()) { // else nothing reads the state again
        executor.transaction().undoDownTo(0);
      }
      resumesAt = index;
      throw e;
    }
  }

  /** Whether an entry was interrupted. */
  boolean isWithinEntry() {
    return resumesAt != 0;
  }

  /** Interrupts reads and writes. It has no limit until the store sets one. */
  LoopBudget budget() {
    return budget;
  }

  /** The entry that was applied last also takes the indices up to this one. */
  public void skipTo(long lastIndex) {
    history.skipped(appliedIndex + 1, lastIndex);
    appliedIndex = lastIndex;
  }

  private void apply(LoggedCommand command, long index, int burst, OutcomeListener outcomes) {
    switch (command) {
      case LoggedCommand.Client client when resharding.refuses(client.write()) ->
          outcomes.answered(
              burst,
              client.sequence(),
              resharding.storedOrRefusal(client.incarnation(), client.sequence()));
      case LoggedCommand.Client client
          when client.indices() == 1
              && isLocked(client.write())
              && !sessions.isSettled(client.incarnation(), client.sequence()) ->
          outcomes.held(burst, client);
      case LoggedCommand.Client client -> {
        Outcome outcome =
            sessions.once(
                client.incarnation(),
                client.floor(),
                client.sequence(),
                stamp,
                () -> client.complete(execute(client, index, outcomes)));
        outcomes.answered(burst, client.sequence(), outcome);
      }
      case LoggedCommand.Expire(long untilMillis) -> {
        if (resharding.expiresKeys()) {
          executor.expire(rules.expiresUntil(untilMillis, stamp), index, this::isLocked);
        }
        outcomes.expired(untilMillis);
      }
      case LoggedCommand.Evict(Map<Key, Long> revisions) -> {
        evictions++;
        if (takesWrites(stamp)) {
          evicted += executor.evict(revisions, index, stamp, this::isLocked);
        }
      }
      case LoggedCommand.Forget(long incarnation) -> sessions.forget(incarnation);
    }
  }

  private Outcome execute(LoggedCommand.Client client, long index, OutcomeListener outcomes) {
    Freeze.State present = freeze().at(stamp);
    if (FrozenOperations.stops(present, client.write())) {
      return new Outcome.Refused(present.refusal());
    }
    if (client.write() instanceof SetRun run) {
      return client.indices() > 1 && isLocked(run)
          ? WriteTransaction.done(SetRun.LOCKED)
          : runs.execute(run, client.bounds(), index, stamp);
    }
    if (client.write() instanceof Operation.Coordination message) {
      WriteBounds.Room room = client.bounds().room();
      return ReshardingCodec.isMessage(message.message())
          ? resharding.apply(ReshardingCodec.readMessage(message.message()), room, index, stamp)
          : participant.apply(message, room, index, stamp, outcomes);
    }
    if (ErasureMark.WRITE.equals(client.write())) {
      boolean waits = mark.isOutlasted(nextDeadline(), pops.all());
      mark = new ErasureMark(stamp, pops.all());
      sessions.concealOutcomes();
      return WriteTransaction.done(new Result.Counted(waits ? 0 : index));
    }
    List<Step> steps = Popped.stepsOf(client.write());
    PopReceipt receipt = PopReceipt.of(steps);
    if (receipt != null) {
      pops.apply(receipt);
      return WriteTransaction.done(new Result.Counted(receipt.confirmed().size()));
    }
    Outcome outcome =
        executor.execute(
            client.write(), client.bounds(), client.whole(), client.allowance(), index, stamp);
    pops.add(Popped.withTickets(steps, outcome));
    return outcome;
  }

  /** The pops that no node has confirmed, in the order of the log. */
  public List<Popped> unconfirmedPops() {
    return pops.all();
  }

  UnconfirmedPops pops() {
    return pops;
  }

  /** The shard's part in two-phase commit. */
  public ParticipantState transactions() {
    return participant.state();
  }

  public ShardLifecycle lifecycle() {
    return resharding.lifecycle();
  }

  /** Whether the state shows no trace of any write. */
  boolean isUnused() {
    return table.count() == 0
        && sessions.open().isEmpty()
        && lifecycle().equals(ShardLifecycle.INITIAL);
  }

  ReshardingState resharding() {
    return resharding;
  }

  /** Whether the shard is open, and neither frozen nor paused at that time. */
  boolean takesWrites(long shardTime) {
    return lifecycle().isOpen() && freeze().at(shardTime) == Freeze.State.OPEN;
  }

  @Override
  public boolean refusesClients() {
    return freeze().frozen() || lifecycle().isRetired();
  }

  public Freeze freeze() {
    return participant.freeze();
  }

  /**
   * Ends a freeze, a pause, a loading or a retirement without an entry. Only for a state that is
   * not replicated.
   */
  public void forgetFreeze() {
    participant.restore(Freeze.NONE);
    resharding.restore(ShardLifecycle.INITIAL);
  }

  /** Grows whenever a batch makes progress and keeps its lock. It is not replicated. */
  public long lockProgress() {
    return participant.lockProgress();
  }

  /** The use of keys. It is not replicated, so no write may depend on it. */
  KeyAccesses accesses() {
    return executor.transaction().accesses();
  }

  /** The number of evictions that this object has applied; each may remove many keys. */
  long evictions() {
    return evictions;
  }

  /** The number of keys that these have removed. */
  public long evictedKeys() {
    return evicted;
  }

  StoreRules rules() {
    return rules;
  }

  /** Whether an operation must wait for a coordinator, or for the end of the loading. */
  boolean isLocked(Operation operation) {
    ShardLock lock = participant.lock();
    return (lock != null && lock.blocks(operation) && rules.waitsForLock(operation))
        || resharding.awaitsOpening(operation);
  }

  private boolean isLocked(Key key) {
    ShardLock lock = participant.lock();
    return lock != null && lock.holds(key) && rules.keepsLockedKeys();
  }

  /** The index of the last applied entry; 0 before the first. */
  @Override
  public long appliedIndex() {
    return appliedIndex;
  }

  /** The latest shard time of an applied entry. */
  public long stamp() {
    return stamp;
  }

  /** The latest stamp without a lock. A lock's holder may still remove a later deadline. */
  long unlockedStamp() {
    return participant.lock() == null ? stamp : unlockedStamp;
  }

  public long keys() {
    return table.count();
  }

  public TtlCounts ttls() {
    return table.ttls();
  }

  /** The number of keys that expired in the entries that this object has applied. */
  public long expired() {
    return history.expired();
  }

  /** The bytes of all keys and values. */
  public long bytes() {
    return table.bytes();
  }

  /** The approximate heap size of all keys and values. */
  public long footprint() {
    return table.footprint();
  }

  /** The earliest shard time at which a key or a field expires, or {@link Long#MAX_VALUE}. */
  public long nextDeadline() {
    return resharding.expiresKeys() ? table.nextDeadline() : StoredValue.NO_DEADLINE;
  }

  /** Whether that write of an edge was applied, or can't be applied any more. */
  public boolean isSettled(long incarnation, long sequence) {
    return sessions.isSettled(incarnation, sequence);
  }

  /** The sessions that the leader should close at that shard time, with all before them. */
  List<Long> idleSessions(long shardTime) {
    return sessions.idle(shardTime);
  }

  /** Whether any client has a session. */
  boolean hasClients() {
    return !sessions.ofClients().isEmpty();
  }

  /** Sets the heap for one read, and for kept results. Writes bring their own bound. */
  public void limitMemory(long memory) {
    sessions.fitTo(memory);
    reader.limitMemory(memory);
  }

  /** The result of a read at a shard time: keys whose deadline has passed are hidden. */
  public Result read(Operation.Read read, long shardTime) {
    return reader.read(read, shardTime, Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /**
   * Like {@link #read(Operation.Read, long)}, but a page ends after {@code pageBytes} bytes, with
   * at least one entry, and a collection of more than {@code answerBytes} is not read as a whole.
   * The result is a refusal if it has more than {@code allowed} bytes.
   */
  public Result read(
      Operation.Read read, long shardTime, long pageBytes, long answerBytes, long allowed) {
    if (read instanceof Operation.Fetch && read.equals(ShardStatus.QUERY)) {
      return resharding.answerQuery(appliedIndex, Math.max(shardTime, stamp));
    }
    Result result = reader.read(read, shardTime, pageBytes, answerBytes, allowed);
    accesses().read(read, result, table.keys(), shardTime);
    return result;
  }

  /** The history is searched only if a key has changed, or is absent after some removal. */
  Result unchanged(Operation.UnchangedSince read, long shardTime) {
    long since = read.since().index();
    if (since == 0) {
      return new Result.Counted(appliedIndex);
    }
    boolean old = true;
    boolean certain = since <= appliedIndex;
    long now = Math.max(shardTime, stamp);
    for (Key key : read.keys()) {
      StoredValue stored = table.get(key);
      old &= (stored == null ? history.lastRemoval(key) : stored.revision()) <= since;
      certain &=
          stored == null
              || !(stored.isDue(now) || stored.hasDueField(now))
              || history.expiredAt(stored) <= since;
    }
    HistoryRecord change = old ? null : history.firstAfter(since, read.keys());
    return change == null
        ? new Result.Counted(certain && (old || hasChanges(since + 1)) ? appliedIndex : 0)
        : new Result.Failed(
            new Refusal.ConditionFailed(change.key(), new Revision(change.revision())));
  }

  long lastChange() {
    return history.lastChange();
  }

  long lastRemoval() {
    return history.lastRemoval();
  }

  /** Whether a read at that shard time must wait for an entry with a stamp that late. */
  public boolean touchesDue(Operation.Read read, long shardTime) {
    return resharding.expiresKeys() && reader.touchesDue(read, shardTime);
  }

  /**
   * The changes from revision {@code from} on of keys that start with {@code prefix}, about {@code
   * maxBytes} of them, and where to continue.
   */
  public Changes changes(Bytes prefix, long from, long maxBytes, ChangeDetail detail) {
    return history.read(
        shard,
        prefix,
        from,
        appliedIndex,
        maxBytes,
        detail == ChangeDetail.VALUES ? table.elements().cells() : null,
        detail);
  }

  /** See {@link StringWriter#usePieces}. */
  void usePieces(int bytes) {
    executor.transaction().strings().usePieces(bytes);
  }

  @Override
  public boolean hasChanges(long from) {
    return history.firstKnown(from) == from;
  }

  @Override
  public void visitChanges(long from, Consumer<HistoryRecord> visitor) {
    history.visit(from, visitor);
  }

  Table.Cached cached() {
    return table.cached();
  }

  /** A storage engine has got the delta of a saved snapshot, so the heap need not hold it. */
  public void flushed(Delta delta) {
    ((LayeredTable) table).flushed(delta);
  }

  /** An immutable snapshot of the current state. The caller releases it. */
  public ShardSnapshot capture(int chunkBytes) {
    List<ShardSnapshot.Row> sessionRows = new ArrayList<>();
    if (participant.state().isUsed()) {
      sessionRows.add(new ShardSnapshot.Transactions(rules.inSnapshot(participant.state())));
    }
    if (!freeze().equals(Freeze.NONE) && rules.snapshotsIncludeFreeze()) {
      sessionRows.add(new ShardSnapshot.Frozen(freeze()));
    }
    if (!lifecycle().equals(ShardLifecycle.INITIAL)) {
      sessionRows.add(new ShardSnapshot.Lifecycle(lifecycle()));
    }
    if (rules.snapshotsIncludeSessions()) {
      pops.all().forEach(popped -> sessionRows.add(new ShardSnapshot.Unconfirmed(popped)));
      for (long incarnation : sessions.closed()) {
        sessionRows.add(new ShardSnapshot.Closed(incarnation));
      }
      sessions.open().forEach((incarnation, one) -> addTo(sessionRows, incarnation, one));
    }
    return new ShardSnapshot(
        shard,
        appliedIndex,
        stamp,
        chunkBytes,
        sessionRows,
        table.view(appliedIndex),
        executor.transaction().usesCommands(),
        Optional.empty());
  }

  /**
   * Replaces the state by that of {@code snapshot}, unless that is not newer. Returns whether it
   * was replaced.
   */
  public boolean install(ShardSnapshot snapshot) {
    if (snapshot.shard() != shard) {
      throw new IllegalArgumentException(
          "a snapshot of shard %d for shard %d".formatted(snapshot.shard(), shard));
    }
    if (snapshot.index() <= appliedIndex && rules.keepsNewerState()) {
      return false;
    }
    table.restore(snapshot.table());
    restoreSessions(snapshot);
    if (snapshot.usesCommands()) {
      executor.transaction().noteCommands();
    }
    appliedIndex = snapshot.index();
    stamp = snapshot.stampMillis();
    if (rules.historyRestartsAtInstall()) {
      history.restart(appliedIndex + 1);
    }
    return true;
  }

  private void restoreSessions(ShardSnapshot snapshot) {
    sessions.clear();
    pops.clear();
    participant.restore(ParticipantState.UNUSED);
    participant.restore(Freeze.NONE);
    resharding.restore(ShardLifecycle.INITIAL);
    Sessions.Session session = null;
    long edge = 0;
    for (ShardSnapshot.Row row : snapshot.sessions()) {
      switch (row) {
        case ShardSnapshot.Transactions(ParticipantState state) -> participant.restore(state);
        case ShardSnapshot.Frozen(Freeze freeze) -> participant.restore(freeze);
        case ShardSnapshot.Lifecycle(ShardLifecycle lifecycle) -> resharding.restore(lifecycle);
        case ShardSnapshot.Unconfirmed(Popped popped) -> pops.add(List.of(popped));
        case ShardSnapshot.Closed(long incarnation) -> sessions.forget(incarnation);
        case ShardSnapshot.Session(long incarnation, long floor) -> {
          edge = incarnation;
          session = sessions.restore(incarnation, floor, snapshot.stampMillis());
        }
        case ShardSnapshot.Kept(long sequence, Outcome outcome) -> {
          if (session == null) {
            throw new IllegalStateException("an outcome without a session: " + row);
          }
          sessions.keep(edge, session, sequence, outcome);
        }
      }
    }
  }

  private void addTo(List<ShardSnapshot.Row> rows, long incarnation, Sessions.Session session) {
    rows.add(new ShardSnapshot.Session(incarnation, session.floor()));
    OutcomeWindow kept = session.kept();
    for (int i = 0; i < kept.size(); i++) {
      rows.add(new ShardSnapshot.Kept(kept.sequenceAt(i), sessions.forSnapshot(session, i)));
    }
  }
}
