package dev.memdi.node.readiness;

import dev.memdi.routing.Administration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/** Polls a node until it can serve. */
public final class ReadinessWait {
  private static final Duration PAUSE = Duration.ofMillis(50);

  private final ActorSystem<?> system;
  private final Administration administration;
  private final CompletableFuture<Done> ready = new CompletableFuture<>();

  private ReadinessWait(ActorSystem<?> system, Administration administration) {
    this.system = system;
    this.administration = administration;
  }

  /** Completes when the node is ready. Fails if the actor system stops before. */
  public static CompletionStage<Done> of(ActorSystem<?> system, Administration administration) {
    ReadinessWait until = new ReadinessWait(system, administration);
    var _ =
        system
            .getWhenTerminated()
            .thenAccept(done ->
                until.ready.completeExceptionally(
                    new IllegalStateException("the node stopped before it was ready")));
    until.look();
    return until.ready;
  }

  private void look() {
    var _ =
        administration
            .node()
            .thenAccept(node -> {
              if (node.ready()) {
                ready.complete(Done.getInstance());
              } else {
                system.scheduler().scheduleOnce(PAUSE, this::look, system.executionContext());
              }
            });
  }
}
