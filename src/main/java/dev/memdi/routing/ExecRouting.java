package dev.memdi.routing;

import dev.memdi.api.Assurance;
import dev.memdi.api.CommandCall;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ControlRequest;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.KeyUses;
import dev.memdi.command.registry.KeyUses.BeyondShard;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sends operations to coordinators: scripts, and atomic operations on keys of several shards. The
 * home of an operation is the shard of its keys if they share one, and else shard 0.
 *
 * @param sender submits a request to a shard
 */
public record ExecRouting(int shards, Sender sender) {
  interface Sender {
    void send(int shard, Submission submission);
  }

  /** Whether the steps of one command need a coordinator to be atomic. */
  public static boolean isNeededFor(List<Step> steps, Router router) {
    Step first = steps.isEmpty() ? null : steps.getFirst();
    if (steps.size() == 1 && (first instanceof Step.Make || first instanceof Step.Look)) {
      return false; // fast path for most commands
    }
    return KeyUses.find(steps, new BeyondShard(router.shards())) != null;
  }

  /** Whether a transaction needs a coordinator. Its checks may add further shards. */
  public static boolean isNeededFor(Operation.Steps all, Router router) {
    return KeyUses.find(all, new BeyondShard(router.shards())) != null;
  }

  /** Whether an operation must be atomic, and no shard can execute it alone. */
  boolean isNeededFor(Operation operation) {
    return switch (operation) {
      case Operation.Exec _ -> true;
      case Operation.Batch _, Operation.Call _, Operation.ReadEach _, Operation.Steps _ ->
          KeyUses.find(operation, new BeyondShard(shards)) != null;
      default -> false;
    };
  }

  int shardOf(Key key) {
    return HashSlot.shardOf(key, shards);
  }

  /** Executes an operation for which a coordinator {@linkplain #isNeededFor is needed}. */
  void submit(Submission submission) {
    switch (submission.operation()) {
      case Operation.Exec exec -> send(submission, exec);
      case Operation.Steps steps -> send(submission, new Operation.Exec(steps, true));
      case Operation.Batch batch ->
          send(
              submission.mapOutcome(DataCommands::outcome),
              exec(List.of(new Step.Together(batch)), true));
      case Operation.Call(CommandCall call) ->
          send(
              submission.mapOutcome(outcome -> ofRead(DataCommands.outcome(outcome))),
              exec(List.of(new Step.Call(call, false)), false));
      case Operation.ReadEach each -> readEach(submission, each.reads());
      default -> throw new IllegalArgumentException("no coordinator is needed");
    }
  }

  private void readEach(Submission submission, List<Operation.Read> reads) {
    List<Step> steps = reads.stream().flatMap(ExecRouting::stepOf).toList();
    if (steps.size() < reads.size()) {
      submission.refuse(new Refusal.CrossShard());
    } else {
      send(submission.mapOutcome(ExecRouting::ofRead), exec(steps, true));
    }
  }

  private static Stream<Step> stepOf(Operation.Read read) {
    return switch (read) {
      case Operation.Get(Key key) -> Stream.of(new Step.Look(key));
      case Operation.Contains(Key key) -> Stream.of(new Step.Peek(key));
      case Operation.Elements elements -> Stream.of(new Step.Inspect(elements));
      case Operation.Call(CommandCall call) -> Stream.of(new Step.Call(call, false));
      default -> Stream.empty();
    };
  }

  /** Converts an attempt of a blocking command to a request for a coordinator. */
  static Request ofAttempt(Request attempt) {
    return attempt.of(
        attempt.operation() instanceof Operation.Call(CommandCall call)
            ? exec(List.of(new Step.Call(call, false)), false)
            : new Operation.Exec((Operation.Steps) attempt.operation(), false));
  }

  private static Operation.Exec exec(List<Step> steps, boolean needsRevisions) {
    return new Operation.Exec(new Operation.Steps(List.of(), steps), needsRevisions);
  }

  /** Converts a coordinator's outcome for a read. A read has no effect, so it is never unknown. */
  public static Outcome ofRead(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done done -> new Outcome.Done(done.result(), new Assurance.Linearizable());
      case Outcome.Unknown(String why) -> new Outcome.Refused(new Refusal.Unavailable(why));
      case Outcome.Refused _ -> outcome;
    };
  }

  /** Sends to the home shard. A script that accesses other shards is retried at shard 0. */
  private void send(Submission original, Operation.Exec exec) {
    Submission submission = original.with(exec);
    boolean blind = submission.control() instanceof ControlRequest.BlindSets; // only at shard 0
    List<Key> keys = shards == 1 || blind ? List.of() : exec.keys();
    int first = keys.isEmpty() ? 0 : shardOf(keys.getFirst());
    int home = keys.size() < 2 || keys.stream().allMatch(key -> shardOf(key) == first) ? first : 0;
    sender.send(
        home,
        submission.onOutcome(outcome -> {
          if (home != 0 && outcome instanceof Outcome.Refused(Refusal.CrossShard _)) {
            sender.send(0, submission);
          } else {
            submission.complete(outcome);
          }
        }));
  }
}
