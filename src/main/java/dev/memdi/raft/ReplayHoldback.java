package dev.memdi.raft;

import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.store.PublishedTable;

/**
 * Keeps a restarted follower from acknowledging entries while its store replays the recovered log.
 * The leader would take it for caught up and transfer its leadership, and all clients of the shard
 * would wait for the replay. To Raft, these acknowledgements are lost messages.
 *
 * <p>A replica that has voted since its start does acknowledge, because the leader may need it for
 * a majority.
 */
final class ReplayHoldback {
  private final PublishedTable table;
  private final long recoveredIndex;
  private final long recoveredTerm;

  /**
   * @param recovered the replica as it has started
   */
  ReplayHoldback(PublishedTable table, RaftCore recovered) {
    this.table = table;
    this.recoveredIndex = recovered.log().lastIndex();
    this.recoveredTerm = recovered.term();
  }

  /** Whether the replica must not send this message now. */
  boolean drops(Message message, RaftCore core) {
    return message instanceof Message.Appended
        && table.isReplayingFrom(recoveredIndex)
        && (core.term() == recoveredTerm || core.vote().isEmpty());
  }
}
