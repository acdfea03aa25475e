package dev.memdi.edge.resp.plan;

import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import dev.memdi.command.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The work that a command needs before it can reply. */
public sealed interface Plan {
  /**
   * No access to the store. The reply is created in the order of commands, on the connection's
   * thread.
   */
  record Now(Supplier<Reply> reply) implements Plan {}

  /**
   * Steps on keys, which are executed atomically and in order; without coordinators, only those of
   * one shard are. The reply is created on the connection's thread.
   */
  record Keyed(List<Step> steps, Function<StepAnswers, ReplyValue> reply) implements Plan {
    public Keyed {
      steps = List.copyOf(steps);
    }

    /** The reply to the outcomes of the steps; an error reply if one of them has failed. */
    public Reply replyTo(StepAnswers answers) {
      return Errors.replyOrError(() -> Reply.of(reply.apply(answers)));
    }
  }

  /** The steps of a transaction, perhaps none. The reply is created in the order of commands. */
  record Atomic(List<Step> steps, Function<Outcome, Reply> reply) implements Plan {}

  /** Other asynchronous work, which replies once, on any thread. */
  record Later(Consumer<Consumer<Reply>> work) implements Plan {}

  /** Asynchronous work, after which the connection's thread plans the rest of the command. */
  record Awaited(Supplier<CompletionStage<Supplier<Plan>>> work) implements Plan {
    /** Starts the work. If it fails, the rest of the command throws. */
    public CompletionStage<Supplier<Plan>> start() {
      return work.get()
          .exceptionally(failure ->
              () -> {
                throw new IllegalStateException("an asynchronous command failed", failure);
              });
    }
  }

  /** Starts {@code work}, and plans the rest of the command from its result. */
  static <T> Plan after(Consumer<Consumer<T>> work, Function<T, Plan> rest) {
    return new Awaited(() -> {
      CompletableFuture<Supplier<Plan>> done = new CompletableFuture<>();
      work.accept(result -> done.complete(() -> rest.apply(result)));
      return done;
    });
  }

  static Plan now(Reply reply) {
    return new Now(() -> reply);
  }

  /** Runs {@code effect} in the order of commands, and replies with OK. */
  static Plan ok(Runnable effect) {
    return new Now(() -> {
      effect.run();
      return Reply.OK;
    });
  }

  static Plan one(Step step, Function<StepAnswers, ReplyValue> reply) {
    return new Keyed(List.of(step), reply);
  }
}
