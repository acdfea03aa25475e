package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.resharding.SpaceReport;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Exchanges the reports of full nodes. A leader can't derive the shard sizes of a follower that
 * also holds other shards, and it can't see a follower's disk. A full node repeats its report at
 * each tick, and reports expire, so a lost message does no lasting harm.
 */
final class FullNodes {
  /** A report counts for this many ticks. */
  static final int TICKS = 3;

  private final NodeId self;
  private final NodeReport board;
  private final NodeRefs refs;
  private final SortedMap<String, Integer> ticksLeft = new TreeMap<>();
  private final SortedMap<String, SpaceReport> reports = new TreeMap<>();
  private SpaceReport lastReport = SpaceReport.NONE;

  FullNodes(NodeId self, NodeReport board, NodeRefs refs) {
    this.self = self;
    this.board = board;
    this.refs = refs;
  }

  void reported(Administrator.Full report) {
    ticksLeft.put(report.node().name(), TICKS);
    reports.put(report.node().name(), report.shortage());
    board.fullNodes(reports);
  }

  /** Whether a report has still to end, or to be repeated. */
  boolean needsTicks() {
    return !ticksLeft.isEmpty() || !board.shortage().equals(SpaceReport.NONE);
  }

  void tick(ClusterView view) {
    ticksLeft.replaceAll((_, left) -> left - 1);
    if (ticksLeft.values().removeIf(left -> left == 0)) {
      reports.keySet().retainAll(ticksLeft.keySet());
      board.fullNodes(reports);
    }
    SpaceReport own = board.shortage();
    if (!own.equals(SpaceReport.NONE)) {
      report(own, view);
    }
  }

  /**
   * A change of the disk or a loan is reported at once, since the leaders have no estimate of it.
   * So is the end of a shortage: the last report would refuse writes until it expires.
   */
  void changed(ClusterView view) {
    SpaceReport own = board.shortage();
    boolean hasEnded = own.equals(SpaceReport.NONE) && !lastReport.equals(SpaceReport.NONE);
    if (hasEnded
        || own.diskIsFull() != lastReport.diskIsFull()
        || own.logIsFull() != lastReport.logIsFull()
        || own.loan().borrowed() != lastReport.loan().borrowed()) {
      report(own, view);
    }
  }

  private void report(SpaceReport own, ClusterView view) {
    lastReport = own;
    view.nodes().stream()
        .filter(node -> !node.id().equals(self))
        .forEach(
            node -> refs.administrator(node.address()).tell(new Administrator.Full(self, own)));
  }
}
