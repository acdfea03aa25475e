package dev.memdi.routing;

import dev.memdi.config.PerSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Lets the edges of a stopping node wait for the requests that outlast their drain, which they
 * could otherwise only report as unknown. Thread-safe.
 */
public final class LastRequests {
  /** Also the time for an outcome to reach its client, or for a batch to send its next round. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final PerSystem<LastRequests> INSTANCE = PerSystem.typed(LastRequests::new);

  private final ActorSystem<?> system;
  private volatile Supplier<CompletionStage<Boolean>> finish =
      () -> CompletableFuture.completedStage(false);

  private LastRequests(ActorSystem<?> system) {
    this.system = system;
  }

  public static LastRequests of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /** {@code finish} sends {@link ShardSession.Finish}, and returns whether to wait longer. */
  public void finishBy(Supplier<CompletionStage<Boolean>> finish) {
    this.finish = finish;
  }

  /** Completes when the edge {@code hasAnswered} all, or the sessions expect no further outcome. */
  public CompletionStage<Done> await(BooleanSupplier hasAnswered) {
    CompletableFuture<Done> over = new CompletableFuture<>();
    poll(hasAnswered, true, over);
    return over;
  }

  private void poll(BooleanSupplier hasAnswered, boolean wasBusy, CompletableFuture<Done> over) {
    if (hasAnswered.getAsBoolean()) {
      over.complete(Done.getInstance());
      return;
    }
    finish
        .get()
        .thenAccept(busy -> {
          if (busy || wasBusy) {
            Runnable next = () -> poll(hasAnswered, busy, over);
            system.scheduler().scheduleOnce(POLL_INTERVAL, next, system.executionContext());
          } else {
            over.complete(Done.getInstance());
          }
        });
  }
}
