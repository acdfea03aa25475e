package dev.memdi.routing;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;

/** The methods of a node's own routers that are not API. Add new methods here, not to Router. */
public abstract class NodeRouter implements Router {
  /** Returns the router itself, or an adapter with this class's defaults if it has only the API. */
  public static NodeRouter of(Router router) {
    return router instanceof NodeRouter own
        ? own
        : new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }
        };
  }

  /** Executes a request with its options. Callers use {@link Submission#sendTo}. */
  public abstract void submit(Submission submission);

  /** The revision of the last change that this node's replica has applied; 0 if none is known. */
  public long lastChange(int shard) {
    return 0;
  }

  /**
   * A view of the serving generation, for code that uses the numbers of shards. Its shards never
   * change, and its requests are forwarded once they are retired.
   */
  public NodeRouter pinned() {
    return this;
  }

  /** A view of the generation with this first shard; empty if this node does not run it. */
  public Optional<NodeRouter> pinnedAt(int first) {
    return keyspace().first() == first ? Optional.of(this) : Optional.empty();
  }

  /**
   * Finds where a watch continues that has read all of a generation. If that is retired, this node
   * serves a later one by then. If it is open or dropped, the answer is the present of the serving
   * generation. It is empty if a shard does not answer in time.
   */
  public void continueAfter(ShardGeneration generation, Consumer<Optional<Continuation>> whenDone) {
    whenDone.accept(Optional.of(Continuation.atPresent(ShardGeneration.of(keyspace()))));
  }

  /** The generation with which the keyspace was created. It identifies the keyspace for good. */
  public ShardGeneration initial() {
    return ShardGeneration.of(keyspace());
  }

  /** The first shard of each generation that this node runs; empty if there can be only one. */
  public NavigableSet<Integer> generations() {
    return Collections.emptyNavigableSet();
  }

  /** Final, since an override would miss the requests that come as a {@link Submission}. */
  @Override
  public final void submit(Request request, Consumer<Outcome> whenDone) {
    submit(new Submission(request, whenDone));
  }

  @Override
  public final void submit(int shard, Request request, Consumer<Outcome> whenDone) {
    submit(new Submission(request, whenDone).inShard(shard));
  }
}
