package dev.memdi.routing.generation;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Refusal;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardCopy;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * The open snapshots of all shards of a keyspace, from one point in time.
 *
 * @param keyspace with the shards that the snapshots are of. Others may serve by now
 */
public record GenerationSnapshots(Keyspace keyspace, List<ShardCopy> copies) {
  /** Like {@link Router#copyAll}, for a caller that needs the numbers of the shards. */
  public static void open(
      Router router,
      Duration timeout,
      Consumer<GenerationSnapshots> whenOpen,
      Consumer<Refusal> whenRefused) {
    Router pinned = router.pinned();
    Keyspace keyspace = pinned.keyspace();
    pinned.copyAll(
        timeout,
        copies -> whenOpen.accept(new GenerationSnapshots(keyspace, copies)),
        refusal -> {
          if (router.keyspace().first() > keyspace.first()) { // a successor serves by now
            open(router, timeout, whenOpen, whenRefused);
          } else {
            whenRefused.accept(refusal);
          }
        });
  }

  public void close() {
    copies.forEach(ShardCopy::close);
  }
}
