package dev.memdi.pekko;

import com.typesafe.config.ConfigFactory;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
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
  private final KeyspaceConnection connection;

  /** Pekko Management calls this. */
  public MemdiReadinessCheck(org.apache.pekko.actor.ActorSystem classic) {
    connection = new KeyspaceConnection(Adapter.toTyped(classic), ConfigFactory.empty());
  }

  @Override
  public CompletionStage<Boolean> get() {
    return connection.onDispatcher(connection.isReady()).exceptionally(failure -> false);
  }
}
