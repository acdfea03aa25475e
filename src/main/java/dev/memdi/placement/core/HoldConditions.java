package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Cause;
import dev.memdi.placement.core.Decision.Hold;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds reasons to move nothing at all: too few reports, or too many silent nodes at once. */
final class HoldConditions {
  private static final long AT_ONCE_MILLIS = 60_000;

  private HoldConditions() {}

  static Optional<Decision> of(Situation situation, PlacementReports reports) {
    return unheard(situation, reports).or(() -> fallenSilent(situation));
  }

  private static Optional<Decision> unheard(Situation situation, PlacementReports reports) {
    for (PlacedNode node : situation.nodes.values()) {
      if (node.node.since() > reports.since()) {
        continue; // it joined later, and gets no replicas before it has reported
      }
      PlacementReports.Heard heard = reports.nodes().get(node.name());
      int count = heard == null ? 0 : heard.count();
      if (!situation.rules.hasHeardEnough(count, node.isSilent())) {
        return hold(
            Cause.BLIND,
            "%s has sent %d of 2 reports to this balancer".formatted(node.name(), count));
      }
    }
    return Optional.empty();
  }

  private static Optional<Decision> fallenSilent(Situation situation) {
    List<PlacedNode> holders =
        situation.nodes.values().stream()
            .filter(node -> node.isAssigned() && node.node.state() != State.REPLACED)
            .toList();
    if (holders.stream().noneMatch(PlacedNode::isOverdue)) {
      return Optional.empty();
    }
    int max = maxAtOnce(holders);
    if (situation.rules.isPanic(max, holders.size())) {
      return hold(
          Cause.PANIC, "%d of %d nodes fell silent within a minute".formatted(max, holders.size()));
    }
    List<String> zones = holders.stream().map(node -> node.node.zone()).distinct().toList();
    for (String zone : zones) {
      List<PlacedNode> inZone =
          holders.stream().filter(node -> node.node.zone().equals(zone)).toList();
      // A zone with one node is that node, and its death is an ordinary one.
      if (inZone.size() > 1
          && maxAtOnce(inZone) == inZone.size()
          && situation.rules.isPanic(inZone.size(), inZone.size())) {
        return hold(
            Cause.PANIC, "all %d nodes of zone %s fell silent".formatted(inZone.size(), zone));
      }
    }
    return Optional.empty();
  }

  /** The largest number of nodes that fell silent within one minute and still are. */
  private static int maxAtOnce(Collection<PlacedNode> nodes) {
    List<PlacedNode> silent =
        nodes.stream()
            .filter(PlacedNode::isOverdue)
            .sorted(Comparator.comparingLong(node -> node.quietMillis))
            .toList();
    int max = 0;
    int first = 0;
    for (int last = 0; last < silent.size(); last++) {
      while (silent.get(last).quietMillis - silent.get(first).quietMillis > AT_ONCE_MILLIS) {
        first++;
      }
      max = Math.max(max, last - first + 1);
    }
    return max;
  }

  private static Optional<Decision> hold(Cause cause, String detail) {
    return Optional.of(new Hold(cause, detail, List.of()));
  }
}
