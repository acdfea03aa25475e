package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The reports that a balancer has received. They are in memory only, so each balancer starts
 * without any.
 *
 * @param since when this balancer started
 * @param nodes the reports of each node, by name
 * @param sick the names of the nodes that are sick now
 */
public record PlacementReports(long since, SortedMap<String, Heard> nodes, Set<String> sick) {
  /**
   * The reports of one node.
   *
   * @param count how many reports
   * @param at when the last one came
   */
  public record Heard(int count, long at, PlacementReport last) {}

  /** The reports of a balancer that starts: none. */
  public static PlacementReports startingAt(long now) {
    return new PlacementReports(now, Collections.emptySortedMap(), Set.of());
  }

  /** With reports that have just come. */
  public PlacementReports with(Collection<PlacementReport> reports, long now) {
    SortedMap<String, Heard> next = new TreeMap<>(nodes);
    for (PlacementReport report : reports) {
      Heard before = next.get(report.node());
      next.put(report.node(), new Heard(before == null ? 1 : before.count + 1, now, report));
    }
    return new PlacementReports(since, Collections.unmodifiableSortedMap(next), sick);
  }

  public PlacementReports withSick(Set<String> names) {
    return new PlacementReports(since, nodes, names);
  }

  /** Whether that node has reported lately. */
  boolean hasHeard(String node, PlacementSettings settings, long now) {
    Heard heard = nodes.get(node);
    return heard != null && now - heard.at() < settings.silentMillis();
  }

  /**
   * The time at which a node was last known to be alive: a report, a join or a graceful stop. Other
   * nodes' reports about it do not count.
   */
  long lastSign(CatalogNode node) {
    Heard heard = nodes.get(node.name());
    boolean own = node.state() == State.IN || node.state() == State.RESTARTING;
    return Math.max(own ? node.since() : Long.MIN_VALUE, heard == null ? since : heard.at());
  }

  /**
   * The start of a node's silence, to be stored for later balancers; 0 if it reports. If the node
   * has never reported to this balancer, an earlier one may know more.
   */
  public long silentSince(CatalogNode node, PlacementSettings settings, long now) {
    boolean isKnown = node.silentSince() > 0 && !nodes.containsKey(node.name());
    if (isKnown || node.state().isAway()) {
      return node.silentSince();
    }
    long last = lastSign(node);
    return now - last >= settings.silentMillis() ? last : 0;
  }
}
