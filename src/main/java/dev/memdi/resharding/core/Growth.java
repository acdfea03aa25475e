package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ReshardingRecord.Progress;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The rules by which a keyspace with {@code shards = auto} grows. It never shrinks. */
public record Growth(ClusterSurvey cluster, ShardGeneration serving) {
  static final int MAX_SHARDS = 128;
  private static final List<Integer> STEPS = List.of(8, 32, MAX_SHARDS);

  /**
   * That many nodes get as many shards. These spread evenly with any number of replicas, and writes
   * form larger batches than with eight.
   */
  private static final int FEW = 4;

  /** The largest shard in the heap, and in a storage engine. */
  private static final Space MAX_SIZE = new Space(4L << 30, 32L << 30);

  /**
   * The smallest step that gives each node a replica and makes the shards small enough; 0 if none
   * is needed.
   */
  public int target() {
    return serving.shards() >= MAX_SHARDS || suffices(serving.shards())
        ? 0
        : steps().filter(this::suffices).findFirst().orElse(MAX_SHARDS);
  }

  /**
   * That number of shards if its copy fits; 0 if no copy does. Each shard costs memory for each
   * index, so full nodes may get a smaller number that spreads evenly over them.
   */
  public int fitting(int wanted) {
    return IntStream.iterate(wanted, shards -> shards > serving.shards(), shards -> shards - 1)
        .filter(shards -> shards == wanted || (suffices(shards) && spreadsEvenly(shards)))
        .filter(shards -> CapacityPlan.of(cluster, ShardSizes.even(serving, shards)).fits())
        .findFirst()
        .orElse(0);
  }

  /** Whether an earlier target still holds. Nodes may have joined or left while it waited. */
  boolean stillNeeds(int shards) {
    return target() > 0 && (shards >= target() || suffices(shards));
  }

  private boolean spreadsEvenly(int shards) {
    long nodes = usableNodes();
    return cluster.indexBytesPerShard(serving) > 0
        && nodes > cluster.replicas()
        && (long) shards * cluster.replicas() % nodes == 0;
  }

  /** What helps if no copy fits. */
  public Remedy remedy(int wanted) {
    return remedy(wanted, false);
  }

  private Remedy remedy(int wanted, boolean awaitsNode) {
    return Remedy.of(
        cluster,
        serving,
        awaitsNode,
        other -> {
          Growth later = new Growth(other, serving);
          return later.fitting(Math.max(wanted, later.target())) > 0;
        });
  }

  private Stream<Integer> steps() {
    return Stream.concat(Stream.of(FEW).filter(few -> few == usableNodes()), STEPS.stream())
        .filter(step -> step > serving.shards());
  }

  private boolean suffices(int shards) {
    return usableNodes() <= maxNodes(shards) && median() * serving.shards() <= shards;
  }

  private long maxNodes(int shards) {
    return shards == FEW && !spreadsEvenly(FEW)
        ? Math.max(FEW, cluster.replicas())
        : (long) shards * cluster.replicas();
  }

  private long usableNodes() {
    return cluster.candidates().stream()
        .filter(node ->
            !node.held(serving).equals(Space.NONE)
                || node.used().fillOf(node.capacity()) < CapacityPlan.START_LIMIT)
        .count();
  }

  /**
   * The size of the median shard, as a part of the maximum. Hashing spreads keys evenly, so a much
   * larger shard has a large key or hash tag, which no split divides.
   */
  private double median() {
    return cluster.sizes(serving).stream()
        .mapToDouble(size -> size.fillOf(MAX_SIZE))
        .sorted()
        .skip((serving.shards() - 1) / 2)
        .findFirst()
        .orElse(0);
  }

  /**
   * Warns if the space for the next step has run out, and one more node or twice the data would
   * need that step.
   */
  Progress warning(String keyspace) {
    boolean isNear = usableNodes() >= maxNodes(serving.shards()) || median() > 0.5;
    int needed = target() > 0 ? target() : new Growth(cluster.withMoreNodes(1), serving).target();
    int next = needed > 0 ? needed : steps().findFirst().orElse(0);
    if (!isNear || next == 0 || fitting(next) > 0) {
      return Progress.NONE;
    }
    boolean awaitsNode = target() == 0 && median() <= 0.5;
    Remedy remedy = remedy(next, awaitsNode);
    if (awaitsNode && remedy.nodes() == 1) {
      return Progress.NONE; // the one node that needs the step also makes its copy fit
    }
    String advice =
        (target() > 0 ? " %s." : " When it needs more nodes: %s.").formatted(remedy.text());
    String text =
        ("Keyspace %1$s lacks the space to grow to %2$d shards, which needs a second copy of its data."
                + "%4$s See memdi keyspace reshard %1$s --shards %2$d --dry-run. To keep it as it is, use --shards %3$d.")
            .formatted(keyspace, next, serving.shards(), advice);
    return Progress.warning(text).needing(target() > 0 ? remedy.nodes() : 0);
  }
}
