package dev.memdi.node;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Status;
import dev.memdi.routing.LastRequests;
import dev.memdi.routing.Primary;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;

/**
 * Hands over the primary and all leaderships before a node stops, so that clients wait only for
 * milliseconds (thesis §3.10).
 */
record PlannedStop(
    ActorSystem<?> system,
    ActorRef<NodeGuardian.Command> guardian,
    Supplier<Status.Node> board,
    ClusterAdapter cluster,
    Primary primary) {
  private static final Duration HAND_OVER_TIMEOUT = Duration.ofMillis(1500);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration FIRST_POPS_TIMEOUT = Duration.ofMillis(500);
  private static final Duration POPS_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** From the start of the stop. The later steps need the rest of {@link ProcessHalt}'s time. */
  private static final Duration REQUESTS_TIMEOUT = Duration.ofSeconds(15);

  /**
   * Registers the steps of the stop: confirm pops first, since the other nodes may stop as well,
   * then transfer all leaderships, and fsync the logs last.
   */
  void prepare() {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(),
            "memdi-hands-over",
            () -> {
              long deadline = System.nanoTime() + REQUESTS_TIMEOUT.toNanos();
              LastRequests.of(system).finishBy(() -> finishRequests(deadline - System.nanoTime()));
              return CompletableFuture.allOf(settlePops(FIRST_POPS_TIMEOUT), handOverPrimary())
                  .thenCompose(_ -> transferLeaderships());
            });
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseServiceStop(), "memdi-settles", this::settle);
  }

  /**
   * Makes everything durable that the replicas have acknowledged. At this point, the node has no
   * clients, and its replicas acknowledge nothing more.
   */
  private CompletionStage<Done> settle() {
    return settlePops(POPS_TIMEOUT).thenCompose(_ -> settleReplicas());
  }

  private CompletionStage<Boolean> finishRequests(long nanosLeft) {
    CompletableFuture<Boolean> waits = new CompletableFuture<>();
    guardian.tell(new NodeGuardian.FinishRequests(busy -> waits.complete(busy && nanosLeft > 0)));
    return waits.completeOnTimeout(false, nanosLeft, TimeUnit.NANOSECONDS);
  }

  private CompletableFuture<Done> settlePops(Duration timeout) {
    CompletableFuture<Done> pops = new CompletableFuture<>();
    Runnable proceed = () -> pops.complete(Done.getInstance());
    guardian.tell(new NodeGuardian.SettlePops(proceed));
    system.scheduler().scheduleOnce(timeout, proceed, system.executionContext());
    return pops;
  }

  /** Unlike Pekko's ask, this never times out. */
  private CompletionStage<Done> settleReplicas() {
    CompletableFuture<Done> settled = new CompletableFuture<>();
    Behavior<Done> receiver =
        Behaviors.receiveMessage(done -> {
          settled.complete(done);
          return Behaviors.stopped();
        });
    guardian.tell(
        new NodeGuardian.Settle(system.systemActorOf(receiver, "memdi-stop", Props.empty())));
    return settled;
  }

  /** Comes first, so that the leaderships go where the clients go. */
  private CompletableFuture<Boolean> handOverPrimary() {
    return primary
        .handOver(board.get().id().name())
        .toCompletableFuture()
        .completeOnTimeout(false, HAND_OVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Leaves the cluster at once, so that other nodes transfer no leadership to this one. */
  private CompletionStage<Done> transferLeaderships() {
    guardian.tell(new NodeGuardian.StepAside());
    cluster.leave();
    return untilTransferred(TRANSFER_TIMEOUT);
  }

  private CompletionStage<Done> untilTransferred(Duration left) {
    if (!canTransfer(board.get(), cluster.view()) || left.isNegative()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    return Patterns.after(POLL_INTERVAL, system, () -> untilTransferred(left.minus(POLL_INTERVAL)));
  }

  /**
   * Whether the node leads a shard that another voter can take over. That voter must be reachable
   * and not stopping itself. Voters are compared by node name, whatever their incarnation.
   */
  static boolean canTransfer(Status.Node node, ClusterView view) {
    return node.replicas().stream()
        .filter(replica -> replica.role() == Status.Role.LEADER)
        .flatMap(replica -> replica.peers().stream())
        .filter(peer -> peer.voter() && !peer.node().name().equals(node.id().name()))
        .anyMatch(
            peer -> view.named(peer.node().name()).map(n -> view.reaches(n.id())).orElse(false));
  }
}
