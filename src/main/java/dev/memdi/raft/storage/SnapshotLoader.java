package dev.memdi.raft.storage;

import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.journal.Chunked;
import dev.memdi.store.ShardSnapshot;
import dev.memdi.store.SnapshotAssembler;
import dev.memdi.table.layered.ReplicaStores;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Reads the snapshot at the start of a log, checks it, and builds its table. It runs beside the
 * data path, so the shards of a node load on all cores, and those that serve don't wait for it.
 */
public final class SnapshotLoader {
  /** Loads one more chunk. A loader can be stopped between two. */
  public record Next() {}

  private SnapshotLoader() {}

  /** The loader calls {@code whenLoaded} on its own thread. It stops by itself only if it fails. */
  public static Behavior<Next> create(
      int shard,
      Optional<ReplicaStores> engine,
      Chunked.Chunks chunks,
      RecoveryProgress progress,
      Consumer<ShardSnapshot> whenLoaded) {
    return Behaviors.setup(context -> {
      SnapshotAssembler assembler = new SnapshotAssembler(shard, engine);
      context.getSelf().tell(new Next());
      return Behaviors.receive(Next.class)
          .onAnyMessage(next -> {
            if (assembler.next() < chunks.count()) {
              progress.at(RecoveryProgress.Phase.LOADING, assembler.next(), chunks.count());
              assembler.add(chunks.chunk(assembler.next()));
              context.getSelf().tell(next);
            } else {
              whenLoaded.accept(assembler.snapshot());
            }
            return Behaviors.same();
          })
          .onSignal(
              PostStop.class,
              _ -> {
                chunks.release();
                return Behaviors.same();
              })
          .build();
    });
  }
}
