package dev.memdi.pekko;

import dev.memdi.Memdi;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.LoggerFactory;

/**
 * memdi's HTTP API and console, for the application's own Pekko HTTP server.
 *
 * <pre>{@code
 * Route memdi = MemdiRoutes.of(system);
 * Route all = concat(pathPrefix("memdi", () -> memdi), shop);
 * }</pre>
 */
public final class MemdiRoutes {
  private MemdiRoutes() {}

  /**
   * The routes of the system's node, below the path that has been matched so far. Without memdi's
   * users or {@code memdi.access.anonymous}, they serve only callers on this machine, and need
   * {@code pekko.http.server.remote-address-attribute = on} to recognize them.
   */
  public static Route of(ActorSystem<?> system) {
    String key = "pekko.http.server.remote-address-attribute";
    if (!system.settings().config().getBoolean(key)) {
      LoggerFactory.getLogger(MemdiRoutes.class)
          .warn("memdi takes each caller of its routes for another machine's: set {} = on", key);
    }
    return Memdi.get(system).mountedRoutes().route();
  }
}
