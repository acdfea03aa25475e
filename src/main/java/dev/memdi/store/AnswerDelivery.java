package dev.memdi.store;

import dev.memdi.api.codec.Allowance;
import org.apache.pekko.actor.typed.ActorRef;

/** Delivers answers to requesters, which may be on other nodes and may get large ones. */
public interface AnswerDelivery {
  /** Uses ordinary messages, for answers that are small or stay on this node. */
  AnswerDelivery DIRECT = AnswerDelivery::tell;

  /** Sends a message of about {@code sizeEstimate} bytes. */
  <T> void deliver(ActorRef<T> to, T message, int sizeEstimate);

  /**
   * Whether this node has no memory for an answer of that {@link Allowance} now. The request is
   * then ignored, and its edge retries it.
   */
  default boolean ignores(ActorRef<?> requester, long allowance) {
    return false;
  }

  private static <T> void tell(ActorRef<T> to, T message, int sizeEstimate) {
    to.tell(message);
  }
}
