package dev.memdi.node.embedded;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.routing.FeatureCheck;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays requests for hashes and sets until the node has its first view of the cluster. Only the
 * view shows whether all nodes support them, and an application may send requests earlier.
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
    var _ =
        seen.toCompletableFuture()
            .orTimeout(request.timeout().toNanos(), TimeUnit.NANOSECONDS)
            .whenComplete((_, _) -> {
              Duration left = request.timeout().minusNanos(System.nanoTime() - begun);
              FeatureCheck.ofCluster(router, request.operation())
                  .ifPresentOrElse(
                      refusal -> whenDone.accept(new Outcome.Refused(refusal)),
                      () -> router.submit(request.within(left), whenDone));
            });
  }
}
