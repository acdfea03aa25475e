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
 * Submits requests of an application that may begin before its node has seen the cluster. What
 * depends on the other nodes waits for that, as everything else waits for a leader.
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
