package dev.memdi.durable;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class LogTaskTest {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** The system ends only after that actor, so the actor can't wait for the system's end. */
  @Test
  void actorThatWaitsForATaskLetsItsSystemStop() {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "log-task");
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    CompletableFuture<IOException> failure = new CompletableFuture<>();
    system.systemActorOf(
        Behaviors.setup(_ -> {
          try {
            LogTask.await(
                system,
                _ -> {
                  begun.complete(true);
                  return Behaviors.ignore();
                });
          } catch (IOException e) {
            failure.complete(e);
          }
          return Behaviors.stopped();
        }),
        "writer",
        DispatcherSelector.blocking());
    assertThat(begun).succeedsWithin(PATIENCE);

    system.terminate();

    assertThat(system.getWhenTerminated()).succeedsWithin(PATIENCE);
    assertThat(failure.join()).hasMessageContaining("interrupted");
  }
}
