package dev.memdi.pekko;

import dev.memdi.Memdi;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.server.Route;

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
   * users or {@code memdi.access.anonymous}, they serve only callers on this machine.
   */
  public static Route of(ActorSystem<?> system) {
    return Memdi.get(system).mountedRoutes().route();
  }
}
