package dev.memdi.node.shard;

import dev.memdi.api.codec.Allowance;
import dev.memdi.cluster.transport.MessageSender;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.store.AnswerDelivery;
import org.apache.pekko.actor.typed.ActorRef;

/** Delivers the answers of stores and coordinators over the node's transport. */
record SentAnswers(MessageSender sender, MemoryAccount account) implements AnswerDelivery {
  @Override
  public <T> void deliver(ActorRef<T> to, T message, int sizeEstimate) {
    sender.send(to, message, sizeEstimate);
  }

  @Override
  public boolean ignores(ActorRef<?> requester, long allowance) {
    return isHuge(allowance, account) && lacksMemory(sender.bytesInFlight(requester), account);
  }

  /** An edge reserves memory for several answers only up to this sum. */
  static boolean isHuge(long bytes, MemoryAccount account) {
    return bytes > account.rules().heap() / 40 && bytes != Allowance.ANY;
  }

  /**
   * While a huge answer is on its way, a request for another is a duplicate, or follows a timeout.
   * Their answers would pile up here. A huge script leaves no space for their copies.
   */
  static boolean lacksMemory(long inFlight, MemoryAccount account) {
    return isHuge(inFlight, account)
        || account.child(Use.SCRIPTS).used() > account.rules().total() / 6;
  }
}
