package dev.memdi.routing.partition;

import dev.memdi.api.Consistency;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Revision;
import dev.memdi.leaderless.read.DigestReads;
import dev.memdi.leaderless.read.LocalReads;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The router of a leaderless keyspace. It answers reads of single keys from the local replica, or
 * passes them to {@link DigestReads}. All other requests go to a router that treats partitions like
 * shards.
 */
public final class LeaderlessRouter extends PinnedRouter {
  private final LeaderlessKeyspace settings;
  private final Router router;
  private final Supplier<KeyspaceSize> held;
  private final List<LocalReads> reads;
  private final ActorRef<DigestReads.Command> digestReads;

  /**
   * @param router treats the partitions like shards
   * @param held the size of the keyspace, as far as this node knows
   * @param reads of this node's replicas, by partition
   * @param digestReads for reads of several replicas
   */
  public LeaderlessRouter(
      LeaderlessKeyspace settings,
      Router router,
      Supplier<KeyspaceSize> held,
      List<LocalReads> reads,
      ActorRef<DigestReads.Command> digestReads) {
    this.settings = settings;
    this.router = router;
    this.held = held;
    this.reads = List.copyOf(reads);
    this.digestReads = digestReads;
  }

  @Override
  protected Router delegate() {
    return router;
  }

  @Override
  public Optional<KeyspaceSize> size() {
    return Optional.of(held.get());
  }

  @Override
  public Optional<LeaderlessKeyspace> leaderless() {
    return Optional.of(settings);
  }

  @Override
  public void submit(Submission submission) {
    Request request = submission.request();
    int shard = submission.shard();
    if (shard == Submission.ANY_SHARD && request.operation() instanceof Operation.Get get) {
      read(submission.inShard(shardOf(get.key())), get);
    } else if (shard != Submission.ANY_SHARD && DigestReads.takes(request)) {
      boolean unreserved = submission.pacing() == Pacing.SPLIT;
      digestReads.tell(new DigestReads.Read(shard, request, submission.whenDone(), unreserved));
    } else {
      router.submit(submission);
    }
  }

  private void read(Submission submission, Operation.Get get) {
    Glance glance = glance(submission.shard(), submission.request().consistency());
    Outcome direct = glance == null ? null : glance.read(get);
    if (direct == null) {
      submit(submission);
    } else {
      submission.complete(direct);
    }
  }

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    return reads.get(shard).glance(consistency).<Glance>map(here -> here::apply).orElse(null);
  }

  /** There is nothing to raise: the revisions of a leaderless keyspace follow the wall clock. */
  @Override
  public void raise(
      int shard, Revision floor, Duration timeout, Consumer<Optional<Refusal>> whenDone) {
    whenDone.accept(Optional.empty());
  }
}
