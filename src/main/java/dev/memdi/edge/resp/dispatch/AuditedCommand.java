package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.AuditLog.Outcome;
import dev.memdi.access.Need;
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

  private final Consumer<Outcome> log;

  /** The target is the first argument. The arguments after it may be secret. */
  private AuditedCommand(Call call) {
    String name = call.command().name();
    int first = name.contains("|") ? 2 : 1; // after the name of a subcommand
    String target = call.size() > first ? WireRequest.shortened(call.argument(first)) : "";
    this.log = call.client().node().auditOf(name, target);
  }

  /** Returns the same plan, which also records how an operator's command ends. */
  static Plan follow(Call call, Plan plan) {
    return isAudited(call) ? new AuditedCommand(call).follow(plan) : plan;
  }

  /** Records that a permitted command was refused before it began. */
  static void refused(Call call) {
    if (isAudited(call)) {
      new AuditedCommand(call).log.accept(Outcome.FAILED);
    }
  }

  private static boolean isAudited(Call call) {
    return call.command().needs() == Need.OPERATE || call.command().needs() == Need.MANAGE;
  }

  private Plan follow(Plan plan) {
    return switch (plan) {
      case Plan.Now(var reply) -> new Plan.Now(() -> replied(attempt(reply)));
      case Plan.Later(var work) ->
          new Plan.Later(whenDone -> work.accept(reply -> whenDone.accept(replied(reply))));
      case Plan.Awaited(var work) ->
          new Plan.Awaited(() -> work.get().thenApply(rest -> () -> follow(attempt(rest))));
      case Plan.Keyed _ -> plan; // the router records steps
    };
  }

  private <T> T attempt(Supplier<T> step) {
    try {
      return step.get();
    } catch (RuntimeException e) {
      log.accept(e instanceof CommandException error ? outcomeOf(error.line()) : Outcome.UNKNOWN);
      throw e;
    }
  }

  private Reply replied(Reply reply) {
    log.accept(reply instanceof Reply.Failure(String line) ? outcomeOf(line) : Outcome.DONE);
    return reply;
  }

  private static Outcome outcomeOf(String error) {
    return error.startsWith(CommandException.UNKNOWN) || error.contains(NOT_CONFIRMED)
        ? Outcome.UNKNOWN
        : Outcome.FAILED;
  }
}
