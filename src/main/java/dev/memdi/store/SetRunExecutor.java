package dev.memdi.store;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.Allowance;
import dev.memdi.store.history.Causes;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Executes a {@link SetRun}, with the same effect as its writes would have one by one. */
record SetRunExecutor(Table table, WriteExecutor writes) {
  Outcome execute(SetRun run, WriteBounds bounds, long firstIndex, long stamp) {
    if (bounds.room() != WriteBounds.Room.FREE
        || run.sizeInBytes() > bounds.operation()
        || (table.nextDeadline() <= stamp
            && (mayExceedMemory(run, bounds) || hasDueKey(run, stamp)))
        || (bounds.allowsLargeData() && hasLongValue(run))) {
      return writes // each set is published by itself, so the run can't be undone
          .transaction()
          .budget()
          .spendFirst(1, () -> executeAsSteps(run, bounds, firstIndex, stamp));
    }
    // Three short loops are faster than one. Each store into the tree passes a memory fence of the
    // collector, which would wait for the writes to new cells and to the history.
    List<Key> keys = run.keys();
    StoredValue[] cells = new StoredValue[keys.size()];
    long index = firstIndex - 1;
    for (int i = 0, at = run.start(); i < cells.length; i++, at = run.next(at)) {
      index += run.beginsWrite(at) ? 1 : 0;
      cells[i] = StoredValue.of(run, at, index);
    }
    @Nullable StoredValue[] replaced = new StoredValue[cells.length];
    for (int i = 0; i < cells.length; i++) {
      replaced[i] = table.put(keys.get(i).bytes().array(), cells[i]);
    }
    WriteTransaction transaction = writes.transaction();
    int set = 0;
    for (long revision = firstIndex; revision <= index; revision++) {
      transaction.begin(bounds, revision, stamp);
      for (; set < cells.length && cells[set].revision() == revision; set++) {
        transaction.stored(keys.get(set), replaced[set], cells[set], Causes.SET);
        transaction.endStep();
      }
      transaction.publish();
    }
    return WriteTransaction.done(new Result.Counted(cells.length));
  }

  /** Beside any expired key, earlier releases refuse such sets. All replicas must agree. */
  private static boolean mayExceedMemory(SetRun run, WriteBounds bounds) {
    return bounds.allowsLargeData()
        && run.sizeInBytes() + (long) CommandMemory.CHANGED_KEY * run.keys().size()
            > bounds.memory();
  }

  private boolean hasDueKey(SetRun run, long stamp) {
    for (Key key : run.keys()) {
      StoredValue stored = table.get(key);
      if (stored != null && stored.nextDeadline() <= stamp) {
        return true;
      }
    }
    return false;
  }

  private boolean hasLongValue(SetRun run) {
    StringWriter strings = writes.transaction().strings();
    int end = strings.isLong(run.sizeInBytes()) ? run.start() + run.sizeInBytes() : 0;
    for (int at = run.start(); at < end; at = run.next(at)) {
      if (strings.isLong(run.valueLength(at))) {
        return true;
      }
    }
    return false;
  }

  /** Takes the general path, since a set may be refused or may replace an expired key. */
  private Outcome executeAsSteps(SetRun run, WriteBounds bounds, long firstIndex, long stamp) {
    List<Result> results = new ArrayList<>();
    long index = firstIndex;
    for (Operation.Steps write : run.asSteps()) {
      // Steps without checks are never refused as a whole.
      Outcome.Done done =
          (Outcome.Done) writes.execute(write, bounds, false, Allowance.ANY, index++, stamp);
      results.addAll(((Result.Many) done.result()).results());
    }
    return WriteTransaction.done(
        results.stream().anyMatch(Result.Failed.class::isInstance)
            ? new Result.Many(results)
            : new Result.Counted(results.size()));
  }
}
