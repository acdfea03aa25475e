package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.codec.FreezeChange;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.store.history.Causes;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.BatchId;
import dev.memdi.store.transaction.CommitMessage;
import dev.memdi.store.transaction.CommitReply;
import dev.memdi.store.transaction.ParticipantState;
import dev.memdi.store.transaction.PendingRevisions;
import dev.memdi.store.transaction.ShardEffects;
import dev.memdi.store.transaction.ShardLock;
import dev.memdi.store.transaction.TransactionCodec;
import dev.memdi.table.Elements;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A shard's side of two-phase commit: it applies the messages of coordinators.
 *
 * <p>A later batch of a home may drop the lock of an earlier one. That is safe, because no
 * coordinator sends anything new until all shards have applied its home's last decision.
 */
final class Participant {
  private final StoreRules rules;
  private final Table table;
  private final Sessions sessions;
  private final UnconfirmedPops pops;
  private final ReshardingState resharding;
  private final WriteExecutor executor;
  private final History history;
  private final WriteTransaction transaction;
  private ParticipantState state = ParticipantState.UNUSED;
  private Freeze freeze = Freeze.NONE;
  private @Nullable FlushSweep sweep;
  private long lockProgress;

  Participant(
      StoreRules rules,
      Table table,
      Sessions sessions,
      UnconfirmedPops pops,
      ReshardingState resharding,
      WriteExecutor executor,
      History history) {
    this.history = history;
    this.rules = rules;
    this.table = table;
    this.sessions = sessions;
    this.pops = pops;
    this.resharding = resharding;
    this.executor = executor;
    this.transaction = executor.transaction();
  }

  ParticipantState state() {
    return state;
  }

  void restore(ParticipantState restored) {
    state = restored;
    sweep = null;
  }

  Freeze freeze() {
    return freeze;
  }

  void restore(Freeze restored) {
    freeze = restored;
  }

  long lockProgress() {
    return lockProgress;
  }

  @Nullable ShardLock lock() {
    return state.lock().orElse(null);
  }

  Outcome apply(
      Operation.Coordination write,
      WriteBounds.Room room,
      long index,
      long stamp,
      StateMachine.OutcomeListener outcomes) {
    transaction.begin(WriteBounds.WIDEST, index, stamp);
    transaction.noteCommands();
    transaction.setTouches(false); // only effects are uses, and no lock or check
    CommitMessage message = TransactionCodec.readMessage(write.message());
    Optional<ShardEffects> effects = message.ownEffects().map(ShardEffects::read);
    CommitReply reply =
        transaction
            .budget()
            .spendFirst(
                message.keyCount() + effects.map(ShardEffects::work).orElse(0L),
                () ->
                    switch (message) {
                      case CommitMessage.Begin begin -> begin(begin, index);
                      case CommitMessage.Lock lock -> lock(lock, room, index);
                      case CommitMessage.Commit commit -> commit(commit, effects, index, outcomes);
                      case CommitMessage.Release release ->
                          release(release.id(), effects, room, index);
                    });
    transaction.publish();
    return WriteTransaction.done(TransactionCodec.result(reply));
  }

  /** An index grows with time, so the epoch also grows if the shard has lost its log. */
  private CommitReply begin(CommitMessage.Begin begin, long index) {
    long epoch = Math.max(index, Math.max(state.epoch(), begin.above()) + 1);
    ShardLock held = lock();
    state = state.withEpoch(epoch).finishing(new BatchId(begin.home(), epoch, 0));
    if (held != null && awaitsRelease(held.id()) && rules.keepsLockUntilFlushed()) {
      state = state.with(held);
    }
    return new CommitReply.Begun(
        epoch, state.decision(), freeze, resharding.lifecycle().successor());
  }

  /** Whether that is this home's last decision, and it has a flush to apply like other shards. */
  private boolean awaitsRelease(BatchId id) {
    return state
        .decision()
        .filter(last -> last.id().equals(id) && last.effects().containsKey(id.home()))
        .isPresent();
  }

  private CommitReply lock(CommitMessage.Lock lock, WriteBounds.Room room, long index) {
    if (resharding.lifecycle().isRetired()) {
      return new CommitReply.Fenced(state.epoch()); // the next Begin reports the retirement
    }
    BatchId id = lock.id();
    ShardLock held = lock();
    if (held != null && held.id().isAfter(id)) {
      return new CommitReply.Fenced(held.id().epoch());
    }
    if (state.hasFinished(id) && rules.refusesLateLocks()) {
      return new CommitReply.Fenced(state.finished().getOrDefault(id.home(), id).epoch());
    }
    ShardLock own = new ShardLock(id, List.of(), false);
    if (held != null && held.id().equals(id)) {
      own = held;
      lockProgress++;
    }
    List<Long> revisions = new ArrayList<>();
    for (Key key : lock.blind() ? List.<Key>of() : lock.keys()) {
      if (executor.hasDueKeys() && !own.holds(key)) {
        executor.removeIfDue(key);
      }
      revisions.add(revisionOf(key));
    }
    state = state.with(own.and(lock));
    return new CommitReply.Locked(index, transaction.stamp(), room, revisions);
  }

  private CommitReply commit(
      CommitMessage.Commit commit,
      Optional<ShardEffects> effects,
      long index,
      StateMachine.OutcomeListener outcomes) {
    BatchId id = commit.id();
    OptionalLong done = state.commitIndexOf(id);
    if (done.isPresent()) {
      return new CommitReply.Applied(done.getAsLong());
    }
    if (id.epoch() != state.epoch()
        && (commit.predecessors() == 0
            ? rules.fencesOldEpochs()
            : rules.fencesPipelinedBatches())) {
      return new CommitReply.Fenced(state.epoch());
    }
    if (id.epoch() == state.epoch() && state.hasFinished(id)) {
      return new CommitReply.Rejected(List.of());
    }
    commit.amended().forEach(sessions::amend);
    if (resharding.lifecycle().isRetired()) {
      return new CommitReply.Rejected(
          commit.answers().stream()
              .map(it -> it.with(resharding.storedOrRefusal(it.incarnation(), it.sequence())))
              .toList());
    }
    List<BatchAnswer> settled = new ArrayList<>();
    for (BatchAnswer answer : commit.answers()) {
      if (sessions.isSettled(answer.incarnation(), answer.sequence())) {
        settled.add(answer.with(keep(answer)));
      }
    }
    boolean cancelled =
        effects.flatMap(ShardEffects::successor).filter(resharding::forbids).isPresent();
    if (cancelled || !settled.isEmpty() || !isValid(commit)) {
      state = rules.finishesRejected() ? state.finishing(id) : state;
      return new CommitReply.Rejected(settled);
    }
    if (rules.keepsAnswers()) {
      commit.answers().forEach(this::keep);
    }
    commit.answers().forEach(answer -> pops.add(answer.popped()));
    state = state.with(commit.decisionAt(index), commit.predecessors());
    if (!awaitsRelease(id)) {
      effects.ifPresent(this::apply);
      state = state.finishing(id);
    }
    outcomes.committed(commit);
    return new CommitReply.Applied(index);
  }

  /** Returns the outcome that the request has from now on, which may be an earlier one. */
  private Outcome keep(BatchAnswer answer) {
    return sessions.once(
        answer.incarnation(),
        answer.floor(),
        answer.sequence(),
        transaction.stamp(),
        answer::outcome);
  }

  /** Whether the shard is in the state that the batch has read. */
  private boolean isValid(CommitMessage.Commit commit) {
    if (commit.predecessors() > 0 && state.commitIndexOf(commit.id().previous()).isEmpty()) {
      return !rules.requiresPredecessors();
    }
    for (Map.Entry<Key, Long> check : commit.checks().entrySet()) {
      if (executor.hasDueKeys()) {
        executor.removeIfDue(check.getKey());
      }
      if (!matches(revisionOf(check.getKey()), check.getValue(), commit)) {
        return false;
      }
    }
    return true;
  }

  private boolean matches(long revision, long checked, CommitMessage.Commit commit) {
    if (commit.predecessors() == 0 || !PendingRevisions.isPlaceholder(checked)) {
      return revision == checked;
    }
    OptionalLong written = state.commitIndexOf(PendingRevisions.batchOf(checked, commit.id()));
    return written.equals(OptionalLong.of(revision)) || !rules.checksUncommittedReads();
  }

  private CommitReply release(
      BatchId id, Optional<ShardEffects> effects, WriteBounds.Room room, long index) {
    ShardLock held = lock();
    if (effects.isPresent() && rules.appliesRelease(covers(held, id, effects.get()), room)) {
      if (!effects.get().flushed().isEmpty() && sweepPage(id, effects.get())) {
        history.flushes(index);
        lockProgress++;
        return new CommitReply.Unfinished();
      }
      apply(effects.get());
      state = state.with(new ParticipantState.Released(id, index));
    }
    state = state.finishing(held == null ? id : rules.endedByRelease(id, held.id()));
    return new CommitReply.Applied(
        state.released().filter(last -> last.id().equals(id)).map(last -> last.index()).orElse(0L));
  }

  private boolean sweepPage(BatchId id, ShardEffects effects) {
    FlushSweep present = sweep != null && sweep.id.equals(id) ? sweep : new FlushSweep(id, effects);
    boolean more = present.removePage(table, transaction);
    sweep = more ? present : null;
    return more;
  }

  /**
   * An accepted loss may have taken a part of the lock, and the state that the batch has read. A
   * retirement holds even then, since the successor already serves the keys.
   */
  private boolean covers(@Nullable ShardLock lock, BatchId id, ShardEffects effects) {
    if (effects.successor().isPresent()) {
      return !resharding.lifecycle().isRetired();
    }
    return lock != null
        && lock.id().equals(id)
        && effects.writes().stream().allMatch(write -> lock.holds(new Key(write.stored().key())));
  }

  private void apply(SetRun sets) {
    List<Key> keys = sets.keys();
    if (executor.hasDueKeys()) {
      keys.forEach(executor::removeIfDue); // a blind lock has left them
    }
    for (int i = 0, at = sets.start(); i < keys.size(); i++, at = sets.next(at)) {
      StoredValue cell = StoredValue.of(sets, at, transaction.revision().index());
      transaction.setTouches(true);
      var _ = transaction.put(keys.get(i), cell, Causes.SET);
      transaction.endStep();
    }
  }

  /** The shard's coordinator must begin again. So it commits nothing by an outdated freeze. */
  private void apply(FreezeChange change) {
    freeze = freeze.after(change, transaction.stamp());
    if (rules.freezesEndEpochs()) {
      state = state.withEpoch(state.epoch() + 1);
    }
  }

  /** The shard's coordinator must begin again, and then runs no further request. */
  private void retire(ShardGeneration successor) {
    resharding.retire(successor);
    state = state.withEpoch(state.epoch() + 1);
  }

  private void apply(ShardEffects effects) {
    effects.successor().ifPresent(this::retire);
    effects.freeze().ifPresent(this::apply);
    effects.sets().ifPresent(this::apply);
    List<ShardEffects.KeyWrite> writes = new ArrayList<>(effects.writes());
    writes.replaceAll(this::withNumberOfHolder);
    // All keys give up their collections first, since others may have got them by a rename.
    writes.forEach(write -> clear(write, effects.shardTime()));
    for (ShardEffects.KeyWrite write : writes) {
      StoredValue stored = write.stored();
      Key key = new Key(stored.key());
      if (stored.isRemoval()) {
        transaction.remove(key, write.causes());
        continue;
      }
      if (write.isNew()) {
        stored = stored.withNumber(transaction.elements().create());
      }
      for (ShardEffects.ElementWrite element : write.elements()) {
        apply(element, Bytes.wrap(Elements.prefix(stored.number())));
      }
      transaction.setTouches(effects.furtherUses().getOrDefault(key, 0) >= 0);
      var _ = transaction.put(key, stored, stored.deadline(), write.causes());
    }
    transaction.endStep();
    effects
        .furtherUses()
        .forEach((key, times) -> transaction.accesses().touch(key, times, transaction.stamp()));
  }

  private ShardEffects.KeyWrite withNumberOfHolder(ShardEffects.KeyWrite write) {
    if (write.holder().isEmpty()) {
      return write;
    }
    long number =
        Objects.requireNonNull(table.get(write.holder().get())).number(); // it was checked
    return new ShardEffects.KeyWrite(
        write.stored().withNumber(number), write.causes(), false, write.elements());
  }

  private void clear(ShardEffects.KeyWrite write, long shardTime) {
    StoredValue after = write.stored();
    Key key = new Key(after.key());
    StoredValue before = transaction.get(key);
    if (before != null && before.isDue(shardTime)) {
      executor.removeExpired(key, before); // a lock of the whole shard has left it
    } else if (before != null
        && before.hasElements()
        && (write.isNew() || !after.hasElements() || after.number() != before.number())) {
      transaction.remove(key, List.of());
    }
  }

  /** Effects are never undone, so their elements bypass the transaction and its undo log. */
  private void apply(ShardEffects.ElementWrite write, Bytes prefix) {
    Elements elements = table.elements();
    switch (write) {
      case ShardEffects.ElementWrite.Put(Bytes place, Bytes value) -> {
        Bytes key = prefix.concat(place);
        elements.put(key.array(), StoredValue.of(key, value, 0, StoredValue.NO_DEADLINE));
      }
      case ShardEffects.ElementWrite.Remove(Bytes place) ->
          elements.remove(prefix.concat(place).array());
      case ShardEffects.ElementWrite.RemoveRange(Bytes from, Bytes to) ->
          elements.removeRange(prefix.concat(from).array(), prefix.concat(to).array());
      case ShardEffects.ElementWrite.Patch(Bytes place, int offset, Bytes bytes) ->
          transaction.strings().patch(prefix.concat(place).array(), offset, bytes);
      case ShardEffects.ElementWrite.Packed packed -> packed.forEach(one -> apply(one, prefix));
    }
  }

  private long revisionOf(Key key) {
    StoredValue stored = transaction.get(key);
    return stored == null ? 0 : stored.revision();
  }
}
