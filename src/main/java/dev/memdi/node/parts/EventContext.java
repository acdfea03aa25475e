package dev.memdi.node.parts;

import java.time.Duration;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The context of an actor, for a class that holds a part of the actor's state. The class sends its
 * own events to the actor, which passes them back on its thread.
 *
 * @param wrap turns an event into a message of the actor
 */
public record EventContext<M, E>(ActorContext<M> actor, Function<E, M> wrap) {
  /** Sends an event to the actor. Thread-safe. */
  public void tell(E event) {
    actor.getSelf().tell(wrap.apply(event));
  }

  public void tellAfter(Duration delay, E event) {
    var _ = actor.scheduleOnce(delay, actor.getSelf(), wrap.apply(event));
  }

  public void tellWhenStopped(ActorRef<?> other, E event) {
    actor.watchWith(other, wrap.apply(event));
  }
}
