package dev.memdi.node;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.ClusterPlacement;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.routing.Administration.Verdict;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains the node that it runs on, as {@code memdi drain --wait} does.
 *
 * @param replicas how many each shard should have
 */
public record OwnDrain(ClusterAdministration administration, String node, int replicas) {
  private static final Logger LOG = LoggerFactory.getLogger(OwnDrain.class);
  private static final Duration PAUSE = Duration.ofMillis(250);

  /** Completes when the node has no replica. After a failure, the node keeps what it still has. */
  public CompletionStage<Done> run(Duration timeout) {
    CompletableFuture<Done> drained = new CompletableFuture<>();
    AtomicBoolean isOwn = new AtomicBoolean(); // an operator's drain stays
    var _ =
        administration
            .placement()
            .thenCompose(placement -> {
              requireOthers(placement);
              isOwn.set(own(placement).state().equals("in"));
              return administration.execute(new AdminCommand.DrainNode(node));
            })
            .thenCompose(verdict ->
                switch (verdict) {
                  case Verdict.Accepted _ -> poll(drained, -1);
                  case Verdict.NotFound(String why) -> throw new IllegalStateException(why);
                  case Verdict.Impossible(String why) -> throw new IllegalStateException(why);
                })
            .exceptionally(drained::completeExceptionally);
    var late = new IllegalStateException("the replicas have not moved within " + timeout);
    var _ = after(timeout).thenRun(() -> drained.completeExceptionally(late));
    return drained.exceptionallyCompose(failure -> {
      CompletionStage<?> cancelled =
          isOwn.get()
              ? administration.execute(new AdminCommand.CancelDrain(node))
              : CompletableFuture.completedStage(true);
      return cancelled.handle((_, _) -> failure).thenCompose(CompletableFuture::failedStage);
    });
  }

  private ClusterPlacement.Node own(ClusterPlacement placement) {
    return placement.nodes().stream()
        .filter(it -> it.name().equals(node))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("the catalog does not list this node"));
  }

  private CompletionStage<Boolean> poll(CompletableFuture<Done> drained, int heldBefore) {
    return administration
        .placement()
        .thenCompose(placement -> {
          ClusterPlacement.Node own = own(placement);
          if (drained.isDone() || (own.drained() && own.holds() == 0)) {
            return CompletableFuture.completedStage(drained.complete(Done.getInstance()));
          }
          requireOthers(placement);
          if (own.holds() != heldBefore) {
            LOG.info("draining: this node still has {} shards", own.holds());
          }
          return after(PAUSE).thenCompose(_ -> poll(drained, own.holds()));
        });
  }

  /** Also fails when the others begin to drain or stop, as in a stop of the whole cluster. */
  private void requireOthers(ClusterPlacement placement) {
    long staying =
        placement.nodes().stream()
            .filter(it -> it.holdsData() && it.reachable() && it.state().equals("in"))
            .filter(it -> !it.name().equals(node))
            .count();
    if (staying < replicas) {
      throw new IllegalStateException(
          "%d replicas need as many other nodes with data, and there are %d"
              .formatted(replicas, staying));
    }
  }

  private static CompletableFuture<Boolean> after(Duration delay) {
    return new CompletableFuture<Boolean>()
        .completeOnTimeout(true, delay.toMillis(), TimeUnit.MILLISECONDS);
  }
}
