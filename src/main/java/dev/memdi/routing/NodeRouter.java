package dev.memdi.routing;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import java.util.function.Consumer;

/** The methods of a node's own routers that are not API. Add new methods here, not to Router. */
public interface NodeRouter extends Router {
  /** Executes a request with its options. Callers use {@link Submission#sendTo}. */
  void submit(Submission submission);

  @Override
  default void submit(Request request, Consumer<Outcome> whenDone) {
    submit(new Submission(request, whenDone));
  }

  @Override
  default void submit(int shard, Request request, Consumer<Outcome> whenDone) {
    submit(new Submission(request, whenDone).inShard(shard));
  }
}
