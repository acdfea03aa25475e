package dev.memdi.catalog.entry;

import dev.memdi.api.Seats;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The entries of shards.
 *
 * <pre>
 *   seats  the nodes that should hold the replicas
 *   lead   which of them should lead
 *   was    the assigned nodes before the last change
 *   why    its reason
 *   since  when it was decided
 * </pre>
 */
public final class AssignmentEntries {
  /** The reason of an assignment that an operator chose. */
  public static final String OPERATOR = "operator";

  private static final String ASSIGNED = "seats";
  private static final String WAS = "was";
  private static final String WHY = "why";

  private AssignmentEntries() {}

  /** The entry with another replica assignment. */
  public static CatalogEntry with(
      CatalogEntry before, Seats assignment, SortedSet<String> was, String why, long epochMillis) {
    return before
        .with(ASSIGNED, String.join(",", assignment.nodes()))
        .with("lead", assignment.lead())
        .with(WAS, String.join(",", was))
        .with(WHY, why)
        .with("since", Long.toString(epochMillis));
  }

  /** The replica assignment. If the entry names no valid leader, the first node leads. */
  public static Seats assignment(CatalogEntry shard) {
    SortedSet<String> nodes = new TreeSet<>(shard.list(ASSIGNED));
    String lead = shard.field("lead");
    return new Seats(nodes, nodes.isEmpty() || nodes.contains(lead) ? lead : nodes.first());
  }

  /** The reason of the last change; empty if that is unknown. */
  public static String why(CatalogEntry shard) {
    return shard.field(WHY);
  }

  /** The nodes that held the replicas before the last change. */
  public static SortedSet<String> before(CatalogEntry shard) {
    return new TreeSet<>(shard.list(WAS));
  }
}
