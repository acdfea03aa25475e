package dev.memdi.pekko;

import com.typesafe.config.Config;
import dev.memdi.KeyValues;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Key;
import dev.memdi.api.KeyspaceInfo;
import dev.memdi.api.ReplyValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keyspace of an adapter: at the node of the actor system, or in a separate cluster. It is
 * opened at the first use, and again after a failure. Stages complete on the application's
 * dispatcher, and never on memdi's event loops. Thread-safe.
 */
final class KeyspaceConnection implements StoreCommands {
  private static final Logger LOG = LoggerFactory.getLogger(KeyspaceConnection.class);
  private static final String DEFAULTS = "memdi-adapters";

  final KeyNames keys;
  final Executor executor;
  private final ActorSystem<?> system;
  private final @Nullable OwnNode node;
  private final String url;
  private final String keyspace;
  private volatile @Nullable CompletableFuture<KeyValues> opened;
  private volatile boolean warned;

  /** {@code own} is the adapter's section, which overrides {@code memdi-adapters}. */
  KeyspaceConnection(ActorSystem<?> system, Config own) {
    if (isDisabled(system)) {
      throw new ConfigurationException(
          "memdi-adapters.enabled is off, so no adapter reaches a cluster. In a unit test, use the"
              + " plugins of pekko-persistence-testkit, and call a projection's handler directly");
    }
    Config config = own.withFallback(system.settings().config().getConfig(DEFAULTS));
    this.system = system;
    this.executor = system.executionContext();
    this.url = config.getString("url");
    this.keyspace = config.getString("keyspace");
    this.keys = new KeyNames(config.getString("prefix"));
    this.node = url.isEmpty() ? OwnNode.of(system) : null;
  }

  /** That of the adapter with this section. */
  static KeyspaceConnection of(ActorSystem<?> system, String section) {
    return new KeyspaceConnection(system, system.settings().config().getConfig(section));
  }

  /** No adapter's section overrides this, so one line keeps a test away from every URL. */
  static boolean isDisabled(ActorSystem<?> system) {
    return !system.settings().config().getBoolean(DEFAULTS + ".enabled");
  }

  /**
   * Returns this connection, for data that must survive a restart. It throws before the node joins
   * its cluster, so a rolling upgrade can't take this instance for ready and stop the next one.
   */
  KeyspaceConnection persistent() {
    if (node != null && node.isInMemoryByDefault(keyspace)) {
      throw new ConfigurationException(
          ("keyspace %s would lose its events and states at a restart, because the memdi node has"
                  + " no directory. Set memdi.node.data = DIRECTORY, or accept the loss with"
                  + " memdi.cluster.durability = memory. A cluster that already runs in memory"
                  + " needs the latter")
              .formatted(keyspace));
    }
    return this;
  }

  boolean isEmbedded() {
    return node != null;
  }

  /** Whether the node is ready, or the separate cluster answers a read. */
  CompletionStage<Boolean> isReady() {
    Key any = new Key(keys.persistenceIds());
    return node != null
        ? node.isReady()
        : anyStore().thenCompose(store -> store.contains(any)).thenApply(found -> true);
  }

  /** Fails while the keyspace could lose data. Its eviction policy may change at any time. */
  CompletionStage<KeyValues> store() {
    return anyStore()
        .thenApply(store -> {
          Optional<String> problem = problem(store.info());
          if (problem.isPresent()) {
            throw new ConfigurationException(
                "keyspace %s can't keep events, states or leases: %s, or set %s.keyspace to another"
                    .formatted(keyspace, problem.get(), DEFAULTS));
          }
          if (!warned) {
            warned = true;
            warn(store.info());
          }
          return store;
        });
  }

  /** The keyspace, whatever its settings are. */
  CompletionStage<KeyValues> anyStore() {
    CompletableFuture<KeyValues> known = opened;
    return known == null || known.isCompletedExceptionally() ? open() : known;
  }

  private static Optional<String> problem(KeyspaceInfo info) {
    if (info.leaderless()) {
      return Optional.of("it is leaderless. Create it with leaders");
    } else if (info.ack() == Ack.LEADER) {
      return Optional.of("it answers before a quorum has a write. Give it ack = quorum");
    }
    return info.eviction()
        .filter(EvictionPolicy::evicts)
        .map(policy ->
            "it evicts keys (%s). Give it the policy noeviction".formatted(policy.text()));
  }

  private synchronized CompletableFuture<KeyValues> open() {
    CompletableFuture<KeyValues> known = opened;
    if (known == null || known.isCompletedExceptionally()) {
      known =
          (node != null
                  ? node.keyspace(keyspace)
                  : SharedClients.get(system).keyspace(url, keyspace))
              .thenApplyAsync(store -> store.with(Consistency.LINEARIZABLE), executor)
              .toCompletableFuture();
      opened = known;
    }
    return known;
  }

  /** The configuration of a separate cluster is unknown, so its memory may not be a choice. */
  private void warn(KeyspaceInfo info) {
    if (node == null
        && SharedClients.get(system).isFirstUseOf(url, keyspace)
        && info.durability().equals(Optional.of(Durability.MEMORY))) {
      LOG.warn(
          "keyspace {} is only in memory, so its events and states are lost if a majority of its"
              + " nodes stops. For production, use a keyspace on disk",
          keyspace);
    }
  }

  @Override
  public CompletionStage<ReplyValue> run(List<Bytes> command) {
    return onDispatcher(store().thenCompose(store -> store.call(command)))
        .thenApply(reply -> {
          if (reply instanceof ReplyValue.Failure(String line)) {
            throw new CommandFailedException(line);
          }
          return reply;
        });
  }

  <T> CompletionStage<T> onDispatcher(CompletionStage<T> stage) {
    return stage.whenCompleteAsync((result, failure) -> {}, executor);
  }
}
