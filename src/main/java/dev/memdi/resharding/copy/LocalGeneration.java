package dev.memdi.resharding.copy;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.raft.DirectReads;
import dev.memdi.routing.NodeRouter;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * This node's access to the shards of a generation.
 *
 * @param router does not forward to other generations
 * @param replicas one for each shard, also if this node has no replica of it
 * @param coordinator that of shard 0
 */
record LocalGeneration(
    NodeRouter router, List<DirectReads> replicas, ActorRef<CoordinatorActor.Command> coordinator) {
  ShardGeneration generation() {
    return ShardGeneration.of(router.keyspace());
  }

  /** The shards that this node leads, counted within the generation. */
  List<Integer> ledShards() {
    return IntStream.range(0, replicas.size())
        .filter(shard -> replicas.get(shard).leads())
        .boxed()
        .toList();
  }
}
