package dev.memdi.store;

import dev.memdi.api.Burst;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.api.codec.Omission;
import dev.memdi.command.PopReceipt;
import dev.memdi.command.Popped;
import dev.memdi.table.Table;
import java.util.ArrayList;
import java.util.List;

/**
 * Executes a burst on a copy of a leader's table, and leaves out what is refused for lack of room.
 * The refusals still go through the log, since only the shard knows whether a write is a retry.
 */
public final class BurstDryRun {
  /** A unit of the budget is 256 bytes, and a value may be copied twice. */
  private static final int BYTES_PER_UNIT = 128;

  private BurstDryRun() {}

  /**
   * @param burst plain writes, marked as lacking room
   * @param view has all writes that were acknowledged before the burst arrived
   */
  public static Burst withoutRefused(Burst burst, PublishedTable.View view, long shardTime) {
    Table table = view.copy().orElse(null);
    if (table == null) {
      return burst;
    }
    var history = new History(History.UNWATCHED, 0, StoreRules.SOUND);
    var executor = new WriteExecutor(StoreRules.SOUND, table, history);
    long work = PublishedTable.DIRECT_WORK + burst.size() / BYTES_PER_UNIT;
    executor.transaction().budget().limitTo(work);
    executor.transaction().memory().setRequestBytes(burst.size());
    List<LoggedCommand.Client> writes = new ArrayList<>();
    new BurstDecoder(burst).forEachRemaining(write -> writes.add((LoggedCommand.Client) write));
    try {
      for (int i = 0; i < writes.size(); i++) {
        LoggedCommand.Client it = writes.get(i);
        if (it.bounds().room() != WriteBounds.Room.FREE
            && !(it.write() instanceof SetRun) // edges send none while they know of full memory
            && PopReceipt.of(Popped.stepsOf(it.write())) == null
            && view.decides(it.write(), shardTime)) {
          long index = view.appliedIndex() + 1 + i;
          Outcome outcome =
              executor.execute(
                  it.write(), it.bounds(), it.whole(), it.allowance(), index, shardTime);
          writes.set(i, withoutRefused(it, outcome));
        }
      }
    } catch (LoopBudget.Exceeded e) {
      // the rest would block the event loop, so only the replicas judge it
    }
    return writes.stream().anyMatch(it -> it.omission() != null)
        ? BurstEncoder.again(writes)
        : burst;
  }

  private static LoggedCommand.Client withoutRefused(LoggedCommand.Client write, Outcome outcome) {
    Refusal lack = write.bounds().lackOfRoom();
    if (outcome.equals(new Outcome.Refused(lack))) {
      return write.reducedTo(new Operation.Steps(List.of(), List.of()), new Omission(List.of()));
    }
    if (!(write.write() instanceof Operation.Steps all
        && outcome instanceof Outcome.Done(Result.Many(List<Result> results), _))) {
      return write;
    }
    List<Step> rest = new ArrayList<>();
    List<Integer> refused = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      if (results.get(i) instanceof Result.Failed(Refusal why) && why.equals(lack)) {
        refused.add(i);
      } else {
        rest.add(all.steps().get(i));
      }
    }
    return refused.isEmpty()
        ? write
        : write.reducedTo(new Operation.Steps(all.checks(), rest), new Omission(refused));
  }
}
