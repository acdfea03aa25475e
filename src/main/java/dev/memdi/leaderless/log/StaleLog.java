package dev.memdi.leaderless.log;

import dev.memdi.durable.DurableLog;
import dev.memdi.durable.journal.Chunked;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Notes in a partition's log that it lacks writes. The node has acknowledged them while it had the
 * keyspace in memory. So the replica must catch up before it counts in a quorum or answers reads.
 */
public final class StaleLog {
  private StaleLog() {}

  /** The actor calls {@code whenNoted} when the note is durable, and stops. */
  public static Behavior<PartitionLogMessage> mark(
      String name, DurableLog.Plugins plugins, Runnable whenNoted) {
    // opening a log with async durability writes this note, as its tail may get lost
    PartitionStorage async = new PartitionStorage(name, plugins, false, () -> Long.MAX_VALUE);
    return Behaviors.setup(context -> {
      context.spawn(LogOpener.create(async, context.getSelf(), false), "log-opener");
      return Behaviors.receiveMessage(message -> {
        if (message instanceof PartitionLogMessage.Opened opened) {
          opened.found().chunks().ifPresent(Chunked.Chunks::release);
          whenNoted.run();
          return Behaviors.stopped();
        }
        return Behaviors.same();
      });
    });
  }
}
