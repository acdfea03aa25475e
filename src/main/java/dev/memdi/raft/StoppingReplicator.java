package dev.memdi.raft;

import dev.memdi.raft.storage.LogWriter;
import dev.memdi.raft.storage.SnapshotNotSavedException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * A replicator of a node that stops cleanly. It sends nothing more, so it acknowledges nothing
 * after its log is marked as complete.
 */
final class StoppingReplicator {
  private final Optional<LogWriter> log;
  private final ActorRef<ShardReplica.Settled> replyTo;
  private final int shard;
  private final Supplier<Behavior<Replicator.Command>> suspended;
  private boolean told;

  private StoppingReplicator(
      Optional<LogWriter> log,
      ActorRef<ShardReplica.Settled> replyTo,
      int shard,
      Supplier<Behavior<Replicator.Command>> suspended) {
    this.log = log;
    this.replyTo = replyTo;
    this.shard = shard;
    this.suspended = suspended;
  }

  /**
   * @param log empty if replicas are only in memory
   * @param suspended the behavior if the replica has to start again after all
   */
  static Behavior<Replicator.Command> create(
      Optional<LogWriter> log,
      ActorRef<ShardReplica.Settled> replyTo,
      int shard,
      Supplier<Behavior<Replicator.Command>> suspended) {
    StoppingReplicator settling = new StoppingReplicator(log, replyTo, shard, suspended);
    log.ifPresent(LogWriter::settle);
    settling.writeNext();
    return Behaviors.receiveMessage(settling::on);
  }

  private Behavior<Replicator.Command> on(Replicator.Command command) {
    if (command instanceof Replicator.Suspend) {
      return suspended.get();
    }
    if (command instanceof Replicator.Logged logged && log.isPresent()) {
      try {
        var _ = log.get().durable(logged.reply());
      } catch (SnapshotNotSavedException e) {
        tell(); // nothing more is written: this stop is like a crash
        return Behaviors.same();
      }
      writeNext();
    }
    return Behaviors.same();
  }

  private void writeNext() {
    log.ifPresent(writer -> {
      while (writer.writeNext().isPresent()) {
        // for batches without a change; the effects that waited are dropped
      }
    });
    if (log.map(LogWriter::isIdle).orElse(true)) {
      tell();
    }
  }

  private void tell() {
    if (!told) {
      told = true;
      replyTo.tell(new ShardReplica.Settled(shard));
    }
  }
}
