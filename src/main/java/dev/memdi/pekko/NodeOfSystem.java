package dev.memdi.pekko;

import dev.memdi.KeyValues;
import dev.memdi.Memdi;
import dev.memdi.config.Durabilities;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Gives the adapters the {@link Memdi} of their actor system. It is loaded by name. */
final class NodeOfSystem implements OwnNode {
  /** Less than the timeout of the journal's circuit breaker. */
  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final ActorSystem<?> system;
  private @Nullable CompletionStage<Done> ready; // guarded by this

  NodeOfSystem(ActorSystem<?> system) {
    this.system = system;
    if (!Memdi.isConfigured(system) && !MemdiNode.isListedIn(system)) {
      throw new ConfigurationException(
          ("this actor system has no memdi node. Add the line pekko.actor.typed.extensions +="
                  + " \"%s\", or name a cluster with memdi-adapters.url = \"memdi://HOST:PORT\"")
              .formatted(MemdiNode.class.getName()));
    }
  }

  @Override
  public synchronized CompletionStage<KeyValues> keyspace(String name) {
    Memdi node = Memdi.get(system);
    ready = ready == null ? node.whenReady() : ready;
    return ready
        .thenApply(_ -> true)
        .toCompletableFuture()
        .completeOnTimeout(false, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(isReady ->
            isReady ? CompletableFuture.completedStage(node.keyspace(name)) : notReady(node));
  }

  private static CompletionStage<KeyValues> notReady(Memdi node) {
    return node.clusterAdministration()
        .node()
        .thenApply(status -> {
          throw new IllegalStateException("the memdi node is not ready: " + status.readiness());
        });
  }

  @Override
  public boolean isInMemoryByDefault(String keyspace) {
    return Durabilities.isInMemoryByDefault(system.settings().config(), keyspace);
  }

  @Override
  public CompletionStage<Boolean> isReady() {
    return Memdi.get(system).isReady();
  }
}
