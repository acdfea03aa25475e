package dev.memdi.routing.search;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.jdk.Futures;
import dev.memdi.command.CommandException;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.registry.CommandSteps;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.search.StoredIndex;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Sends an {@link IndexCommand} to the coordinator, followed by its continuations. */
public final class IndexChanges {
  private IndexChanges() {}

  /**
   * Runs a command. An error is a {@link ReplyValue.Failure}.
   *
   * @param submit must use the caller's guarded router, which adds the permissions to the request
   */
  public static CompletableFuture<ReplyValue> run(
      List<Bytes> command, BiConsumer<Operation, Consumer<Outcome>> submit) {
    return Futures.of(done -> send(command, submit, done));
  }

  /**
   * Like {@link #run} for {@code FT.CREATE}, but refuses an existing name after a read alone. Some
   * libraries create their indexes before each use. The caller must be allowed to read all keys.
   */
  public static CompletableFuture<ReplyValue> create(
      List<Bytes> command, BiConsumer<Operation, Consumer<Outcome>> submit) {
    CompletableFuture<Outcome> read = new CompletableFuture<>();
    submit.accept(new Operation.Contains(StoredIndex.firstKey(command.get(1))), read::complete);
    return read.thenCompose(outcome ->
        outcome instanceof Outcome.Done(Result.Found _, Assurance.Linearizable _)
            ? CompletableFuture.completedFuture(new ReplyValue.Failure(IndexCommand.INDEX_EXISTS))
            : run(command, submit));
  }

  private static void send(
      List<Bytes> command,
      BiConsumer<Operation, Consumer<Outcome>> submit,
      Consumer<ReplyValue> whenDone) {
    submit.accept(
        CommandSteps.operation(IndexCommand.step(command)),
        outcome -> {
          ReplyValue reply = replyOf(outcome);
          IndexCommand.continuation(reply)
              .ifPresentOrElse(next -> send(next, submit, whenDone), () -> whenDone.accept(reply));
        });
  }

  private static ReplyValue replyOf(Outcome outcome) {
    try {
      return new StepAnswers(DataCommands.outcome(outcome)).replied(0);
    } catch (CommandException e) {
      return new ReplyValue.Failure(e.line());
    }
  }
}
