package dev.memdi.sim.engine;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.internal.AdaptWithRegisteredMessageAdapter;
import org.apache.pekko.dispatch.Envelope;

/**
 * Delays chosen messages until it is healed, so that a test can arrange a schedule. It also sees
 * the messages within a node. Choose only those that may cross the network, since later messages
 * overtake them.
 */
public final class WithheldMessages implements Disturbance {
  /** Chooses a message by its receiver. */
  public interface Filter {
    boolean matches(SimNode node, String actor, Object message);
  }

  private final List<WithheldMessages> active;
  private final Filter filter;
  private final List<Runnable> deliveries = new ArrayList<>();

  WithheldMessages(List<WithheldMessages> active, Filter filter) {
    this.active = active;
    this.filter = filter;
  }

  boolean takes(SimNode node, ActorRef receiver, Envelope envelope) {
    Object message =
        envelope.message() instanceof AdaptWithRegisteredMessageAdapter<?> adapted
            ? adapted.msg()
            : envelope.message() instanceof AdaptMessage<?, ?> adapted && adapted.message() != null
                ? adapted.message()
                : envelope.message();
    return filter.matches(node, receiver.path().name(), message)
        && deliveries.add(() -> receiver.tell(envelope.message(), envelope.sender()));
  }

  public boolean hasAny() {
    return !deliveries.isEmpty();
  }

  /** Lets further messages pass. The withheld ones are lost, unless {@link #heal} follows. */
  public void passLaterOnes() {
    active.remove(this);
  }

  @Override
  public void heal() {
    passLaterOnes();
    deliveries.forEach(Runnable::run);
    deliveries.clear();
  }
}
