package dev.memdi.node.readiness;

import dev.memdi.admin.ClusterAdministration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** Polls a node until it can serve. */
public final class ReadinessWait {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private ReadinessWait() {}

  /** Completes when the node is ready. Fails if the actor system stops before. */
  public static CompletionStage<Done> of(
      ActorSystem<?> system, ClusterAdministration administration) {
    CompletableFuture<Done> ready = new CompletableFuture<>();
    var stopped = new IllegalStateException("the node stopped before it was ready");
    var _ = system.getWhenTerminated().thenRun(() -> ready.completeExceptionally(stopped));
    poll(system, administration, ready);
    return ready;
  }

  private static void poll(
      ActorSystem<?> system, ClusterAdministration administration, CompletableFuture<Done> ready) {
    var _ =
        administration
            .node()
            .thenAccept(node -> {
              if (node.ready()) {
                ready.complete(Done.getInstance());
              } else {
                Runnable again = () -> poll(system, administration, ready);
                system.scheduler().scheduleOnce(PAUSE, again, system.executionContext());
              }
            });
  }
}
