package dev.memdi.leaderless.log;

import dev.memdi.durable.DurableLog;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.message.PartitionCommand;
import org.apache.pekko.actor.typed.ActorRef;

/** What a partition hears of its log. */
public sealed interface PartitionLogMessage extends PartitionCommand {
  /**
   * The log was read, and can be written. That happens again after each failure.
   *
   * @param complete what the log says from here on
   * @param replacesDamaged whether an empty log has taken the place of a damaged one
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
   * The node stops: the partition answers nobody any more, and writes what it has to disk. {@code
   * whenDone} runs on the partition's thread.
   */
  record Shutdown(Runnable whenDone) implements PartitionLogMessage {}

  record Replied(DurableLog.Reply reply) implements PartitionLogMessage {}

  /** Time to read more of the log, or to see whether it is too large. */
  record Continue() implements PartitionLogMessage {}
}
