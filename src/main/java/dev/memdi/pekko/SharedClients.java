package dev.memdi.pekko;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** One client for each URL that the adapters of an actor system use, until that system stops. */
final class SharedClients implements Extension {
  private static final ExtensionId<SharedClients> ID =
      new ExtensionId<>() {
        @Override
        public SharedClients createExtension(ActorSystem<?> system) {
          return new SharedClients(system);
        }
      };

  private final ActorSystem<?> system;
  private final Executor blocking;
  private final Map<String, CompletableFuture<MemdiClient>> clients = new ConcurrentHashMap<>();
  private final Set<List<String>> used = ConcurrentHashMap.newKeySet();

  private SharedClients(ActorSystem<?> system) {
    this.system = system;
    this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  static SharedClients get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  CompletionStage<KeyValues> keyspace(String url, String name) {
    return clients
        .compute(
            url, (same, old) -> old == null || old.isCompletedExceptionally() ? connect(url) : old)
        .thenApplyAsync(client -> client.keyspace(name), blocking);
  }

  private CompletableFuture<MemdiClient> connect(String url) {
    var client = CompletableFuture.supplyAsync(() -> MemdiClient.connect(url), blocking);
    var unusedStage =
        client.thenAcceptBoth(system.getWhenTerminated(), (open, done) -> open.close());
    return client;
  }

  boolean isFirstUseOf(String url, String keyspace) {
    return used.add(List.of(url, keyspace));
  }
}
