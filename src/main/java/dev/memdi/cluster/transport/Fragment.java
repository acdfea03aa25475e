package dev.memdi.cluster.transport;

import dev.memdi.api.Bytes;
import org.apache.pekko.actor.typed.ActorRef;

/** A message between a {@link FragmentSender} and a {@link FragmentReceiver}. */
public sealed interface Fragment extends LargeMessageReceiver.Command {
  /**
   * What all fragments of a message share.
   *
   * @param from an actor of the sending node
   * @param length of the encoded message; 0 while it is encoded
   */
  record Header(
      long id, ActorRef<?> from, ActorRef<?> to, int serializer, String manifest, int length) {}

  record Data(Header header, int offset, Bytes bytes) implements Fragment {}

  /**
   * Follows the sent fragments on their stream. So what the receiver lacks by then is lost, however
   * slow the network is.
   *
   * @param round how often the sender has resent fragments, counted from 1
   */
  record Probe(Header header, int sent, int round) implements Fragment {}

  /**
   * The answer to both.
   *
   * @param received the bytes that have arrived, or one of the constants
   * @param lossIn the round of a probe that has found a loss, or 0
   */
  record Receipt(long id, int received, int lossIn) implements Fragment {
    /** The receiver has no memory for the message yet. */
    static final int WAIT = -1;

    /** The receiver has passed the message on, or has dropped it. */
    static final int ENDED = -2;
  }
}
