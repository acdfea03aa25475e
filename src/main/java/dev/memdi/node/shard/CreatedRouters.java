package dev.memdi.node.shard;

import dev.memdi.routing.CreatedRouter;
import dev.memdi.routing.Router;
import java.util.HashMap;
import java.util.Map;

/** The routers of created keyspaces that clients may have kept, by name. */
final class CreatedRouters {
  private final Map<String, CreatedRouter> routers = new HashMap<>();

  /** Clients that kept the router of a dropped keyspace can use it again. */
  CreatedRouter serve(Router router) {
    String name = router.keyspace().name();
    CreatedRouter earlier = routers.get(name);
    if (earlier == null || !earlier.serve(router)) {
      earlier = new CreatedRouter(router);
      routers.put(name, earlier);
    }
    return earlier;
  }
}
