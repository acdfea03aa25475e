package dev.memdi.routing;

import dev.memdi.api.Keyspace;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The router of a keyspace with leaders. It follows the serving generation. Thread-safe. */
public final class KeyspaceRouter extends ForwardingRouter {
  private final Map<ShardGeneration, ShardRouter> generations = new ConcurrentHashMap<>();
  private volatile ShardRouter serving;

  public KeyspaceRouter(
      ShardRouter serving,
      ReshardingRules rules,
      BiConsumer<Duration, Runnable> timer,
      Consumer<ShardGeneration> whenNamed) {
    this.serving = serving;
    add(serving);
  }

  public void add(ShardRouter shards) {
    generations.put(ShardGeneration.of(shards.keyspace()), shards);
  }

  public void serve(ShardGeneration generation) {
    serving = generations.getOrDefault(generation, serving);
  }

  public void remove(ShardGeneration generation) {
    generations.remove(generation);
  }

  public void changed(Keyspace keyspace) {}

  public Optional<ShardRouter> shardsOf(ShardGeneration generation) {
    return Optional.ofNullable(generations.get(generation));
  }

  @Override
  protected Router delegate() {
    return serving;
  }

  @Override
  public Router pinned() {
    return serving;
  }

  @Override
  public Optional<Router> pinnedAt(int first) {
    return generations.values().stream()
        .filter(it -> it.keyspace().first() == first)
        .findFirst()
        .map(it -> it);
  }
}
