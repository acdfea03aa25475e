package dev.memdi.admin;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Exchanges the shard sizes of full nodes. A leader can't derive them for a follower that also
 * holds other shards. A full node repeats its report at each tick, and reports expire, so a lost
 * message does no lasting harm.
 */
final class FullNodes {
  /** A report counts for this many ticks. */
  static final int TICKS = 3;

  private final NodeId self;
  private final NodeReport board;
  private final NodeRefs refs;
  private final SortedMap<String, Integer> ticksLeft = new TreeMap<>();
  private final SortedMap<String, Map<Integer, Long>> reports = new TreeMap<>();

  FullNodes(NodeId self, NodeReport board, NodeRefs refs) {
    this.self = self;
    this.board = board;
    this.refs = refs;
  }

  void reported(Administrator.MemoryFull report) {
    ticksLeft.put(report.node().name(), TICKS);
    reports.put(report.node().name(), report.bytes());
    board.fullNodes(reports);
  }

  /** Whether a report has still to end. */
  boolean needsTicks() {
    return !ticksLeft.isEmpty();
  }

  void tick(ClusterView view) {
    ticksLeft.replaceAll((_, left) -> left - 1);
    if (ticksLeft.values().removeIf(left -> left == 0)) {
      reports.keySet().retainAll(ticksLeft.keySet());
      board.fullNodes(reports);
    }
    Map<Integer, Long> own = board.sharesIfFull();
    if (!own.isEmpty()) {
      view.nodes().stream()
          .filter(node -> !node.id().equals(self) && node.level() >= ClusterView.Node.FINDINGS)
          .forEach(node ->
              refs.administrator(node.address()).tell(new Administrator.MemoryFull(self, own)));
    }
  }
}
