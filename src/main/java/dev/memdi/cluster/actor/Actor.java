package dev.memdi.cluster.actor;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** An actor with state. All its messages go to one method, usually to an exhaustive switch. */
public abstract class Actor<T> extends ExtensibleBehavior<T> {
  protected final ActorContext<T> context;

  protected Actor(ActorContext<T> context) {
    this.context = context;
  }

  protected abstract Behavior<T> on(T message);

  /** Sends this actor a message, from any thread. */
  protected final void tellSelf(T message) {
    context.getSelf().tell(message);
  }

  /** A watched actor has stopped. By default, this one then fails. */
  protected Behavior<T> onTerminated(Terminated watched) {
    return Behaviors.unhandled();
  }

  /** This actor has stopped. */
  protected void onStop() {}

  @Override
  public final Behavior<T> receive(TypedActorContext<T> same, T message) {
    return on(message);
  }

  @Override
  public final Behavior<T> receiveSignal(TypedActorContext<T> same, Signal signal) {
    if (signal instanceof PostStop) {
      onStop();
    }
    return signal instanceof Terminated watched ? onTerminated(watched) : Behaviors.unhandled();
  }
}
