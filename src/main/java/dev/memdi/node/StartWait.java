package dev.memdi.node;

import dev.memdi.cluster.StartupGrace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits until the guardian has started a node's actors, for as long as it still can. */
final class StartWait {
  private static final Logger LOG = LoggerFactory.getLogger(StartWait.class);

  private final ActorSystem<?> system;
  private final Duration reportInterval;
  private final CompletableFuture<NodeGuardian.Sessions> started = new CompletableFuture<>();

  StartWait(ActorSystem<?> system, Duration reportInterval) {
    this.system = system;
    this.reportInterval = reportInterval;
  }

  /** The same guardian, whose exception at the start becomes the cause of the failed wait. */
  Behavior<NodeGuardian.Command> observe(Behavior<NodeGuardian.Command> guardian) {
    return Behaviors.setup(context -> {
      try {
        return Behavior.start(guardian, context);
      } catch (Throwable e) {
        started.completeExceptionally(e);
        throw e;
      }
    });
  }

  /**
   * @param dispatcher for the answer; the callers may hold all threads of the default one
   * @throws IllegalStateException as soon as the guardian or the actor system has stopped
   */
  NodeGuardian.Sessions await(ActorRef<NodeGuardian.Command> guardian, Props dispatcher) {
    system.systemActorOf(receiver(guardian), "memdi-start", dispatcher);
    long begun = System.nanoTime();
    while (true) {
      try {
        return started.get(reportInterval.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        Duration waited = Duration.ofNanos(System.nanoTime() - begun);
        LOG.atLevel(StartupGrace.level(waited))
            .log(
                "this node has been waiting for {} s for its own actors to start; is it short of"
                    + " CPU time?",
                waited.toSeconds());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the node did not start: " + e.getMessage(), e.getCause());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("the start of the node was interrupted", e);
      }
    }
  }

  private Behavior<NodeGuardian.Sessions> receiver(ActorRef<NodeGuardian.Command> guardian) {
    var _ = system.getWhenTerminated().whenComplete((_, _) -> fail());
    return Behaviors.setup(context -> {
      context.watch(guardian);
      guardian.tell(new NodeGuardian.DescribeSessions(context.getSelf()));
      return Behaviors.receive(NodeGuardian.Sessions.class)
          .onAnyMessage(sessions -> {
            started.complete(sessions);
            return Behaviors.stopped();
          })
          .onSignal(Terminated.class, _ -> Behaviors.stopped())
          .onSignal(
              PostStop.class,
              _ -> {
                fail();
                return Behaviors.same();
              })
          .build();
    });
  }

  private void fail() {
    if (!started.isDone()) {
      String why =
          CoordinatedShutdown.get(system)
              .getShutdownReason()
              .map(reason -> "its actor system has stopped (" + reason + ")")
              .orElse("its actors have stopped; see the log");
      started.completeExceptionally(new IllegalStateException(why));
    }
  }
}
