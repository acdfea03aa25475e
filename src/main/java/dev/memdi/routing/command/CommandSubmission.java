package dev.memdi.routing.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Delivery;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Submits a Redis command for an edge that receives it as a list of arguments, such as HTTP. */
public final class CommandSubmission {
  /**
   * The client that receives the reply.
   *
   * @param redelivers whether popped elements go back if this node dies before it has delivered
   *     them
   * @param isGone whether it is certain that the caller takes no answer any more
   * @param received completes when the caller's side has the reply. If it never does, the reply
   *     counts as received after a second
   */
  public record Recipient(
      boolean redelivers, BooleanSupplier isGone, Pacing pacing, CompletionStage<?> received) {
    /** A caller in this JVM, which has the reply as soon as its callback has run. */
    public Recipient(boolean redelivers, BooleanSupplier isGone, Pacing pacing) {
      this(redelivers, isGone, pacing, CompletableFuture.completedFuture(true));
    }
  }

  private CommandSubmission() {}

  /**
   * Submits a command. If it is done, its result is a {@link Result.Replied} that is not blocked.
   *
   * @param database a leaderless keyspace has only database 0
   * @param options makes the request for an operation
   * @return the call if the command may wait; the edge must end it after its request's timeout
   */
  public static Optional<BlockingCall> submit(
      Router router,
      int database,
      List<Bytes> arguments,
      long epochMillis,
      long seed,
      Function<Operation, Request> options,
      int maxKeys,
      Recipient recipient,
      Consumer<Outcome> whenDone) {
    Step step;
    try {
      step = CommandSteps.step(arguments, database, epochMillis, seed, router.level());
      checkKeys(step.keys().size(), maxKeys);
      if (router.keyspace().isLeaderless()) {
        var command = new LeaderlessCommand(router, step.keys(), epochMillis, seed);
        command.submit(command.checkedPlan(arguments), options, recipient.pacing(), whenDone);
        return Optional.empty();
      }
    } catch (CommandException e) {
      whenDone.accept(e.outcome());
      return Optional.empty();
    }
    if (step instanceof Step.Call pop && Popped.isPop(pop)) {
      step = recipient.redelivers() ? Popped.withTicket(pop, seed) : Popped.withoutTicket(pop);
    }
    Request request = options.apply(CommandSteps.operation(step));

    Consumer<Outcome> answer = delivering(router, step, recipient, whenDone);
    if (step instanceof Step.Call waits && BlockingCall.mayBlock(waits)) {
      var call =
          new BlockingCall(waits, request.ack(), request.consistency(), request.timeout(), answer);
      router.block(call);
      return Optional.of(call);
    }
    router.submit(new Submission(request, answer).with(recipient.pacing()));
    return Optional.empty();
  }

  private static Consumer<Outcome> delivering(
      Router router, Step step, Recipient recipient, Consumer<Outcome> whenDone) {
    return ofWrite -> {
      Outcome outcome = DataCommands.outcome(ofWrite);
      Popped popped = Popped.of(step, outcome);
      boolean fails = popped != null && recipient.isGone().getAsBoolean();
      if (popped != null) {
        router.report(List.of(popped), fails ? Delivery.FAILED : Delivery.SENT);
      }
      whenDone.accept(fails ? new Outcome.Refused(BlockingCall.CANCELLED) : plain(step, outcome));
      if (popped != null && !fails) {
        var _ =
            recipient.received().thenRun(() -> router.report(List.of(popped), Delivery.RECEIVED));
      }
    };
  }

  private static void checkKeys(int keys, int max) {
    if (keys > max) {
      throw CommandException.own("the command has %d keys, and may have %d".formatted(keys, max));
    }
  }

  /** The outcome as its client gets it. */
  private static Outcome plain(Step step, Outcome outcome) {
    if (!(outcome instanceof Outcome.Done(Result.Replied(ReplyValue reply), var assurance))) {
      return outcome;
    }
    ReplyValue plain =
        reply instanceof ReplyValue.Blocked blocked
            ? blocked.otherwise()
            : Popped.isPop(step) ? Popped.withoutDeadline(reply) : reply;
    return new Outcome.Done(new Result.Replied(plain), assurance);
  }
}
