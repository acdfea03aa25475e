package dev.memdi.store;

import org.apache.pekko.actor.typed.ActorRef;

/** Delivers answers as ordinary messages. */
public final class DirectDelivery implements AnswerDelivery {
  @Override
  public <T> void deliver(ActorRef<T> to, T message, int sizeEstimate) {
    to.tell(message);
  }
}
