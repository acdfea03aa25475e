package dev.memdi.cluster.transport;

import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Creates references to actors of other nodes from their paths. Each message finds the actor that
 * has the path when it arrives, whether or not there was one when an earlier message arrived.
 *
 * <p>References that Pekko resolves from a path don't promise that. A message that arrives before
 * the actor exists is counted for a dead reference with the same path. A minute later the receiving
 * node advertises that reference for compression, the sender uses its number in place of the path,
 * and from then on every message is lost without an error. An {@link ActorSelection} is addressed
 * to the root of the other node's actors, which always exists.
 */
public final class ActorLocator {
  private final Relays relays;
  private final org.apache.pekko.actor.ActorSystem system;
  private final ActorRefResolver resolver;

  public ActorLocator(ActorSystem<?> system) {
    this.system = Adapter.toClassic(system);
    this.resolver = ActorRefResolver.get(system);
    this.relays = Relays.of(system);
  }

  /**
   * The actor with that path on the node at {@code address}. On this node, the reference is valid
   * only as long as the actor lives that has the path now.
   *
   * @param address {@code host:port}
   * @param path starts with {@code /system} or {@code /user}
   */
  public <T> ActorRef<T> actorAt(String address, String path) {
    ActorRef<T> resolved =
        resolver.resolveActorRef("pekko://" + system.name() + "@" + address + path);
    if (!resolved.path().address().hasGlobalScope()) {
      return resolved;
    }
    ActorSelection selection = system.actorSelection(resolved.path());
    return relays.reference(resolved, selection::tell);
  }

  /** Whether a reference is to an actor of this node that has stopped, or never was there. */
  public static boolean hasEnded(ActorRef<?> ref) {
    return ((InternalActorRef) Adapter.toClassic(ref)).isTerminated();
  }
}
