package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.AuditLog.Outcome;
import dev.memdi.access.Need;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes an operator's command to the audit log when it ends, before its client gets the reply. */
public final class AuditedCommand {
  /** A part of the error for a change of the cluster that may have been done. */
  public static final String NOT_CONFIRMED = "the cluster has not confirmed it";

  private final Supplier<Consumer<Outcome>> begin;

  private AuditedCommand(Call call) {
    this.begin = call.node().auditOf(call.command().name(), target(call));
  }

  /** The first argument. The arguments after it may be secret. */
  private static String target(Call call) {
    int first = call.command().name().contains("|") ? 2 : 1; // after the name of a subcommand
    return call.size() > first ? WireRequest.shortened(call.argument(first)) : "";
  }

  /** Writes a line before a change of the cluster, which would outlast a crash of this node. */
  public static void startsChange(Call call) {
    call.node().auditStart(call.command().name(), target(call));
  }

  /** Returns the same plan, which also records how an operator's command ends. */
  static Plan follow(Call call, Plan plan) {
    return isAudited(call) && !(plan instanceof Plan.Keyed) // the router records steps
        ? follow(plan, new AuditedCommand(call).begin.get())
        : plan;
  }

  /** The same for a command of a transaction, which has no line unless it runs. */
  static Plan followIfRun(Call call, Plan plan) {
    return isAudited(call) ? follow(plan, new AuditedCommand(call).begin) : plan;
  }

  /** Records that a permitted command was refused before it began. */
  static void refused(Call call) {
    if (isAudited(call)) {
      new AuditedCommand(call).begin.get().accept(Outcome.FAILED);
    }
  }

  private static boolean isAudited(Call call) {
    return call.command().needs() == Need.OPERATE || call.command().needs() == Need.MANAGE;
  }

  private static Plan follow(Plan plan, Consumer<Outcome> log) {
    return follow(plan, () -> log);
  }

  private static Plan follow(Plan plan, Supplier<Consumer<Outcome>> begin) {
    return switch (plan) {
      case Plan.Now(var reply) -> new Plan.Now(() -> replied(reply, begin.get()));
      case Plan.Later(var work) ->
          new Plan.Later(whenDone -> {
            Consumer<Outcome> log = begin.get();
            work.accept(reply -> whenDone.accept(replied(() -> reply, log)));
          });
      case Plan.Awaited(var work) ->
          new Plan.Awaited(() -> work.get().thenApply(rest -> () -> resume(rest, begin.get())));
      case Plan.Keyed _, Plan.Atomic _ -> plan;
    };
  }

  /** Makes the reply at once, since a closed connection would never ask for it. */
  private static Plan resume(Supplier<Plan> rest, Consumer<Outcome> log) {
    Plan next = follow(attempt(rest, log), log);
    return next instanceof Plan.Now(var reply) ? Plan.now(reply.get()) : next;
  }

  private static <T> T attempt(Supplier<T> step, Consumer<Outcome> log) {
    try {
      return step.get();
    } catch (RuntimeException e) {
      log.accept(e instanceof CommandException error ? outcomeOf(error.line()) : Outcome.UNKNOWN);
      throw e;
    }
  }

  private static Reply replied(Supplier<Reply> step, Consumer<Outcome> log) {
    Reply reply = attempt(step, log);
    log.accept(reply instanceof Reply.Failure(String line) ? outcomeOf(line) : Outcome.DONE);
    return reply;
  }

  private static Outcome outcomeOf(String error) {
    return ReplyValue.Failure.codeOf(error).equals("UNKNOWN") || error.contains(NOT_CONFIRMED)
        ? Outcome.UNKNOWN
        : Outcome.FAILED;
  }
}
