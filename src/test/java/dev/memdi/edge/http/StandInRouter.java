package dev.memdi.edge.http;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.routing.FakeRouter;
import dev.memdi.routing.ShardCopy;
import java.util.function.Consumer;

/** One empty shard. The test decides the outcome of each request. */
public abstract class StandInRouter extends FakeRouter {
  public static final Outcome REFUSED = new Outcome.Refused(new Refusal.Unavailable("a stand-in"));

  @Override
  public final Keyspace keyspace() {
    return Keyspaces.single(1, Durability.MEMORY).byDefault();
  }

  @Override
  public final int shardOf(Key key) {
    return 0;
  }

  @Override
  public final void changes(int shard, Bytes prefix, long from, Consumer<Changes> whenDone) {}

  @Override
  public final void copy(int shard, Consumer<ShardCopy.Opening> whenDone) {}
}
