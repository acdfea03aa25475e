package dev.memdi.node.embedded;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays requests for collections until the node has its first view of the cluster. Only the view
 * shows whether all nodes support them, and an application may send requests earlier.
 *
 * @param seen completes when the node has seen the cluster
 */
public record FirstViewWait(CompletionStage<Void> seen) {
  void submit(Router router, Request request, Consumer<Outcome> whenDone) {
    if (FeatureCheck.ofCluster(router, request.operation()).isEmpty()) {
      router.submit(request, whenDone);
      return;
    }
    long begun = System.nanoTime();
    whenSeen(
        request.timeout(),
        () -> {
          Duration left = request.timeout().minusNanos(System.nanoTime() - begun);
          FeatureCheck.ofCluster(router, request.operation())
              .ifPresentOrElse(
                  refusal -> whenDone.accept(new Outcome.Refused(refusal)),
                  () -> router.submit(request.within(left), whenDone));
        });
  }

  /** Runs a task when the node has seen the cluster, or else after the timeout. */
  void whenSeen(Duration timeout, Runnable task) {
    CompletableFuture<Void> copy = seen.toCompletableFuture().copy();
    if (copy.isDone()) {
      task.run();
    } else {
      var _ =
          copy.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
              .whenComplete((_, _) -> task.run());
    }
  }
}
