package dev.memdi.cluster.discovery;

import dev.memdi.cluster.transport.ProbeConnection.Event;
import dev.memdi.cluster.transport.ProbeConnection.Failure;
import dev.memdi.config.Address;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The seeds that have reported that they are in a cluster. A report counts until the seed reports
 * otherwise or its port refuses connections, which shows that its process has ended. A seed that
 * falls silent may still be in its cluster.
 */
final class MemberSeeds {
  private final Set<Address> members = new TreeSet<>(Address.ORDER);
  private final Set<Address> silent = new TreeSet<>(Address.ORDER);

  void hear(MembershipProbe.Answer answer) {
    if (answer.isMember()) {
      members.add(answer.node());
    } else {
      members.remove(answer.node());
    }
  }

  /**
   * @param answers the result of a connection to each seed
   */
  void probed(Map<Address, Event> answers) {
    silent.clear();
    answers.forEach((seed, answer) -> {
      if (answer instanceof Event.Failed(Failure failure) && failure == Failure.REFUSED) {
        members.remove(seed);
      } else if (!(answer instanceof Event.Opened)) {
        silent.add(seed);
      }
    });
  }

  /** Forgets all other seeds. */
  void retain(Collection<Address> seeds) {
    members.retainAll(seeds);
  }

  Set<Address> all() {
    return Collections.unmodifiableSet(members);
  }

  /** Advice for the operator, as a line of a report; empty if there are none. */
  String text() {
    if (members.isEmpty()) {
      return "";
    }
    List<String> gone = members.stream().filter(silent::contains).map(Address::toString).toList();
    return "\n  seeds in a cluster that does not let this node in: "
        + members
        + "; they are busy, or wait for a member: memdi status at one of them shows which"
        + (gone.isEmpty()
            ? ""
            : "; if %s is gone for good, restart this node".formatted(String.join(" and ", gone)));
  }
}
