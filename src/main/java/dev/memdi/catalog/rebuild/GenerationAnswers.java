package dev.memdi.catalog.rebuild;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The generation of the catalog that each other node has reported. Decides whether a node that has
 * just started knows enough to take part.
 *
 * @param accepted only of nodes that can be reached
 */
record GenerationAnswers(NodeId self, ClusterView view, SortedMap<NodeId, Integer> accepted) {
  /** A majority follows a rebuilt catalog. So if it has answered, the others get a moment only. */
  static final Duration WITH_MAJORITY = Duration.ofSeconds(1);

  /** Nodes that are reachable but do not answer must not keep the catalog from starting. */
  static final Duration WITHOUT_MAJORITY = Duration.ofSeconds(5);

  GenerationAnswers {
    TreeMap<NodeId, Integer> reached = new TreeMap<>(accepted);
    reached.keySet().removeIf(node -> !view.reaches(node));
    accepted = Collections.unmodifiableSortedMap(reached);
  }

  static GenerationAnswers none(NodeId self) {
    return new GenerationAnswers(self, ClusterView.EMPTY, new TreeMap<>());
  }

  GenerationAnswers in(ClusterView changed) {
    return new GenerationAnswers(self, changed, accepted);
  }

  GenerationAnswers with(NodeId node, int generation) {
    TreeMap<NodeId, Integer> more = new TreeMap<>(accepted);
    more.put(node, generation);
    return new GenerationAnswers(self, view, more);
  }

  /**
   * The time after its start for which a node waits for more answers before it takes part in {@code
   * generation}. Empty if it must not, because another node takes part in a later one.
   */
  Optional<Duration> maxWait(int generation) {
    if (view.nodes().isEmpty()
        || accepted.values().stream().anyMatch(other -> other > generation)) {
      return Optional.empty();
    }
    if (others().stream().allMatch(node -> accepted.containsKey(node.id()))) {
      return Optional.of(Duration.ZERO);
    }
    TreeSet<NodeId> known = new TreeSet<>(accepted.keySet());
    known.add(self);
    return Optional.of(RebuildPlan.isMajority(view, known) ? WITH_MAJORITY : WITHOUT_MAJORITY);
  }

  /**
   * The nodes that may know of a later generation, while this one does not take part yet, and those
   * that may lack the rebuilt catalog that this one has cached.
   */
  List<ClusterView.Node> toAsk(int generation, boolean takesPart, int cachedGeneration) {
    return others().stream()
        .filter(node -> {
          Optional<Integer> known = Optional.ofNullable(accepted.get(node.id()));
          boolean isSettled = takesPart || known.filter(other -> other <= generation).isPresent();
          boolean follows =
              cachedGeneration == 0 || known.filter(other -> other >= cachedGeneration).isPresent();
          return !(isSettled && follows);
        })
        .toList();
  }

  private List<ClusterView.Node> others() {
    return view.nodes().stream()
        .filter(node -> view.reaches(node.id()) && !node.id().equals(self))
        .toList();
  }
}
