package dev.memdi.cluster.discovery;

import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.CatalogLog.Content;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The disks of nodes that were stopped one after the other. Meanwhile the voters of the catalog's
 * shard changed, and the running ones noted how many nodes were left.
 */
final class StoppedCluster {
  private final Random random;
  private final List<NodeId> running;
  private final TreeMap<NodeId, FormerCluster> stopped = new TreeMap<>();
  private final TreeMap<NodeId, FormerCluster> disks = new TreeMap<>();
  private final TreeSet<NodeId> voters;
  private long index = 1;

  private StoppedCluster(Random random, int size) {
    this.random = random;
    this.running =
        new ArrayList<>(IntStream.range(0, size).mapToObj(i -> new NodeId("n" + i, 1)).toList());
    this.voters = new TreeSet<>(running.subList(0, Math.min(3, size)));
    running.forEach(node -> disks.put(node, note(node)));
  }

  /** What each of them remembers, in the order of their names. */
  static List<FormerCluster> disks(Random random, int size) {
    StoppedCluster cluster = new StoppedCluster(random, size);
    while (!cluster.running.isEmpty()) {
      if (random.nextBoolean()) {
        cluster.moveVoter();
      }
      cluster.stopOne();
    }
    List<FormerCluster> told = new ArrayList<>(cluster.stopped.values());
    int one = random.nextInt(size);
    boolean votes = told.get(one).log().filter(log -> log.content() == Content.KEPT).isPresent();
    if (!votes) {
      told.set(one, FormerCluster.NONE); // it keeps its logs elsewhere
    }
    return told;
  }

  private FormerCluster note(NodeId node) {
    CatalogLog log =
        voters.contains(node)
            ? CatalogLog.kept(node, 0, 1, index, voters)
            : CatalogLog.without(Content.DISCARDED, new NodeId(node.name(), 2), 0);
    return new FormerCluster(index, running.size(), Optional.of(log));
  }

  private void moveVoter() {
    List<NodeId> others = running.stream().filter(node -> !voters.contains(node)).toList();
    if (!others.isEmpty() && commits()) {
      voters.add(others.get(random.nextInt(others.size())));
      if (commits()) {
        List<NodeId> all = List.copyOf(voters);
        voters.remove(all.get(random.nextInt(all.size())));
        commits();
      }
    }
  }

  private void stopOne() {
    NodeId node = running.remove(random.nextInt(running.size()));
    stopped.put(node, disks.get(node));
    commits();
  }

  /** All that run note the latest state, if so many voters are left that there is a leader. */
  private boolean commits() {
    boolean isLed = voters.stream().filter(running::contains).count() > voters.size() / 2;
    if (isLed) {
      index++;
      running.forEach(node -> disks.put(node, note(node)));
    }
    return isLed;
  }
}
