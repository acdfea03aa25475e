package dev.memdi.store;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.command.StringView;
import dev.memdi.store.history.Causes;
import dev.memdi.table.StoredValue;
import dev.memdi.table.WritableTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes one committed write at a time on the table, completely or not at all, and adds it to the
 * history. Expired keys that the write touches are removed first, so the write sees them as absent.
 */
final class WriteExecutor {
  /**
   * The maximum number of keys that one expiry removes. Its removals share a revision, so watches
   * get them in one piece, and no other write is applied meanwhile. It has to be equal on every
   * replica, so it is not a setting.
   */
  static final int MAX_EXPIRED_AT_ONCE = 4096;

  /** The minimum number of expired fields that one hash loses at once, if it has that many. */
  private static final int MIN_FIELDS = 32;

  private static final Outcome NEEDS_COORDINATOR =
      new Outcome.Refused(RefusalKind.OTHER.with("only a coordinator executes this"));

  private final StoreRules rules;
  private final WritableTable table;
  private final WriteTransaction transaction;
  private final StepExecutor steps;

  WriteExecutor(StoreRules rules, WritableTable table, History history) {
    this(rules, table, history, _ -> NEEDS_COORDINATOR);
  }

  WriteExecutor(
      StoreRules rules,
      WritableTable table,
      History history,
      Function<Step.Script, Outcome> scripts) {
    this.rules = rules;
    this.table = table;
    this.transaction = new WriteTransaction(table, history);
    this.steps = new StepExecutor(rules, transaction, this, scripts);
  }

  /** Executes a write at an index and a stamp, by the rules of its {@link LoggedCommand.Client}. */
  Outcome execute(
      Operation.Write write,
      WriteBounds within,
      boolean whole,
      long allowance,
      long atIndex,
      long atStamp) {
    transaction.begin(within, atIndex, atStamp);
    if (hasDueKeys()) {
      removeDueOf(write);
    }
    int before = transaction.size(); // expired keys stay removed if the write is undone
    transaction.budget().timer.start();
    Outcome outcome =
        switch (write) {
          case Operation.Change change -> change(change);
          case Operation.SetMany many -> all(many.sets());
          case Operation.Batch batch -> batch(batch);
          case Operation.Steps many -> steps.execute(many, whole, allowance);
          case Operation.Exec _, Operation.Coordination _ -> NEEDS_COORDINATOR;
          case SetRun _ -> throw new IllegalArgumentException("a run is several writes");
        };
    if (!(write instanceof Operation.Steps)) { // each step is checked and timed by itself
      transaction.budget().timer.lap(0);
      outcome = transaction.checkCapacity(outcome, before);
    }
    if (outcome instanceof Outcome.Refused && rules.undoesPartOfBatch()) {
      transaction.undoDownTo(before);
    }
    transaction.publish();
    return outcome;
  }

  /**
   * Removes the keys whose deadline has passed at {@code until}, earliest first, with the revision
   * {@code atIndex}. Hashes share a limit of as many fields, so none of them delays a key.
   */
  void expire(long until, long atIndex, Predicate<Key> locked) {
    transaction.begin(WriteBounds.WIDEST, atIndex, until);
    transaction.setTouches(false);
    List<Key> due = table.due(until, MAX_EXPIRED_AT_ONCE);
    int fieldsLeft = MAX_EXPIRED_AT_ONCE;
    for (int i = 0; i < due.size(); i++) {
      Key key = due.get(i);
      StoredValue stored = Objects.requireNonNull(table.get(key));
      if (locked.test(key)) {
        continue; // it must keep its revision
      }
      if (stored.isDue(until)) {
        removeExpired(key, stored);
      } else if (fieldsLeft > 0) {
        int share = Math.max(MIN_FIELDS, fieldsLeft / (due.size() - i));
        fieldsLeft -= removeFields(key, stored, share);
      }
    }
    transaction.publish();
  }

  /** Removes the keys that still have these revisions, and returns their number. */
  int evict(Map<Key, Long> revisions, long atIndex, long atStamp, Predicate<Key> locked) {
    transaction.begin(WriteBounds.WIDEST, atIndex, atStamp);
    int evicted = 0;
    for (Map.Entry<Key, Long> chosen : revisions.entrySet()) {
      Key key = chosen.getKey();
      StoredValue stored = table.get(key);
      if (stored == null
          || locked.test(key)
          || !rules.evicts(stored.revision(), chosen.getValue())) {
        continue;
      }
      if (stored.isDue(atStamp)) {
        removeExpired(key, stored);
      } else {
        transaction.remove(key, Causes.of(Cause.EVICTED));
        evicted++;
      }
    }
    transaction.publish();
    return evicted;
  }

  /** If the batch is refused halfway, the caller undoes its changes. */
  Outcome batch(Operation.Batch batch) {
    Outcome.@Nullable Refused failed = transaction.firstFailure(batch.checks());
    return failed == null ? all(batch.changes()) : failed;
  }

  private Outcome all(List<? extends Operation.Change> changes) {
    List<Result> results = new ArrayList<>(changes.size());
    for (Operation.Change change : changes) {
      switch (transaction.bounded(change(change))) {
        case Outcome.Done done -> results.add(done.result());
        case Outcome.Refused refused -> {
          return refused;
        }
        case Outcome.Unknown unknown -> throw new IllegalStateException(unknown.why());
      }
    }
    return WriteTransaction.done(new Result.Many(results));
  }

  Outcome change(Operation.Change change) {
    transaction.useTimeOf(change.key());
    return switch (change) {
      case Operation.Set set -> set(set);
      case Operation.Delete(Key key, Condition condition) -> delete(key, condition);
      case Operation.Increment(Key key, long delta) -> increment(key, delta);
      case Operation.Append(Key key, Bytes suffix) -> append(key, suffix);
    };
  }

  private Outcome set(Operation.Set set) {
    boolean blind =
        set.condition() instanceof Condition.Always && !(set.expiry() instanceof Expiry.Keep);
    StoredValue old =
        blind
            ? null
            : transaction.get(set.key()); // the most frequent write does not need the old value
    if (!blind && !transaction.holds(set.condition(), old)) {
      return WriteTransaction.conditionFailed(set.key(), old);
    }
    long deadline =
        switch (set.expiry()) {
          case Expiry.Never _ -> StoredValue.NO_DEADLINE;
          case Expiry.Keep _ -> old == null ? StoredValue.NO_DEADLINE : old.deadline();
          case Expiry.After(Duration ttl) -> transaction.deadline(ttl.toMillis(), rules);
        };
    boolean expires = set.expiry() instanceof Expiry.After;
    StoredValue before =
        transaction.put(
            set.key(), set.value(), deadline, expires ? Causes.SET_TO_EXPIRE : Causes.SET);
    return transaction.outcomeOfSet(before == null);
  }

  private Outcome delete(Key key, Condition condition) {
    StoredValue before = transaction.get(key);
    if (!transaction.holds(condition, before)) {
      return WriteTransaction.conditionFailed(key, before);
    }
    if (before != null) {
      transaction.remove(key, Causes.DELETE);
    }
    return WriteTransaction.done(new Result.Deleted(transaction.revision(), before != null));
  }

  private Outcome increment(Key key, long delta) {
    StoredValue before = transaction.get(key);
    if (before != null && before.isCollection()) {
      return CollectionExecutor.wrongType(key, before);
    }
    return switch (Sums.add(key, transaction.stringOf(before), delta)) {
      case Sums.Sum(Bytes text) ->
          transaction.update(key, text, before, Causes.of(Cause.INCREMENT));
      case Sums.None(Refusal refusal) -> new Outcome.Refused(refusal);
    };
  }

  private Outcome append(Key key, Bytes suffix) {
    StoredValue before = transaction.get(key);
    if (before != null && before.isCollection()) {
      return CollectionExecutor.wrongType(key, before);
    }
    int end = before == null ? 0 : before.stringLength();
    Outcome.@Nullable Refused tooLarge = transaction.tooLarge(key, (long) end + suffix.length());
    if (tooLarge != null) {
      return tooLarge;
    }
    Bytes value =
        Objects.requireNonNullElse(transaction.stringOf(before), Bytes.EMPTY).concat(suffix);
    long written = transaction.memory().written();
    var patches = List.of(new StringView.Patch(end, suffix));
    transaction.strings().edit(key, before, value.length(), patches, Causes.of(Cause.APPEND));
    transaction.memory().setWritten(written + value.length()); // the answer has the whole value
    return WriteTransaction.done(new Result.Updated(value, transaction.revision()));
  }

  WriteTransaction transaction() {
    return transaction;
  }

  StepExecutor steps() {
    return steps;
  }

  /** Whether any key or field has expired. If not, {@link #removeIfDue} would search in vain. */
  boolean hasDueKeys() {
    return table.nextDeadline() <= transaction.stamp();
  }

  private void removeDueOf(Operation.Write write) {
    switch (write) {
      case Operation.Change change -> removeIfDue(change.key());
      case Operation.SetMany _, Operation.Batch _, Operation.Steps _ ->
          write.keys().forEach(this::removeIfDue);
      case Operation.Exec _, Operation.Coordination _, SetRun _ -> {}
    }
  }

  void removeIfDue(Key key) {
    StoredValue stored = table.get(key);
    if (stored == null) {
      return;
    }
    long end = stored.end();
    if (end != StoredValue.NO_DEADLINE && rules.due(end, transaction.stamp())) {
      removeExpired(key, stored);
    } else if (stored.hasDueField(transaction.stamp())) {
      removeFields(key, stored, MIN_FIELDS); // the write does not see the others
    }
  }

  void removeExpired(Key key, StoredValue stored) {
    boolean byFields = stored.endOfFields() < stored.deadline();
    transaction.remove(key, byFields ? Causes.deleting(Cause.HEXPIRED) : Causes.of(Cause.EXPIRED));
  }

  private int removeFields(Key key, StoredValue hash, int limit) {
    return new FieldExpiry(transaction, hash.number()).removeDue(key, hash.deadline(), limit);
  }
}
