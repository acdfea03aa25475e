package dev.memdi.edge.http.server;

import dev.memdi.config.Settings;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Drains the HTTP server before shutdown. From the start of the drain, every response has {@code
 * Connection: close}. Active clients thus learn of the shutdown from a response, and not from a
 * connection that closes during their next request. The drain ends when no request is open and none
 * has arrived for a moment.
 *
 * <p>The moment is a number of checks by the threads that read requests, not a duration. After a
 * pause of the whole machine, a duration would have passed in which no request could be read.
 */
public final class ServerDrain {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

  /** An active client sends its next request within this many checks. */
  private static final int QUIET_CHECKS = 20;

  private final LongSupplier nanos;
  private final Consumer<Runnable> soon;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicLong events = new AtomicLong(); // counts requests and responses
  private volatile boolean begun;

  /** {@code soon} runs a task after {@link #CHECK_INTERVAL}. */
  ServerDrain(LongSupplier nanos, Consumer<Runnable> soon) {
    this.nanos = nanos;
    this.soon = soon;
  }

  /** Creates a drain that checks on the threads of the data path. */
  public static ServerDrain of(ActorSystem<?> system) {
    Executor threads =
        system.dispatchers().lookup(DispatcherSelector.fromConfig(Settings.DATA_PATH));
    return new ServerDrain(
        System::nanoTime,
        check ->
            system
                .scheduler()
                .scheduleOnce(
                    CHECK_INTERVAL, () -> threads.execute(check), system.executionContext()));
  }

  /** Wraps {@code pipeline} to count its open requests; it must not throw. */
  public Function<HttpRequest, CompletionStage<HttpResponse>> around(
      Function<HttpRequest, CompletionStage<HttpResponse>> pipeline) {
    return request -> {
      inFlight.incrementAndGet();
      events.incrementAndGet();
      return pipeline
          .apply(request)
          .whenComplete((_, _) -> {
            events.incrementAndGet();
            inFlight.decrementAndGet();
          });
    };
  }

  /** From now on every response is the last one of its connection. */
  public void announce() {
    begun = true;
  }

  public boolean isAnnounced() {
    return begun;
  }

  public boolean isIdle() {
    return inFlight.get() == 0;
  }

  /** Starts the drain; completes when it is over, or after {@code within}. */
  public CompletionStage<Done> begin(Duration within) {
    announce();
    CompletableFuture<Done> over = new CompletableFuture<>();
    long deadline = nanos.getAsLong() + within.toNanos();
    long seen = events.get();
    soon.accept(() -> check(seen, 0, deadline, over));
    return over;
  }

  private void check(long seen, int quietChecks, long deadline, CompletableFuture<Done> over) {
    long now = events.get();
    int quiet = inFlight.get() == 0 && now == seen ? quietChecks + 1 : 0;
    if (quiet == QUIET_CHECKS || nanos.getAsLong() - deadline >= 0) {
      over.complete(Done.getInstance());
    } else {
      soon.accept(() -> check(now, quiet, deadline, over));
    }
  }
}
