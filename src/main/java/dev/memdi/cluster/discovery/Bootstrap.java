package dev.memdi.cluster.discovery;

import dev.memdi.cluster.transport.ProbeConnection.Event;
import dev.memdi.cluster.transport.ProbeConnection.Failure;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Decides which seeds the first seed asks before it starts a new cluster. If it started a second
 * cluster beside an existing one, the two would stay apart until an operator restarts this node.
 *
 * <p>So it starts a cluster only if at least half of the seeds are certainly in none: they report
 * that, or nothing listens at their ports. A seed may be in a cluster if its host name has no
 * address or its machine does not answer, because the name service or the network may be down. It
 * may also be in one if its port is open, but it reports nothing, because it may be too busy.
 *
 * <p>It starts none while a seed says that it is in one. That cluster may be slow to let this node
 * in.
 *
 * @param expect the number of nodes that are needed to serve; if one is enough, it need not find
 *     the others
 * @param patience how long to wait for seeds that can't be reached, while enough others can
 */
record Bootstrap(Address self, List<Address> seeds, int expect, Duration patience) {
  private static final Duration TURN = Duration.ofSeconds(5);

  Bootstrap {
    seeds = List.copyOf(seeds);
  }

  /**
   * The seeds to ask next. If this node is among them, it starts a cluster as soon as all others in
   * the list report that they are in none. If it is the only one, it starts a cluster at once.
   *
   * @param answers the result of a connection to each of the other seeds
   * @param members the seeds that are in a cluster, by their own report
   */
  List<Address> ask(Map<Address, Event> answers, Set<Address> members, Duration waited) {
    boolean waits = waited.compareTo(patience) < 0;
    if (lacksSeeds(answers) || !(waits || members.isEmpty())) {
      return seeds.stream().filter(seed -> !seed.equals(self)).toList();
    }
    List<Address> asked =
        seeds.stream()
            .filter(seed -> {
              Event answer = answers.get(seed);
              return answer == null || (isUnknown(answer) ? waits : !isRefusal(answer));
            })
            .toList();
    return waits ? asked : justEnough(asked, answers, waited);
  }

  /**
   * Some seeds may never report anything, for example because another program has their port. So
   * after a while, only as many are asked as have to report that they are in no cluster. They are
   * others in each turn.
   */
  private List<Address> justEnough(
      List<Address> asked, Map<Address, Event> answers, Duration waited) {
    List<Address> others = new ArrayList<>(asked);
    others.remove(self);
    long refusals = answers.values().stream().filter(Bootstrap::isRefusal).count();
    long needed = Math.max(1, needed() - 1 - refusals);
    Collections.shuffle(others, new SplittableRandom(waited.dividedBy(TURN)));
    List<Address> chosen = others.stream().limit(needed).toList();
    return asked.stream().filter(seed -> seed.equals(self) || chosen.contains(seed)).toList();
  }

  /** Whether so many seeds can't be reached that they may have a cluster without this node. */
  boolean lacksSeeds(Map<Address, Event> answers) {
    long unknown = answers.values().stream().filter(Bootstrap::isUnknown).count();
    return seeds.size() - unknown < needed();
  }

  /** The number of seeds, this one included, that must be certainly in no cluster. */
  private int needed() {
    return Math.min((seeds.size() + 1) / 2, expect);
  }

  private static boolean isUnknown(Event answer) {
    return answer instanceof Event.Failed && !isRefusal(answer);
  }

  private static boolean isRefusal(Event answer) {
    return answer instanceof Event.Failed failed && failed.failure() == Failure.REFUSED;
  }
}
