package dev.memdi.client;

import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ClientMessage;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.NodeAnswer;

/** A request or a poll that has not ended yet. Thread-safe. */
sealed interface PendingCall permits PendingRequest, PendingRead {
  String keyspace();

  /** The shard that decides which node gets it; {@link ClientRequest#ANY} if any will do. */
  int shard();

  /** The message to send now. */
  ClientMessage message(long sequence, long now);

  /** Whether a healthy node answers soon, so that silence indicates a failure. */
  boolean expectsPromptAnswer();

  boolean isExpired(long now);

  /** The node that has got the call is alive, so it will answer. */
  void nodeResponds(long now);

  /** Whether another node may get the call although a silent one may have executed it. */
  boolean mayBeRetried();

  /** Notes that a node may have executed the call, and will not answer. */
  void markMaybeDone();

  /**
   * Drops the session after a node has rejected it. Returns whether the call may be sent again
   * without one.
   */
  boolean loseSession();

  /** Ends the call with the answer of a node, unless it has ended before. */
  void end(NodeAnswer answer);

  /** Ends the call, which was certainly not executed. */
  void refuse(Refusal why);

  /**
   * Ends the call without an answer. Does not wait for the application's callback, since the caller
   * has other calls to handle.
   *
   * @param sent whether a node may have received it
   */
  void giveUp(boolean sent, String why);
}
