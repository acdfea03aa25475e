package dev.memdi.edge.resp.command.server;

import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.dispatch.AuditedCommand;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.routing.Administration.Verdict;
import dev.memdi.routing.ClusterLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A change of the cluster that a Redis command asks for. */
record ClusterChange(Call call, AdminCommand command) {
  private static final int PAUSE_MILLIS = 10;

  /** Executes the command. The verdict comes when all reachable nodes have the change. */
  void run(Consumer<Verdict> whenDone) {
    long polls = call.backend().settings().requests().timeout().toMillis() / PAUSE_MILLIS;
    Runnable giveUp =
        () -> whenDone.accept(new Verdict.Impossible(ClusterLimits.NOT_JOINED.message()));
    // a node that has just started first has to join its cluster
    await(() -> call.router().knowsCluster(), polls, PAUSE_MILLIS, () -> execute(whenDone), giveUp);
  }

  private void execute(Consumer<Verdict> whenDone) {
    Verdict unknown =
        new Verdict.Impossible(AuditedCommand.NOT_CONFIRMED + ": check it, or retry it");
    AuditedCommand.startsChange(call);
    CompletionStage<Verdict> answer = call.node().administration().execute(command);
    var _ =
        answer.whenComplete((verdict, _) -> whenDone.accept(verdict == null ? unknown : verdict));
  }

  /** Runs {@code next} as soon as a condition holds, or {@code giveUp} after that many pauses. */
  static void await(
      BooleanSupplier holds, long polls, int pauseMillis, Runnable next, Runnable giveUp) {
    if (holds.getAsBoolean()) {
      next.run();
    } else if (polls == 0) {
      giveUp.run();
    } else {
      CompletableFuture.delayedExecutor(
              pauseMillis, TimeUnit.MILLISECONDS, Thread::startVirtualThread)
          .execute(() -> await(holds, polls - 1, pauseMillis, next, giveUp));
    }
  }
}
