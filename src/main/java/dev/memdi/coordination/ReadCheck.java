package dev.memdi.coordination;

import dev.memdi.api.Assurance;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.store.PublishedTable;
import dev.memdi.store.eviction.KeyAccesses;
import dev.memdi.store.transaction.BatchAnswer;
import dev.memdi.store.transaction.PendingRevisions;
import dev.memdi.store.transaction.UncommittedWrites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers scripts without effects, and without a commit. A linearizable read checks the revisions
 * that an optimistic commit would check, so it also proves the leadership and waits for locks.
 * Later batches don't wait for it. The answers are marked as reads, since the home stores none.
 */
final class ReadCheck {
  final long luaSteps;
  private final CoordinatorContext context;
  private final List<WaitingExec> requests;
  private final List<BatchAnswer> answers = new ArrayList<>();
  private final List<Runnable> counts;
  private final Map<Key, Long> revisions;
  private final Map<Key, Integer> uses;
  private final KeyAccesses accesses;
  private final long shardTime;
  private final boolean isLong;
  private final long answerBytes;

  private ReadCheck(
      CoordinatorContext context, List<WaitingExec> requests, BatchRun run, KeyAccesses accesses) {
    this.context = context;
    this.requests = requests;
    this.accesses = accesses;
    this.luaSteps = run.executor().totalSteps();
    this.counts = run.executor().counts();
    this.revisions = run.table().revisions().getOrDefault(context.home(), Map.of());
    this.uses = run.table().furtherUses(context.home());
    this.shardTime = run.shardTime(context.home());
    this.isLong = run.isLong();
    this.answerBytes = run.bytes();
  }

  /** The check for a run without effects, or null if that run needs a commit nevertheless. */
  static @Nullable ReadCheck of(
      CoordinatorContext context,
      List<WaitingExec> requests,
      BatchRun run,
      PublishedTable.@Nullable View home) {
    if (home == null
        || context.replies().bytesInChecks > context.limits().bytesInChecks()
        || !home.isOpenAfter(run.table().deadlines(context.home()).passed())
        || run.table().wasListed()
        || !Set.of(context.home()).containsAll(run.table().revisions().keySet())
        || !requests.stream().allMatch(WaitingExec::mayBeRead)) {
      return null;
    }
    var check = new ReadCheck(context, requests, run, home.accesses());
    for (BatchAnswer answer : run.answers()) {
      if (answer.outcome() instanceof Outcome.Done(Result result, _)
          && !(answer.provisional() && PendingRevisions.areIn(answer.outcome()))) {
        check.answers.add(answer.with(new Outcome.Done(result, new Assurance.Linearizable())));
      }
    }
    UncommittedWrites earlier = run.uncommitted();
    if (check.answers.size() < requests.size() // refusals and new revisions need the log
        || check.revisions.size() > CoordinatorLimits.LOOP_KEYS
        || (earlier != null && check.revisions.keySet().stream().anyMatch(earlier::contains))) {
      return null;
    }
    run.executor().beforeCommit().forEach(Runnable::run);
    return check;
  }

  /**
   * Takes the requests from the queue. If the check fails, it returns them and wakes the caller.
   */
  void start(ExecQueue queue, Consumer<WaitingExec> whenQueued, Runnable wakeUp) {
    Map<WaitingExec, Outcome> outcomes = queue.remove(answers);
    if (!context.rules().checksReads()) {
      answer(outcomes);
      return;
    }
    var read =
        new Operation.ReadEach(
            revisions.keySet().stream().<Operation.Read>map(Operation.Contains::new).toList());
    Consumer<Outcome> whenRead =
        outcome -> {
          if (outcome instanceof Outcome.Done(Result.Many(List<Result> found), _)
              && matches(found)) {
            answer(outcomes);
            return;
          }
          boolean triesAgain = outcome instanceof Outcome.Done && !isLong;
          requests.forEach(request -> request.checksLeft = triesAgain ? request.checksLeft - 1 : 0);
          requests.forEach(queue::add);
          requests.forEach(whenQueued);
          context.host().count(CoordinatorEvent.RERUN, 1);
          context.messenger().later(Duration.ZERO, wakeUp);
        };
    CoordinatorHost host = context.host();
    Outcome direct = host.readDirectly(read);
    if (direct != null) {
      whenRead.accept(direct);
    } else {
      Consumer<Outcome> guarded = context.messenger().unlessCancelled(whenRead);
      long bytes = answerBytes + requests.stream().mapToLong(request -> request.bytes).sum();
      context.replies().bytesInChecks += bytes;
      Consumer<Outcome> release = _ -> context.replies().bytesInChecks -= bytes;
      Duration timeout = CoordinatorLimits.LOCK_TIMEOUT;
      host.submit(context.home(), read, timeout, /* waits= */ false, release.andThen(guarded));
    }
  }

  private boolean matches(List<Result> found) {
    Iterator<Result> results = found.iterator();
    for (long revision : revisions.values()) {
      if (revision != (results.next() instanceof Result.Found key ? key.revision().index() : 0)) {
        return false;
      }
    }
    return true;
  }

  private void answer(Map<WaitingExec, Outcome> outcomes) {
    uses.forEach((key, times) -> accesses.touch(key, times, shardTime));
    counts.forEach(Runnable::run);
    context.host().count(CoordinatorEvent.BATCH, 1);
    context.host().count(CoordinatorEvent.REQUEST, outcomes.size());
    context.host().answer(outcomes);
  }
}
