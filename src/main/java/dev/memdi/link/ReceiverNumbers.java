package dev.memdi.link;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The numbers that replace the paths of receivers on one link. References to actors of other nodes
 * mostly have the hash code 0, so they can't be the keys of a hash map. Not thread-safe.
 */
final class ReceiverNumbers {
  /** The maximum number of receivers of a link. */
  static final int MAX = 10_000;

  /** The fields by which two references are equal. */
  private record Identity(ActorPath path, int uid) {
    static Identity of(ActorRef<?> receiver) {
      return new Identity(receiver.path(), receiver.path().uid());
    }
  }

  private final Map<Identity, Integer> numbers = new HashMap<>();
  private final IdentityHashMap<ActorRef<?>, Integer> sameObjects = new IdentityHashMap<>();

  /** Empty if the receiver has none yet. */
  OptionalInt of(ActorRef<?> receiver) {
    Integer known = sameObjects.get(receiver);
    if (known != null) {
      return OptionalInt.of(known);
    }
    Integer number = numbers.get(Identity.of(receiver));
    if (number == null) {
      return OptionalInt.empty();
    }
    remember(receiver, number);
    return OptionalInt.of(number);
  }

  /** Gives the next number to a receiver that has none. */
  void add(ActorRef<?> receiver) {
    int number = numbers.size();
    numbers.put(Identity.of(receiver), number);
    remember(receiver, number);
  }

  private void remember(ActorRef<?> receiver, int number) {
    if (sameObjects.size() == MAX) {
      sameObjects.clear();
    }
    sameObjects.put(receiver, number);
  }

  int next() {
    return numbers.size();
  }

  /** Whether the receiver has a number, or can get one. */
  boolean takes(ActorRef<?> receiver) {
    return of(receiver).isPresent() || (numbers.size() < MAX && !isShortLived(receiver.path()));
  }

  /**
   * Numbers are never freed, so the actors of single requests get none, and use Pekko remoting.
   * They are anonymous ({@code $a}) or temporary. A message adapter ({@code $$a}) lives as long as
   * its parent.
   */
  private static boolean isShortLived(ActorPath path) {
    for (ActorPath at = path; !at.equals(at.root()); at = at.parent()) {
      String name = at.name();
      if (name.contains("$") && !name.startsWith("$$")) {
        return true;
      }
    }
    return false;
  }
}
