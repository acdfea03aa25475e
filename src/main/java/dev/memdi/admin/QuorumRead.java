package dev.memdi.admin;

import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.config.RequestDefaults;
import dev.memdi.routing.ReplicaReads;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Reads a key from each voter of its shard, and compares nothing: the caller gets all answers.
 *
 * @param all whether to wait for all voters, and not just for a majority
 */
public record QuorumRead(Key key, boolean all, Duration timeout) {
  /** After a round, the read starts again: replicas may have moved, or a message may be lost. */
  private static final Duration FIRST_ROUND = Duration.ofSeconds(1);

  private static final Duration SHORTEST = Duration.ofMillis(1);

  public QuorumRead {
    timeout = among(SHORTEST, timeout, RequestDefaults.MAX_TIMEOUT);
  }

  private static Duration among(Duration min, Duration wanted, Duration max) {
    Duration enough = wanted.compareTo(min) < 0 ? min : wanted;
    return enough.compareTo(max) > 0 ? max : enough;
  }

  /** Starts the read. At the timeout, {@code whenDone} gets the answers that have arrived. */
  public void start(NodeAdministration administration, Router router, Consumer<Copies> whenDone) {
    ask(administration, router, timeout, FIRST_ROUND, whenDone);
  }

  private void ask(
      NodeAdministration administration,
      Router router,
      Duration left,
      Duration longest,
      Consumer<Copies> whenDone) {
    Duration round = among(SHORTEST, left, longest);
    Duration rest = left.minus(round);
    Router view = router.pinned();
    ShardGeneration generation = ShardGeneration.of(view.keyspace());
    Consumer<Copies> retry =
        tooFew -> {
          if (rest.isPositive()) {
            ask(administration, router, rest, longest.multipliedBy(2), whenDone);
          } else {
            whenDone.accept(tooFew);
          }
        };
    Runnable askSuccessor =
        () -> {
          if (ShardGeneration.of(router.keyspace()).isAfter(generation)) {
            ask(administration, router, left, longest, whenDone);
          } else {
            retry.accept(ReplicaReads.NO_VOTERS);
          }
        };
    var _ =
        voters(administration, generation.first() + view.shardOf(key))
            .exceptionally(_ -> List.of())
            .thenAccept(voters -> {
              // Without known voters, the round ends at its timeout.
              int needed = all ? Math.max(1, voters.size()) : voters.size() / 2 + 1;
              view.copies(
                  key,
                  voters,
                  needed,
                  round,
                  copies -> {
                    if (copies.copies().size() >= needed) {
                      whenDone.accept(copies);
                    } else if (!voters.isEmpty() && copies.equals(ReplicaReads.NO_VOTERS)) {
                      router.continueAfter(generation, _ -> askSuccessor.run());
                    } else {
                      retry.accept(copies);
                    }
                  });
            });
  }

  /** The voters as the local replica knows them, or else as the leader does. */
  private static CompletionStage<List<String>> voters(
      NodeAdministration administration, int shard) {
    return administration
        .node()
        .thenCompose(node -> {
          Optional<Status.Replica> here =
              ClusterReport.replica(node, shard).filter(it -> it.role() != Status.Role.UNBORN);
          return here.isPresent()
              ? CompletableFuture.completedStage(here.get().peers())
              : administration.cluster().thenApply(all -> all.exactShard(shard).replicas());
        })
        .thenApply(Status.Peer::voters);
  }
}
