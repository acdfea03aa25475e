package dev.memdi.store.transaction;

import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * A batch's changes get their revisions only when each shard applies them. Until then, its results
 * have placeholders above all true revisions.
 *
 * <p>A placeholder names a {@linkplain #ofRequest request} within a run, a {@linkplain #ofBatch
 * batch} in a commit's checks, and a {@linkplain #ofShard shard} in a provisional answer.
 */
public final class PendingRevisions {
  /** The lowest placeholder. */
  private static final long FIRST = 1L << 62;

  /** In a run, the revision of a key that an earlier, uncommitted batch has written. */
  static final long UNCOMMITTED = FIRST;

  private PendingRevisions() {}

  public static boolean isPlaceholder(long revision) {
    return revision >= FIRST;
  }

  /** In a run, the revision of the changes of a request. The first request has the number 1. */
  public static long ofRequest(long number) {
    return UNCOMMITTED + number;
  }

  /** In a check, the placeholder for the index at which an earlier batch of the epoch commits. */
  public static long ofBatch(BatchId writer) {
    return FIRST + writer.count();
  }

  /** The batch of a placeholder in the checks of {@code reader}. */
  public static BatchId batchOf(long placeholder, BatchId reader) {
    return new BatchId(reader.home(), reader.epoch(), placeholder - FIRST);
  }

  /** Whether an outcome has a placeholder. */
  public static boolean areIn(Outcome outcome) {
    return !map(outcome, _ -> 0).equals(outcome);
  }

  /** The placeholder that {@link #resolve} replaces by the revision in that shard. */
  public static Revision ofShard(int shard) {
    return new Revision(FIRST + shard);
  }

  /** Replaces each placeholder in the outcome of these steps by one that tells its shard. */
  public static Outcome byShard(Outcome outcome, Operation.Steps steps, ToIntFunction<Key> shards) {
    if (!(outcome instanceof Outcome.Done(Result.Many(List<Result> results), var assurance))) {
      return outcome instanceof Outcome.Refused(Refusal.ConditionFailed failed)
          ? map(outcome, _ -> FIRST + shards.applyAsInt(failed.key()))
          : outcome;
    }
    List<Result> placed = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      Step step = steps.steps().get(i);
      // the parts of a script's result are reports, whose placeholders tell their shards already
      placed.add(
          step instanceof Step.Script
              ? results.get(i)
              : byShard(results.get(i), keysOfResults(step), shards));
    }
    return new Outcome.Done(new Result.Many(placed), assurance);
  }

  private static List<Key> keysOfResults(Step step) {
    return switch (step) {
      case Step.Together(Operation.Batch batch) ->
          batch.changes().stream().map(Operation.Change::key).toList();
      case Step.AsOf outer -> keysOfResults(outer.step());
      case Step.OnStrings outer -> keysOfResults(outer.step());
      default -> step.keys();
    };
  }

  private static Result byShard(Result result, List<Key> keys, ToIntFunction<Key> shards) {
    return switch (result) {
      case Result.Many(List<Result> parts) ->
          new Result.Many(
              IntStream.range(0, parts.size())
                  .mapToObj(i -> byShard(parts.get(i), List.of(keys.get(i)), shards))
                  .toList());
      case Result.Failed(Refusal.ConditionFailed failed) ->
          map(result, _ -> FIRST + shards.applyAsInt(failed.key()));
      default -> map(result, _ -> FIRST + shards.applyAsInt(keys.getLast()));
    };
  }

  /** Replaces the placeholders of {@link #byShard} by the indices at which shards have applied. */
  public static Outcome resolve(Outcome outcome, Map<Integer, Long> applied) {
    return map(outcome, placeholder -> applied.getOrDefault((int) (placeholder - FIRST), 0L));
  }

  private static Outcome map(Outcome outcome, LongUnaryOperator by) {
    return switch (outcome) {
      case Outcome.Done done -> new Outcome.Done(map(done.result(), by), done.assurance());
      case Outcome.Refused(Refusal refusal) -> new Outcome.Refused(map(refusal, by));
      case Outcome.Unknown _ -> outcome;
    };
  }

  private static Result map(Result result, LongUnaryOperator by) {
    return switch (result) {
      case Result.Found old -> new Result.Found(old.value(), map(old.revision(), by), old.ttl());
      case Result.Written old -> new Result.Written(map(old.revision(), by), old.created());
      case Result.Deleted old -> new Result.Deleted(map(old.revision(), by), old.existed());
      case Result.Updated old -> new Result.Updated(old.value(), map(old.revision(), by));
      case Result.Failed(Refusal refusal) -> new Result.Failed(map(refusal, by));
      case Result.Many(List<Result> parts) ->
          new Result.Many(parts.stream().map(part -> map(part, by)).toList());
      default -> result;
    };
  }

  private static Refusal map(Refusal refusal, LongUnaryOperator by) {
    return refusal instanceof Refusal.ConditionFailed(Key key, Revision revision)
        ? new Refusal.ConditionFailed(key, map(revision, by))
        : refusal;
  }

  private static Revision map(Revision revision, LongUnaryOperator by) {
    return revision.index() < FIRST ? revision : new Revision(by.applyAsLong(revision.index()));
  }
}
