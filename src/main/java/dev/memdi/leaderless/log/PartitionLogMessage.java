package dev.memdi.leaderless.log;

import dev.memdi.durable.DurableLog;
import dev.memdi.engine.EngineException;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.table.layered.Delta;
import org.apache.pekko.actor.typed.ActorRef;

/** A message about a partition's log, for its actor. */
public sealed interface PartitionLogMessage extends PartitionCommand {
  /**
   * The log was read, and can be written. That happens again after each failure.
   *
   * @param complete what the log records from here on
   * @param replacesDamaged whether this is an empty log that replaces a damaged one
   */
  record Opened(
      ActorRef<DurableLog.Command<PartitionEvent>> log,
      DurableLog.Recovered<StoredPartition> found,
      StoredChange.Complete complete,
      boolean replacesDamaged)
      implements PartitionLogMessage {}

  /** The log has failed. It will be opened again. */
  record Lost() implements PartitionLogMessage {}

  /**
   * The node stops: the partition sends and saves its last writes. {@code whenDone} runs on the
   * partition's thread.
   */
  record Shutdown(Runnable whenDone) implements PartitionLogMessage {}

  record Replied(DurableLog.Reply reply) implements PartitionLogMessage {}

  /** The store has that delta, and has synced it. */
  record Flushed(Delta delta) implements PartitionLogMessage {}

  /** The storage engine has failed on another thread. */
  record EngineFailed(EngineException cause) implements PartitionLogMessage {}

  /** Time to read more of the log, or to see whether it is too large. */
  record Continue() implements PartitionLogMessage {}
}
