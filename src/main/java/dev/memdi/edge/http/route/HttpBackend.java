package dev.memdi.edge.http.route;

import dev.memdi.access.Access;
import dev.memdi.cluster.discovery.NodeRegistry;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.ClientMemory;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The services and settings that all routes share.
 *
 * @param warnings what operators should know of this node, as in {@link dev.memdi.access.OpenPorts}
 */
public record HttpBackend(
    ActorSystem<?> system,
    LiveSettings settings,
    Access access,
    ClientMemory memory,
    ShutdownSignal ending,
    NodeRegistry registry,
    Supplier<List<String>> warnings) {

  /** For work that would block the thread that completes an operation. */
  public Executor executor() {
    return system.executionContext();
  }
}
