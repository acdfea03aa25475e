package dev.memdi.sim;

import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.routing.Router;
import java.util.function.Consumer;

/** Passes a client's request from a node to its router. A planted bug can replace it. */
@FunctionalInterface
interface Edge {
  Edge SOUND = Router::submit;

  void submit(Router router, Request request, Consumer<Outcome> whenDone);
}
