package dev.memdi.api;

import java.util.Comparator;
import java.util.List;

/**
 * The faults that a node's links show. They show them within three seconds, long before the
 * membership does. Only a hint, and always empty for a node without links.
 *
 * @param silent the nodes that this one reaches neither directly nor through another node
 * @param broken the pairs of live nodes that can't reach each other directly
 */
@Internal
public record Reach(List<NodeId> silent, List<BrokenLink> broken) {
  public static final Reach WHOLE = new Reach(List.of(), List.of());

  public Reach {
    silent = silent.stream().sorted().toList();
    broken =
        broken.stream()
            .distinct()
            .sorted(Comparator.comparing(BrokenLink::one).thenComparing(BrokenLink::other))
            .toList();
  }

  /** Two nodes, of which {@code one} has the smaller ID. */
  public record BrokenLink(NodeId one, NodeId other) {
    public static BrokenLink between(NodeId a, NodeId b) {
      return a.compareTo(b) < 0 ? new BrokenLink(a, b) : new BrokenLink(b, a);
    }
  }

  /** Whether the node of that name is at an end of a broken link. */
  public boolean hasBrokenLink(String name) {
    return broken.stream()
        .anyMatch(link -> link.one().name().equals(name) || link.other().name().equals(name));
  }
}
