package dev.memdi.testing;

import com.typesafe.config.Config;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.NodeMessageQueue;
import org.apache.pekko.dispatch.ProducesMessageQueue;
import org.apache.pekko.dispatch.UnboundedMessageQueueSemantics;
import scala.Option;

/** A mailbox that counts the messages to all actors that have one. */
public final class CountingMailbox
    implements MailboxType, ProducesMessageQueue<CountingMailbox.Queue> {
  /** Makes it the default of typed and classic actors. */
  public static final String SETTINGS =
      """
      pekko.actor.default-mailbox.mailbox-type = dev.memdi.testing.CountingMailbox
      pekko.actor.typed.default-mailbox.mailbox-type = dev.memdi.testing.CountingMailbox
      """;

  private static final LongAdder MESSAGES = new LongAdder();

  /** The constructor that Pekko calls. */
  public CountingMailbox(ActorSystem.Settings settings, Config config) {}

  public static long messages() {
    return MESSAGES.sum();
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    return new Queue();
  }

  /** The queue of one actor. */
  public static final class Queue implements MessageQueue, UnboundedMessageQueueSemantics {
    private final MessageQueue queue = new NodeMessageQueue();

    @Override
    public void enqueue(ActorRef receiver, Envelope message) {
      MESSAGES.increment();
      queue.enqueue(receiver, message);
    }

    @Override
    public Envelope dequeue() {
      return queue.dequeue();
    }

    @Override
    public int numberOfMessages() {
      return queue.numberOfMessages();
    }

    @Override
    public boolean hasMessages() {
      return queue.hasMessages();
    }

    @Override
    public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
      queue.cleanUp(owner, deadLetters);
    }
  }
}
