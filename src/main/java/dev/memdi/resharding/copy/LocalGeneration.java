package dev.memdi.resharding.copy;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.routing.Router;
import dev.memdi.store.PublishedTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * This node's access to the shards of a generation, which are counted from 0.
 *
 * @param router does not forward to other generations
 * @param tables those of this node's present replicas
 * @param coordinator that of shard 0
 */
record LocalGeneration(
    Router router,
    IntFunction<Optional<PublishedTable>> tables,
    IntPredicate leads,
    Consumer<CoordinatorActor.Retire> coordinator) {
  ShardGeneration generation() {
    return ShardGeneration.of(router.keyspace());
  }

  List<Integer> ledShards() {
    return IntStream.range(0, router.shards()).filter(leads).boxed().toList();
  }
}
