package dev.memdi.routing.generation;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Revision;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardStatus;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Opens snapshots and raises revisions. Raft does both even for a retired shard, so a read follows
 * each.
 */
record RetirementChecks(GenerationRouter view) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Operation ANY_READ =
      new Operation.Get(Database.key(Database.SCRIPTS, Bytes.utf8("absent")));

  /** The snapshot of a retired shard lacks the writes that its successor has acknowledged. */
  void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    view.delegate()
        .copy(
            shard,
            opening -> {
              if (opening instanceof ShardCopy.Opening.Opened(ShardCopy copy) && mayRetire()) {
                read(shard, ShardStatus.QUERY, TIMEOUT, status -> deliver(copy, status, whenDone));
              } else {
                whenDone.accept(opening);
              }
            });
  }

  private void deliver(ShardCopy copy, Outcome status, Consumer<ShardCopy.Opening> whenDone) {
    Optional<Refusal> refusal = objection(status);
    if (refusal.isEmpty()) {
      whenDone.accept(new ShardCopy.Opening.Opened(copy));
    } else {
      copy.close();
      view.passOn(
          refusal.get(), TIMEOUT, why -> whenDone.accept(new ShardCopy.Opening.Refused(why)));
    }
  }

  private static Optional<Refusal> objection(Outcome status) {
    return switch (status) {
      case Outcome.Done _ ->
          ShardStatus.in(status).flatMap(it -> it.lifecycle().successor()).map(Retirement::refusal);
      case Outcome.Refused(Refusal refusal) -> Optional.of(refusal);
      case Outcome.Unknown(String why) -> Optional.of(new Refusal.Unavailable(why));
    };
  }

  /**
   * New shards skip beyond the lock of their switch, so they miss a raise that follows the lock. A
   * read of a key waits for that lock, and then meets the retirement.
   */
  void raise(int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    Consumer<Outcome> conclude =
        view.ifRetired(
            timeout,
            next -> raiseShare(next, shard, floor, timeout, whenDone),
            outcome -> whenDone.accept(isServing(outcome) ? Optional.empty() : objection(outcome)));
    view.delegate()
        .raise(
            shard,
            floor,
            timeout,
            refusal -> {
              if (refusal.isPresent()) {
                conclude.accept(new Outcome.Refused(refusal.get()));
              } else if (mayRetire()) {
                read(shard, ANY_READ, timeout, conclude);
              } else {
                whenDone.accept(refusal);
              }
            });
  }

  private static boolean isServing(Outcome read) {
    return read instanceof Outcome.Done || read.isRefusedAs(RefusalKind.FROZEN);
  }

  /** The caller raises all old shards, so each passes the floor on to its share of the new ones. */
  private void raiseShare(
      GenerationRouter next,
      int shard,
      Revision floor,
      Duration timeout,
      Consumer<Optional<Refusal>> whenDone) {
    CompletableFuture<Optional<Refusal>> all = CompletableFuture.completedFuture(Optional.empty());
    for (int target = shard; target < next.shards(); target += view.shards()) {
      CompletableFuture<Optional<Refusal>> raised = new CompletableFuture<>();
      next.raise(target, floor, timeout, raised::complete);
      all = all.thenCombine(raised, (one, other) -> one.or(() -> other));
    }
    var _ = all.thenAccept(whenDone);
  }

  private boolean mayRetire() {
    return view.knowsCluster() && view.hasLeaders();
  }

  private void read(int shard, Operation read, Duration timeout, Consumer<Outcome> whenDone) {
    view.delegate().submit(shard, Router.ownRequest(read, timeout), whenDone);
  }
}
