package dev.memdi.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.testing.LogLines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
class StartWaitTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final StartWait wait = new StartWait(kit.system(), Duration.ofMillis(20));

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private NodeGuardian.Sessions start(Behavior<NodeGuardian.Command> guardian) {
    return wait.await(
        kit.system().systemActorOf(wait.observe(guardian), "guardian", Props.empty()),
        Props.empty());
  }

  @Test
  void waitsForASlowGuardianAndSaysSo() {
    LogLines.enableInfo(StartWait.class);
    TestProbe<NodeGuardian.Command> guardian = kit.createTestProbe();
    var sessions = new NodeGuardian.Sessions(null, null, null, null, null);
    try (LogLines log = new LogLines(StartWait.class.getName())) {
      var started = CompletableFuture.supplyAsync(() -> wait.await(guardian.ref(), Props.empty()));
      guardian.awaitAssert(
          Duration.ofSeconds(10), () -> assertThat(log.lines()).hasSizeGreaterThan(2));

      guardian.expectMessageClass(NodeGuardian.DescribeSessions.class).replyTo().tell(sessions);

      assertThat(started.join()).isSameAs(sessions);
      assertThat(log.lines().getFirst()).contains("for its own actors to start");
    }
  }

  @Test
  void failsWithTheExceptionOfTheGuardian() {
    var cause = new IllegalArgumentException("no such engine");

    assertThatThrownBy(() ->
            start(
                Behaviors.setup(_ -> {
                  throw cause;
                })))
        .hasMessageContaining("no such engine")
        .hasCause(cause);
  }

  @Test
  void failsWhenTheGuardianStops() {
    assertThatThrownBy(() -> start(Behaviors.receiveMessage(_ -> Behaviors.stopped())))
        .hasMessageContaining("its actors have stopped");
  }

  @Test
  void failsWhenTheActorSystemStops() {
    Behavior<NodeGuardian.Command> terminates =
        Behaviors.receiveMessage(_ -> {
          kit.system().terminate();
          return Behaviors.same();
        });

    assertThatThrownBy(() -> start(terminates)).hasMessageContaining("stopped");
  }
}
