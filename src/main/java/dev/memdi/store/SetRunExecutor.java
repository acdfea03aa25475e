package dev.memdi.store;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.WriteBounds;
import dev.memdi.store.history.Causes;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;

/** Executes a {@link SetRun}, with the same effect as its writes would have one by one. */
final class SetRunExecutor {
  private final Table table;
  private final WriteExecutor writes;

  SetRunExecutor(Table table, WriteExecutor writes) {
    this.table = table;
    this.writes = writes;
  }

  Outcome execute(SetRun run, WriteBounds bounds, long firstIndex, long stamp) {
    if (bounds.room() != WriteBounds.Room.FREE
        || run.sizeInBytes() > bounds.operation()
        || table.nextDeadline() <= stamp) {
      return executeAsSteps(run, bounds, firstIndex, stamp);
    }
    WriteTransaction transaction = writes.transaction();
    int sets = 0;
    int at = run.start();
    for (long index = firstIndex; at < run.end(); index++) {
      transaction.begin(bounds, index, stamp);
      do {
        transaction.put(run.key(at), StoredValue.of(run, at, index), Causes.SET);
        sets++;
        at = run.next(at);
      } while (at < run.end() && !run.beginsWrite(at));
      transaction.publish();
    }
    return WriteTransaction.done(new Result.Counted(sets));
  }

  /** Takes the general path, since a set may be refused or may replace an expired key. */
  private Outcome executeAsSteps(SetRun run, WriteBounds bounds, long firstIndex, long stamp) {
    List<Result> results = new ArrayList<>();
    long index = firstIndex;
    for (Operation.Steps write : run.asSteps()) {
      // Steps without checks are never refused as a whole.
      Outcome.Done done = (Outcome.Done) writes.execute(write, bounds, index++, stamp);
      results.addAll(((Result.Many) done.result()).results());
    }
    return WriteTransaction.done(
        results.stream().anyMatch(Result.Failed.class::isInstance)
            ? new Result.Many(results)
            : new Result.Counted(results.size()));
  }
}
