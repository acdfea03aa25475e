package dev.memdi.routing.partition;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Copies;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.KeyspaceSize;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.leaderless.request.DigestReads;
import dev.memdi.leaderless.request.LocalReads;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The router of a keyspace without leaders.
 *
 * @param settings those of the keyspace
 * @param router treats its partitions like shards
 * @param held what the keyspace holds, as far as this node knows
 * @param reads of this node's replicas, by partition
 * @param digestReads for reads of several replicas
 */
public record LeaderlessRouter(
    LeaderlessKeyspace settings,
    Router router,
    Supplier<KeyspaceSize> held,
    List<LocalReads> reads,
    ActorRef<DigestReads.Command> digestReads)
    implements Router {
  public LeaderlessRouter {
    reads = List.copyOf(reads);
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
  public void submit(Request request, Consumer<Outcome> whenDone) {
    if (!(request.operation() instanceof Operation.Get get)) {
      router.submit(request, whenDone);
      return;
    }
    Outcome here = read(request, get);
    if (here == null) {
      submit(shardOf(get.key()), request, whenDone);
    } else {
      whenDone.accept(here);
    }
  }

  private @Nullable Outcome read(Request request, Operation.Get get) {
    Glance glance = glance(shardOf(get.key()), request.consistency());
    return glance == null ? null : glance.read(get);
  }

  @Override
  public void submit(int shard, Request request, Consumer<Outcome> whenDone) {
    if (DigestReads.takes(request)) {
      digestReads.tell(new DigestReads.Read(shard, request, whenDone));
    } else {
      router.submit(shard, request, whenDone);
    }
  }

  @Override
  public @Nullable Glance glance(int shard, Consistency consistency) {
    return reads.get(shard).glance(consistency).<Glance>map(here -> here::apply).orElse(null);
  }

  @Override
  public Keyspace keyspace() {
    return router.keyspace();
  }

  @Override
  public boolean isMemoryFull() {
    return router.isMemoryFull();
  }

  @Override
  public int level() {
    return router.level();
  }

  @Override
  public boolean isMemoryFull(int shard) {
    return router.isMemoryFull(shard);
  }

  @Override
  public int shardOf(Key key) {
    return router.shardOf(key);
  }

  @Override
  public void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {
    router.changes(shard, prefix, from, whenDone);
  }

  @Override
  public void copies(
      Key key, List<String> voters, int needed, Duration timeout, Consumer<Copies> whenDone) {
    router.copies(key, voters, needed, timeout, whenDone);
  }

  @Override
  public void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {
    router.copy(shard, whenDone);
  }
}
