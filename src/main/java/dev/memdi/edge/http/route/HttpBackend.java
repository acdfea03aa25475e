package dev.memdi.edge.http.route;

import dev.memdi.access.Access;
import dev.memdi.cluster.discovery.NodeRegistry;
import dev.memdi.config.LiveSettings;
import dev.memdi.routing.ClientMemory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpResponse;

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
  private static final int MAX_ON_LOOP = 32 << 10;

  /** For work that would block the thread that completes an operation. */
  public Executor executor() {
    return system.executionContext();
  }

  /** Makes a small response at once, since the change of threads would cost more than that. */
  public CompletionStage<HttpResponse> respond(long bytes, Supplier<HttpResponse> response) {
    return bytes <= MAX_ON_LOOP
        ? CompletableFuture.completedFuture(response.get())
        : CompletableFuture.supplyAsync(response, executor());
  }
}
