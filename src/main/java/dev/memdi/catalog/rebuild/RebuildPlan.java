package dev.memdi.catalog.rebuild;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The plan for rebuilding a lost catalog.
 *
 * @param generation the new one, higher than any that a node knows
 * @param source the node with the newest cached catalog
 */
record RebuildPlan(int generation, GenerationMessage.State source) {
  /** 2026-01-01 in seconds since 1970. */
  private static final long FIRST_SECOND = 1_767_225_600;

  private static final int HIGHEST = Integer.MAX_VALUE - Keyspaces.SYSTEM_SHARD - 1;

  /** The newest cached catalog comes first. */
  static final Comparator<GenerationMessage.State> NEWEST_FIRST =
      Comparator.comparingInt(GenerationMessage.State::cachedGeneration)
          .thenComparingLong(GenerationMessage.State::revision)
          .reversed()
          .thenComparing(GenerationMessage.State::node);

  /**
   * Numbers are seconds since the first of them. So if operators rebuild the catalogs of two parts
   * of a cluster, the later rebuild wins when the parts meet.
   */
  static RebuildPlan of(Collection<GenerationMessage.State> states, long epochMillis) {
    int highest =
        states.stream()
            .mapToInt(node -> Math.max(node.accepted(), node.promised()))
            .max()
            .orElse(0);
    long second = epochMillis / 1000 - FIRST_SECOND;
    return new RebuildPlan(
        (int) Math.min(HIGHEST, Math.max(highest + 1L, second)),
        states.stream().min(NEWEST_FIRST).orElseThrow());
  }

  /** Why a lost catalog can't be rebuilt now, if it can't. */
  static Optional<String> obstacle(
      ClusterView view, Collection<GenerationMessage.State> states, int expect) {
    if (!isMajority(view, states.stream().map(GenerationMessage.State::node).toList())) {
      return Optional.of(
          "no majority of the nodes answers, and the others may have a catalog; silent: %s. Remove"
                  .formatted(String.join(", ", silent(view, states)))
              + " those that are gone for good");
    }
    long holders = holders(view, states);
    return holders < expect
        ? Optional.of(
            "%d nodes have to answer (memdi.cluster.expect), not %d: start others in place of those"
                    .formatted(expect, holders)
                + " that are lost")
        : Optional.empty();
  }

  /** The number of these nodes that can be voters of the catalog. */
  static long holders(ClusterView view, Collection<GenerationMessage.State> states) {
    return states.stream().filter(state -> !view.isWithoutData(state.node())).count();
  }

  /** Whether these are more than half of the nodes with data. Two majorities share a node. */
  static boolean isMajority(ClusterView view, Collection<NodeId> nodes) {
    return names(nodes.stream().filter(node -> !view.isWithoutData(node))).size()
        > names(view.holders().ids()).size() / 2;
  }

  static List<String> silent(ClusterView view, Collection<GenerationMessage.State> states) {
    Set<String> silent = names(view.holders().ids());
    silent.removeAll(names(states.stream().map(GenerationMessage.State::node)));
    return List.copyOf(silent);
  }

  private static Set<String> names(Stream<NodeId> nodes) {
    return nodes.map(NodeId::name).collect(Collectors.toCollection(TreeSet::new));
  }
}
