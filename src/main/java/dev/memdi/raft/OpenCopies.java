package dev.memdi.raft;

import dev.memdi.raft.environment.ReplicaEnvironment;
import dev.memdi.store.Store;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The copies of a replica's state that edges are reading. Each has a {@link SnapshotExporter}. A
 * replicator has no other child actors.
 */
final class OpenCopies {
  /** A copy may grow to the size of the table, if it is open for long and every key changes. */
  static final int MOST = 4;

  private final ActorContext<Replicator.Command> context;
  private final ReplicaEnvironment environment;
  private final int shard;

  OpenCopies(ActorContext<Replicator.Command> context, ReplicaEnvironment environment, int shard) {
    this.context = context;
    this.environment = environment;
    this.shard = shard;
  }

  /** Starts a copy once a linearizable read is possible. */
  ReadQueue.Waiting asked(Replicator.OpenSnapshot asked) {
    return new ReadQueue.Waiting() {
      @Override
      public void serve(ActorRef<Store.Command> store, long shardTime) {
        open(asked, store, shardTime);
      }

      @Override
      public void reject(LongFunction<RejectedBurst> rejection) {
        asked.rejectTo().tell(rejection.apply(asked.number()));
      }
    };
  }

  private void open(Replicator.OpenSnapshot asked, ActorRef<Store.Command> store, long shardTime) {
    if (context.getChildren().size() >= MOST) {
      asked
          .rejectTo()
          .tell(new RejectedBurst(shard, asked.number(), new RejectedBurst.Reason.Busy()));
      return;
    }
    context.spawnAnonymous(
        SnapshotExporter.create(
            environment.post(),
            environment.raft().snapshot().chunkBytes(),
            shardTime,
            SnapshotExporter.LONGEST,
            store,
            asked.replyTo()));
  }
}
