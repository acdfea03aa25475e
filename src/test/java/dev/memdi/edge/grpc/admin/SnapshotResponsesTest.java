package dev.memdi.edge.grpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.grpc.call.GrpcCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The timer of a snapshot's stream, which the test fires early. */
class SnapshotResponsesTest {
  private final ScriptedSnapshots router = new ScriptedSnapshots();
  private final ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1);
  private final GrpcCall call =
      new GrpcCall(
          null, null, null, LiveSettings.of(ConfigFactory.empty()), null, loop, loop, null);

  @AfterEach
  void stopLoop() {
    loop.shutdownNow();
  }

  private <T> T onLoop(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, loop).join();
  }

  private void fireTimer() {
    onLoop(() -> {
      var timers = loop.getQueue().stream().map(task -> (ScheduledFuture<?>) task);
      var pending =
          timers
              .filter(timer -> !timer.isCancelled() && timer.getDelay(TimeUnit.SECONDS) > 0)
              .toList();
      assertThat(pending).hasSize(1);
      assertThat(pending.getFirst().getDelay(TimeUnit.SECONDS)).isLessThanOrEqualTo(30);
      ((Runnable) pending.getFirst()).run();
      return null;
    });
  }

  @Test
  void snapshotIsReleasedWhenTheClientStopsReadingAndStaysConnected() {
    SnapshotResponses responses = onLoop(() -> new SnapshotResponses(call, router, 0));
    assertThat(onLoop(responses::next).toCompletableFuture().join()).isPresent();
    assertThat(router.open).hasValue(1);

    fireTimer();

    assertThat(router.open).hasValue(0);
    assertThat(router.pagesOfFirst()).isEqualTo(1);
    assertThatThrownBy(onLoop(responses::next).toCompletableFuture()::join)
        .hasMessageContaining("no page was read for 30 seconds");
  }

  @Test
  void snapshotIsReleasedWhenTheClientNeverReads() {
    var _ = onLoop(() -> new SnapshotResponses(call, router, 0));

    fireTimer();

    assertThat(router.open).hasValue(0);
    assertThat(router.pagesOfFirst()).isEqualTo(0);
  }
}
