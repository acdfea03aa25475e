package dev.memdi.pekko;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.api.Key;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * A readiness check for Pekko Management: whether the system's node is ready. With {@code
 * memdi-adapters.url}, it is whether that cluster answers a read.
 *
 * <pre>{@code
 * pekko.management.health-checks.readiness-checks.memdi = "dev.memdi.pekko.MemdiReadinessCheck"
 * }</pre>
 */
public final class MemdiReadinessCheck implements Supplier<CompletionStage<Boolean>> {
  private final ActorSystem<?> system;
  private final KeyspaceConnection connection;

  /** Pekko Management calls this. */
  public MemdiReadinessCheck(org.apache.pekko.actor.ActorSystem classic) {
    system = Adapter.toTyped(classic);
    connection = new KeyspaceConnection(system, ConfigFactory.empty());
  }

  @Override
  public CompletionStage<Boolean> get() {
    Key any = new Key(connection.keys.persistenceIds());
    CompletionStage<Boolean> ready =
        connection.isEmbedded()
            ? Memdi.get(system).isReady()
            : connection.anyStore().thenCompose(store -> store.contains(any)).thenApply(_ -> true);
    return connection.onDispatcher(ready).exceptionally(_ -> false);
  }
}
