package dev.memdi.sim;

import dev.memdi.api.NodeId;
import dev.memdi.api.Reach;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replaces the verdicts of the nodes' links, which are not simulated, and is as late as they are.
 * No message is relayed. So a cluster gets over a broken link only by moving its leaders.
 */
final class SimLinks {
  static final Duration INTERVAL = Duration.ofMillis(250);

  private static final long SILENT_AFTER = Duration.ofMillis(2_200).toNanos();
  private static final long BROKEN_AFTER = Duration.ofMillis(3_400).toNanos();

  private final World world;
  private final List<SimNode> starved = new ArrayList<>();
  private Map<Reach.BrokenLink, Long> downSince = new HashMap<>();
  private SortedMap<NodeId, Reach> verdicts = new TreeMap<>();

  SimLinks(World world) {
    this.world = world;
  }

  Reach reachOf(NodeId node) {
    return verdicts.getOrDefault(node, Reach.WHOLE);
  }

  /** Returns the members whose verdict has changed. */
  List<NodeId> check(SortedMap<NodeId, SimNode> members) {
    Map<Reach.BrokenLink, Long> down = new HashMap<>();
    members.forEach((one, a) ->
        members
            .headMap(one)
            .forEach((other, b) -> {
              if (!runs(a) || !runs(b) || world.network().isCut(a, b)) {
                Reach.BrokenLink link = Reach.BrokenLink.between(one, other);
                down.put(link, downSince.getOrDefault(link, world.nanos()));
              }
            }));
    downSince = down;
    List<NodeId> all = List.copyOf(members.keySet());
    SortedMap<NodeId, Reach> now = new TreeMap<>();
    members.forEach(
        (node, machine) -> now.put(node, runs(machine) ? verdict(node, all) : reachOf(node)));
    List<NodeId> changed = all.stream().filter(id -> !reachOf(id).equals(now.get(id))).toList();
    verdicts = now;
    return changed;
  }

  /** The pauses of a starved node are too short for its links to count as down. */
  void starves(SimNode machine, boolean now) {
    var _ = now ? starved.add(machine) : starved.remove(machine);
  }

  private boolean runs(SimNode machine) {
    return machine.alive() && (!machine.paused() || starved.contains(machine));
  }

  private Reach verdict(NodeId self, List<NodeId> all) {
    List<NodeId> silent =
        all.stream()
            .filter(node ->
                all.stream()
                    .allMatch(
                        via -> isDown(self, via, SILENT_AFTER) || isDown(via, node, SILENT_AFTER)))
            .toList();
    List<Reach.BrokenLink> broken = new ArrayList<>();
    for (Reach.BrokenLink link : downSince.keySet()) {
      if (isDown(link.one(), link.other(), BROKEN_AFTER)
          && !silent.contains(link.one())
          && !silent.contains(link.other())) {
        broken.add(link);
      }
    }
    return new Reach(silent, broken);
  }

  private boolean isDown(NodeId one, NodeId other, long nanos) {
    Long since = downSince.get(Reach.BrokenLink.between(one, other));
    return since != null && world.nanos() - since >= nanos;
  }
}
