package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Outcome;
import dev.memdi.link.LoopExecutor;
import dev.memdi.routing.LastRequests;
import dev.memdi.routing.Routers;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("cluster")
@Tag("long")
class HttpPlannedStopTest {
  private final HeldRouter router = new HeldRouter();
  private final ActorSystem<Void> system =
      ActorSystem.create(
          Behaviors.empty(),
          "stop",
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(ConfigFactory.load()));

  @Test
  void aStoppingServerAnswersWithConnectionClose() throws Exception {
    InetSocketAddress address = serve();
    try (RawHttpClient busy = new RawHttpClient(address);
        RawHttpClient next = new RawHttpClient(address)) {
      next.send(RawHttpClient.GET);
      router.answer();
      assertThat(next.answer().isLast()).isFalse();
      busy.send(RawHttpClient.GET);
      Consumer<Outcome> inFlight = router.held.take();

      CompletionStage<Done> stopped =
          CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
      boolean told;
      do {
        next.send(RawHttpClient.GET); // on a connection that it had before
        router.answer();
        told = next.answer().isLast();
      } while (!told);
      assertThat(next.isAtEnd()).isTrue();
      isRefused(address);
      HeldRouter.answer(inFlight);
      assertThat(busy.answer().isLast()).isTrue();
      assertThat(busy.isAtEnd()).isTrue();
      stopped.toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  @Test
  void requestThatOutlastsTheDrainIsAnsweredWhileItsSessionExpectsAnOutcome() throws Exception {
    try (RawHttpClient busy = new RawHttpClient(serve())) {
      busy.send(RawHttpClient.GET);
      Consumer<Outcome> inFlight = router.held.take();
      AtomicInteger polls = new AtomicInteger();
      LastRequests.of(system)
          .finishBy(() -> {
            if (polls.incrementAndGet() == 3) {
              HeldRouter.answer(inFlight);
            }
            return CompletableFuture.completedStage(true);
          });

      CompletionStage<Done> stopped =
          CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());

      assertThat(busy.answer().isLast()).isTrue();
      assertThat(polls).hasValueGreaterThanOrEqualTo(3);
      stopped.toCompletableFuture().get(20, TimeUnit.SECONDS);
    }
  }

  private InetSocketAddress serve() throws Exception {
    return HttpEdge.serve(
            system,
            LoopExecutor.ownThreads(system),
            HttpEdgeFixture.SETTINGS,
            new Routers(List.of(router)),
            new FakeAdministration(),
            FixedAccess.OPEN,
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT))
        .toCompletableFuture()
        .get(30, TimeUnit.SECONDS);
  }

  /**
   * A client that was sent away is refused when it reconnects, and does not wait in the backlog.
   */
  private static void isRefused(InetSocketAddress address) {
    assertThatThrownBy(() -> new RawHttpClient(address).close())
        .isInstanceOf(ConnectException.class);
  }
}
