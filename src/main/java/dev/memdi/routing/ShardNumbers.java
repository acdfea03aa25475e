package dev.memdi.routing;

import dev.memdi.api.Keyspace;

/** Resolves the numbers of shards in operators' requests. */
public final class ShardNumbers {
  private ShardNumbers() {}

  /**
   * A keyspace's only shard also answers to the keyspace's first initial number, so scripts still
   * find shard 0 in a new cluster. Several shards have no such aliases: a tool that copies them one
   * by one would not notice a resharding in between.
   */
  public static int resolve(Routers routers, int shard) {
    return routers.inOrder().stream()
        .filter(router -> router.initial().first() == shard)
        .map(Router::keyspace)
        .filter(keyspace -> keyspace.shards() == 1)
        .findFirst()
        .map(Keyspace::first)
        .orElse(shard);
  }
}
