package dev.memdi.client;

import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.NodeAnswer;

/** What a node is to do, until it has an end. Thread-safe. */
sealed interface PendingCall permits PendingRequest, PendingRead {
  String keyspace();

  /** The shard that decides which node gets it; {@link ClientRequest#ANY} if any will do. */
  int shard();

  /** A node of that {@link dev.memdi.client.protocol.ClusterMap#level level} will get it. */
  void chosen(int level);

  /** What to send now. */
  ClientMessage message(long sequence, long now);

  /** The {@link dev.memdi.client.protocol.ClusterMap#level} that a node needs for it. */
  int level();

  /** Whether a node that is well answers soon, so that its silence means something. */
  boolean expectsPromptAnswer();

  boolean isExpired(long now);

  /** Whether another node may get it although one that does not answer may have done it. */
  boolean mayBeRetried();

  /** Notes that a node which will not answer may have done it. */
  void markMaybeDone();

  /**
   * A node that does not know its session has not done it. Returns whether any node may do it, now
   * without one.
   */
  boolean loseSession();

  /** Ends it with the answer of a node, unless it has ended before. */
  void end(NodeAnswer answer);

  /** Ends it, since it was certainly not done. */
  void refuse(Refusal why);

  /**
   * Ends it without an answer. The caller has other calls to look after, so it does not wait for
   * what the application does then.
   *
   * @param sent whether a node may have it
   */
  void giveUp(boolean sent, String why);
}
