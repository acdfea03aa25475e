package dev.memdi.routing;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import java.util.function.Consumer;

/** The methods of a node's own routers that are not API. Add new methods here, not to Router. */
public abstract class NodeRouter implements Router {
  /** Executes a request with its options. Callers use {@link Submission#sendTo}. */
  public abstract void submit(Submission submission);

  /** The revision of the last change that this node's replica has applied; 0 if none is known. */
  public long lastChange(int shard) {
    return 0;
  }

  /** Returns {@link #lastChange} of any router; 0 if it implements only the API. */
  public static long lastChangeOf(Router router, int shard) {
    return router instanceof NodeRouter own ? own.lastChange(shard) : 0;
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
