package dev.memdi.node.shard;

import dev.memdi.api.Keyspace;
import dev.memdi.routing.Router;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routers of the created keyspaces that can be used, and those of leaderless ones.
 *
 * @param forClients the created keyspaces with leaders
 * @param leaderless the leaderless keyspaces, both configured and created
 * @param sequencer the sequencer's keyspace ({@link Keyspace#REFEREE}), if it exists
 */
public record UsableRouters(
    List<Router> forClients, List<Router> leaderless, Optional<Router> sequencer) {
  /**
   * @param configured the leaderless ones in the configuration
   */
  static UsableRouters of(List<Router> configured, List<Router> created) {
    return new UsableRouters(
        created.stream()
            .filter(router -> !isSequencer(router) && !router.keyspace().isLeaderless())
            .toList(),
        Stream.concat(
                configured.stream(),
                created.stream().filter(router -> router.keyspace().isLeaderless()))
            .toList(),
        created.stream().filter(UsableRouters::isSequencer).findFirst());
  }

  private static boolean isSequencer(Router router) {
    return router.keyspace().name().equals(Keyspace.REFEREE);
  }
}
