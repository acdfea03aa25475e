package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.Memdi;
import dev.memdi.api.Status;
import dev.memdi.api.jdk.Failures;
import dev.memdi.config.Durations;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a node's own actor system after the application's entities, and each with the other. */
final class OrderlyStop {
  private static final Logger LOG = LoggerFactory.getLogger(OrderlyStop.class);

  /** The longest wait for a node's own stop, and for its removal. */
  private static final Duration NODE_STOPS_WITHIN = Duration.ofSeconds(25);

  /** The reason of the application's shutdown after an operator has stopped the node. */
  private enum Reason implements CoordinatedShutdown.Reason {
    MEMDI_NODE_STOPPED
  }

  private final ActorSystem<?> application;
  private final Memdi node;
  private final Duration drainTimeout;
  private @Nullable CompletionStage<Done> stopping; // guarded by this

  private OrderlyStop(ActorSystem<?> application, Memdi node) {
    Config config = application.settings().config();
    this.application = application;
    this.node = node;
    this.drainTimeout =
        config.getBoolean("memdi.node.holds-data")
            ? Durations.read(config, "memdi.node.drain-on-stop")
            : Duration.ZERO;
  }

  static void prepare(ActorSystem<?> application, Memdi node) {
    new OrderlyStop(application, node).register();
  }

  private void register() {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(application);
    shutdown.addTask(CoordinatedShutdown.PhaseBeforeServiceUnbind(), "memdi-warns", this::warn);
    // The stop may outlast the timeout of the first phase, so the last one waits for it too.
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate(), "memdi-stops", this::stopNode);
    shutdown.addTask(
        CoordinatedShutdown.PhaseActorSystemTerminate(), "memdi-stopped", this::stopNode);
    var _ = application.getWhenTerminated().thenRun(this::stopNode);

    Config pekko = application.settings().config().getConfig("pekko");
    if (pekko.getBoolean("jvm-shutdown-hooks")
        && pekko.getBoolean("coordinated-shutdown.run-by-jvm-shutdown-hook")) {
      Thread hook = new Thread(this::awaitNode, "memdi-stop");
      Runtime.getRuntime().addShutdownHook(hook);
      var _ = node.whenTerminated().thenRun(() -> Runtime.getRuntime().removeShutdownHook(hook));
    }
    var _ = node.whenTerminated().thenRun(this::stopApplication);
  }

  /** Pekko's own hook waits only for the timeouts of the phases, which a drain may exceed. */
  private void awaitNode() {
    Duration phases =
        Duration.ofNanos(CoordinatedShutdown.get(application).totalTimeout().toNanos());
    Duration longest = phases.plus(drainTimeout).plus(NODE_STOPS_WITHIN.multipliedBy(2));
    var _ = atMost(longest, node.whenTerminated()).join();
  }

  /** A lone node is meant to stop with its application. */
  private CompletionStage<Done> warn() {
    if (isNodeStopping()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    return atMost(
        Duration.ofSeconds(3),
        node.administration()
            .stopObstacle()
            .thenAcceptBoth(
                node.clusterAdministration().node(),
                (obstacle, own) ->
                    obstacle
                        .filter(_ -> hasOthers(own))
                        .ifPresent(why -> LOG.warn("this stop interrupts memdi: {}", why))));
  }

  private static boolean hasOthers(Status.Node node) {
    return node.replicas().stream().anyMatch(replica -> replica.peers().size() > 1);
  }

  private boolean isNodeStopping() {
    return node.system().whenTerminated().isCompleted()
        || CoordinatedShutdown.get(node.system()).getShutdownReason().isPresent();
  }

  private synchronized CompletionStage<Done> stopNode() {
    if (stopping == null) {
      CompletionStage<Done> left =
          drainTimeout.isZero() || isNodeStopping()
              ? CompletableFuture.completedStage(Done.getInstance())
              : leaveForGood();
      stopping =
          left.thenCompose(_ -> {
            node.system().terminate(); // by its coordinated shutdown
            return node.whenTerminated();
          });
    }
    return stopping;
  }

  /** A removed node stops by itself. Unlike a drained one, it gets replicas if it starts again. */
  private CompletionStage<Done> leaveForGood() {
    return atMost(
        drainTimeout.plus(NODE_STOPS_WITHIN),
        node.drain(drainTimeout)
            .thenCompose(_ -> remove())
            .whenComplete((_, failure) -> {
              if (failure != null) {
                LOG.warn(
                    "this node stops with its replicas: {}",
                    Failures.causeOf(failure).getMessage());
              }
            }));
  }

  private CompletionStage<Done> remove() {
    String name = node.id().name();
    var _ = node.administration().removeNode(name); // the node may stop before it answers
    return atMost(NODE_STOPS_WITHIN, node.whenTerminated())
        .whenComplete((_, _) -> {
          if (!isNodeStopping()) {
            LOG.warn(
                "{} is drained, but was not removed: use memdi remove, or memdi drain --undo",
                name);
          }
        });
  }

  private void stopApplication() {
    if (!application.whenTerminated().isCompleted()) {
      boolean isPlanned =
          CoordinatedShutdown.get(node.system())
              .getShutdownReason()
              .filter(CoordinatedShutdown.clusterLeavingReason()::equals)
              .isPresent();
      var _ =
          CoordinatedShutdown.get(application)
              .runAll(isPlanned ? Reason.MEMDI_NODE_STOPPED : Failure.MEMDI_NODE_FAILED);
    }
  }

  /** Completes with the stage, also if that fails, or else after the time. */
  private static CompletableFuture<Done> atMost(Duration time, CompletionStage<?> stage) {
    CompletableFuture<Done> done = new CompletableFuture<>();
    var _ = stage.handle((_, _) -> done.complete(Done.getInstance()));
    return done.completeOnTimeout(Done.getInstance(), time.toMillis(), TimeUnit.MILLISECONDS);
  }
}
