package dev.memdi.cluster.discovery;

import dev.memdi.cluster.admission.Handshake;
import dev.memdi.cluster.admission.Outsiders;
import dev.memdi.config.Address;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides how nodes with the data of one cluster get into one membership. It asks them in rounds
 * whether they are in a cluster, and counts only answers that stay the same. So the usual ways to
 * join come first.
 */
final class RejoinPlan {
  /** An answer counts after this many rounds in a row. */
  static final int STEADY = 2;

  /** A start takes fewer rounds. */
  static final int OVERDUE = 5;

  sealed interface Step {}

  record Wait() implements Step {}

  /** This node is in no cluster, and joins theirs. */
  record Join(List<Address> members) implements Step {}

  /** This node is in a cluster, and they are in another one. */
  record Merge(List<Address> members) implements Step {}

  /** This node starts a cluster, which the others then join. */
  record Begin() implements Step {}

  private record Run(Handshake node, boolean isMember, int rounds) {}

  private final Address self;
  private final boolean holdsData;
  private SortedMap<Address, Run> runs = new TreeMap<>(Address.ORDER);

  RejoinPlan(Address self, boolean holdsData) {
    this.self = self;
    this.holdsData = holdsData;
  }

  /**
   * Ends a round.
   *
   * @param answers whether each node that has answered is in a cluster
   */
  Step next(boolean isMember, Outsiders outsiders, Map<Address, Boolean> answers) {
    SortedMap<Address, Run> before = runs;
    runs = new TreeMap<>(Address.ORDER);
    for (Handshake node : outsiders.nodes()) {
      Address.parse(node.address())
          .ifPresent(address -> {
            Boolean answer = answers.get(address);
            Run last = before.get(address);
            if (answer != null) {
              int rounds = last != null && last.isMember() == answer ? last.rounds() : 0;
              runs.put(address, new Run(node, answer, Math.min(rounds + 1, OVERDUE)));
            }
          });
    }

    List<Address> members =
        runs.entrySet().stream()
            .filter(run -> run.getValue().isMember() && run.getValue().rounds() >= STEADY)
            .map(Map.Entry::getKey)
            .toList();
    if (!members.isEmpty()) {
      return isMember ? new Merge(members) : new Join(members);
    }
    return !isMember && begins(outsiders.holders()) ? new Begin() : new Wait();
  }

  /**
   * The first of a majority begins. If no node is missing, the seeds or the discovery start the
   * cluster.
   */
  private boolean begins(int holders) {
    List<Map.Entry<Address, Run>> others =
        runs.entrySet().stream().filter(run -> run.getValue().node().holdsData()).toList();
    int returned = others.size() + 1;
    return holdsData
        && returned > holders / 2
        && returned < holders
        && runs.values().stream().noneMatch(Run::isMember)
        && others.stream()
            .allMatch(run ->
                run.getValue().rounds() >= STEADY && Address.ORDER.compare(self, run.getKey()) < 0);
  }

  /** The nodes that have been running outside of this node's cluster for too long. */
  List<Handshake> overdue() {
    return runs.values().stream().filter(run -> run.rounds() >= OVERDUE).map(Run::node).toList();
  }
}
