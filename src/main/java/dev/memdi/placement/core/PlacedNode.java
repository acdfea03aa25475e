package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;

/** A node during one plan: its catalog entry combined with its reports. */
final class PlacedNode {
  final CatalogNode node;

  /** The time since its last report to this balancer. */
  final long silentMillis;

  /**
   * The time for which it has been silent. If it left before this balancer started, that comes from
   * the catalog.
   */
  final long quietMillis;

  final boolean isSick;

  private final PlacementRules rules;
  private final PlacementSettings settings;
  private final boolean settled;
  private final Space reported;

  /** The space of the shards that are assigned to it. */
  private Space assignedSpace = Space.NONE;

  private Space arriving = Space.NONE;
  private int assignedShards;
  private int receiving;
  private int sending;
  private long load;

  PlacedNode(
      PlacementRules rules,
      PlacementSettings settings,
      CatalogNode node,
      PlacementReports reports,
      long now) {
    this.rules = rules;
    this.settings = settings;
    this.node = node;
    this.isSick = reports.sick().contains(node.name());
    PlacementReports.Heard heard = reports.nodes().get(node.name());
    this.silentMillis = now - reports.lastSign(node);
    this.quietMillis = heard == null ? now - knownSince(node, now - silentMillis) : silentMillis;
    this.settled =
        heard != null
            && heard.count() >= 2
            && heard.at() > node.since()
            && now - node.since() >= settings.settledMillis();
    this.reported = heard == null ? Space.NONE : heard.last().used();
  }

  /** The start of the silence of a node that has never reported to this balancer. */
  private static long knownSince(CatalogNode node, long missed) {
    if (node.silentSince() > 0) {
      return node.silentSince();
    }
    return node.state().isAway() ? node.since() : missed;
  }

  String name() {
    return node.name();
  }

  boolean isSilent() {
    return silentMillis >= settings.silentMillis();
  }

  /** Whether a report is overdue. Nodes that fail together miss their reports an interval apart. */
  boolean isOverdue() {
    return silentMillis >= settings.overdueMillis();
  }

  void assign(Space size) {
    assignedSpace = assignedSpace.plus(size);
    assignedShards++;
  }

  void expect(Space size) {
    arriving = arriving.plus(size);
    receiving++;
  }

  void send() {
    sending++;
  }

  void lead(long more) {
    load += more;
  }

  long load() {
    return load;
  }

  int shards() {
    return assignedShards;
  }

  boolean isAssigned() {
    return assignedShards > 0;
  }

  /** Whether it can get further replicas at all. */
  boolean isOpen() {
    return node.state() == State.IN && !isSilent();
  }

  /** Whether it has just joined, so that it can't receive a replica yet. */
  boolean isNew() {
    return isOpen() && !settled;
  }

  /** Whether it can receive a replica now: it takes one at a time, and none just after joining. */
  boolean isFree() {
    return isOpen() && settled && !isSick && rules.mayReceive(receiving);
  }

  /** Whether it can send a replica now, which the leader of a shard does. */
  boolean canSend() {
    return rules.maySend(sending);
  }

  /** The part of its capacity that its assigned shards take: moves in progress count as done. */
  double fill() {
    return assignedSpace.fillOf(node.capacity());
  }

  double fillWith(Space more) {
    return assignedSpace.plus(more).fillOf(node.capacity());
  }

  double fillWithout(Space less) {
    return assignedSpace.minus(less).fillOf(node.capacity());
  }

  boolean hasCapacityFor(Space more) {
    Space occupied = rules.occupied(assignedSpace, reported, arriving).plus(more);
    return occupied.fillOf(node.capacity()) < rules.fullestReceiver();
  }
}
