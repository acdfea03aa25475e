package dev.memdi.edge.resp.command.server;

import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.dispatch.AuditedCommand;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.ClusterLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A change of the cluster that a Redis command asks for. */
record ClusterChange(Call call, AdminCommand command) {
  private static final int PAUSE_MILLIS = 10;
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(
          PAUSE_MILLIS, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

  /** Executes the command. The verdict comes when all reachable nodes have the change. */
  void run(Consumer<Verdict> whenDone) {
    long polls = call.backend().settings().requests().timeout().toMillis() / PAUSE_MILLIS;
    run(polls, whenDone);
  }

  /** A node that has just started first has to join its cluster. */
  private void run(long polls, Consumer<Verdict> whenDone) {
    if (!call.router().knowsCluster()) {
      if (polls == 0) {
        whenDone.accept(new Verdict.Impossible(ClusterLimits.NOT_JOINED.message()));
      } else {
        LATER.execute(() -> run(polls - 1, whenDone));
      }
    } else {
      Verdict unknown =
          new Verdict.Impossible(AuditedCommand.NOT_CONFIRMED + ": check it, or retry it");
      AuditedCommand.startsChange(call);
      var _ =
          call.client()
              .node()
              .administration()
              .execute(command)
              .whenComplete((verdict, _) -> whenDone.accept(verdict == null ? unknown : verdict));
    }
  }
}
