package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the balancer has heard. It is kept in memory only, and each balancer starts without any.
 *
 * @param since when this balancer started
 * @param nodes what it heard of each node, by name
 */
public record PlacementReports(long since, SortedMap<String, Heard> nodes) {
  /**
   * What was heard of a node.
   *
   * @param count how many reports
   * @param at when the last one came
   */
  public record Heard(int count, long at, PlacementReport last) {}

  /** Of a balancer that starts. */
  public static PlacementReports startingAt(long now) {
    return new PlacementReports(now, Collections.emptySortedMap());
  }

  /** With reports that have just come. */
  public PlacementReports with(Collection<PlacementReport> reports, long now) {
    SortedMap<String, Heard> next = new TreeMap<>(nodes);
    for (PlacementReport report : reports) {
      Heard before = next.get(report.node());
      next.put(report.node(), new Heard(before == null ? 1 : before.count + 1, now, report));
    }
    return new PlacementReports(since, Collections.unmodifiableSortedMap(next));
  }

  /** Whether that node has reported lately. */
  boolean hasHeard(String node, PlacementSettings settings, long now) {
    Heard heard = nodes.get(node);
    return heard != null && now - heard.at() < settings.silentMillis();
  }

  /**
   * When there was last a sign that a node lives. Joining and stopping in order are such signs;
   * what others say about a node is none.
   */
  long lastSign(CatalogNode node) {
    Heard heard = nodes.get(node.name());
    boolean own = node.state() == State.IN || node.state() == State.RESTARTING;
    return Math.max(own ? node.since() : Long.MIN_VALUE, heard == null ? since : heard.at());
  }

  /**
   * What the catalog should say about since when a node has been silent, for the balancers to come;
   * 0 if it is heard. Of a node that this balancer has never heard, an earlier one may know more.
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
