package dev.memdi.raft.maintenance;

import dev.memdi.raft.core.Message;

/**
 * Decides what a follower does whose heap can't hold a snapshot beside its old table. It deletes
 * its replica, and the leader adds it again as a learner, as after the loss of a disk.
 *
 * <p>That loses no committed write, since a majority without this follower has committed all that
 * the snapshot has. But the shard needs that majority to remove the old member. So the follower
 * first stays silent. A leader that keeps sending for several election timeouts has a majority
 * without it. If a later term begins instead, the shard may need the follower, which then loads the
 * snapshot if its heap can hold it at all.
 */
public final class TableReplacement {
  /** What to do with a message of a leader. */
  public enum Action {
    RECEIVE,
    IGNORE,
    DELETE_REPLICA
  }

  private static final int TIMEOUTS = 3;
  private static final long NOT_SILENT = -1;

  private long silentInTerm = NOT_SILENT;
  private long silentSince; // by the leader's clock
  private boolean isNeeded; // until it has a snapshot

  /**
   * @param lacksMemory whether the snapshot does not fit, and deleting the old table would help
   * @param quorumNanos the silence of a majority after which a leader steps down
   */
  public Action on(Message.FromLeader message, boolean lacksMemory, long quorumNanos) {
    long sentAt = message.sentAt();
    if (silentInTerm == NOT_SILENT) {
      if (!lacksMemory || isNeeded || !(message instanceof Message.SnapshotChunk)) {
        return Action.RECEIVE;
      }
      silentInTerm = message.term();
      silentSince = sentAt;
    } else if (message.term() > silentInTerm) {
      silentInTerm = NOT_SILENT;
      isNeeded = true;
      return Action.RECEIVE;
    } else if (!lacksMemory && message.term() == silentInTerm) {
      silentInTerm = NOT_SILENT; // other replicas or a backup have freed memory
      return Action.RECEIVE;
    }
    return message.term() == silentInTerm && sentAt - silentSince > TIMEOUTS * quorumNanos
        ? Action.DELETE_REPLICA
        : Action.IGNORE;
  }

  /** The snapshot would end the node, which helps no shard that needs this follower. */
  public void exceedsHeap() {
    isNeeded = false;
  }

  /** The follower has installed a snapshot. */
  public void installed() {
    isNeeded = false;
  }
}
