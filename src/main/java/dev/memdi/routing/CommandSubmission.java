package dev.memdi.routing;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.ScriptCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Submits a Redis command for an edge that gets its words, such as HTTP. */
public final class CommandSubmission {
  private CommandSubmission() {}

  /**
   * Submits a command. If it is done, its result is a {@link Result.Replied} that is not blocked.
   *
   * @param options makes the request for an operation
   * @return the call if the command may wait; the edge must end it after its request's timeout
   */
  public static Optional<BlockingCall> submit(
      Router router,
      List<Bytes> words,
      long epochMillis,
      long seed,
      Function<Operation, Request> options,
      int mostKeys,
      Consumer<Outcome> whenDone) {
    Optional<ScriptCommand> script = ScriptCommand.of(words);
    Step step;
    try {
      step =
          script.isPresent()
              ? script.get().step(words, new CommandContext.InShard(0, epochMillis, seed))
              : DataCommands.step(words, 0, epochMillis, seed);
    } catch (CommandException e) {
      whenDone.accept(new Outcome.Refused(e.refusal()));
      return Optional.empty();
    }
    Request request =
        options.apply(
            step instanceof Step.Call call
                ? DataCommands.operation(call)
                : ScriptCommand.operation(step));
    Optional<Refusal> refusal = refuse(router, request.operation(), mostKeys);
    Consumer<Outcome> answer = outcome -> whenDone.accept(unblocked(DataCommands.outcome(outcome)));
    if (refusal.isPresent()) {
      whenDone.accept(new Outcome.Refused(refusal.get()));
    } else if (step instanceof Step.Call waits && BlockingCall.mayBlock(waits)) {
      var call =
          new BlockingCall(waits, request.ack(), request.consistency(), request.timeout(), answer);
      router.block(call);
      return Optional.of(call);
    } else {
      router.submit(request, PacedCallback.of(answer));
    }
    return Optional.empty();
  }

  private static Optional<Refusal> refuse(Router router, Operation operation, int mostKeys) {
    List<Key> keys = operation.keys();
    if (router.keyspace().isLeaderless()) {
      return Optional.of(FeatureCheck.CANNOT_MERGE);
    }
    if (keys.size() > mostKeys) {
      return Optional.of(
          new Refusal.Invalid(
              "the command has %d keys, and may have %d".formatted(keys.size(), mostKeys)));
    }
    return FeatureCheck.ofCluster(router, operation);
  }

  private static Outcome unblocked(Outcome outcome) {
    return outcome
            instanceof Outcome.Done(Result.Replied(ReplyValue.Blocked blocked), var assurance)
        ? new Outcome.Done(new Result.Replied(blocked.otherwise()), assurance)
        : outcome;
  }
}
