package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.List;
import java.util.stream.Stream;

/** The rules by which a keyspace with {@code shards = auto} grows. It never shrinks. */
record Growth(ClusterSurvey cluster, ShardGeneration serving) {
  static final int MAX_SHARDS = 128;
  private static final List<Integer> STEPS = List.of(8, 32, MAX_SHARDS);

  /** The largest shard in the heap, and in a storage engine. */
  private static final Space MAX_SIZE = new Space(4L << 30, 32L << 30);

  /** The status warns if a second copy would fill a node further. */
  private static final double WARNING_LIMIT = 0.7;

  /**
   * The smallest step that gives each node a replica and makes the shards small enough; 0 if none
   * is needed.
   */
  int target() {
    return serving.shards() >= MAX_SHARDS || suffices(serving.shards())
        ? 0
        : steps().filter(this::suffices).findFirst().orElse(MAX_SHARDS);
  }

  private Stream<Integer> steps() {
    return STEPS.stream().filter(step -> step > serving.shards());
  }

  private boolean suffices(int shards) {
    return usableNodes() <= (long) shards * cluster.replicas()
        && median() * serving.shards() <= shards;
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
   * Warns if the space for the next step runs out, and one more node or twice the data would need
   * that step. The text has no sizes, since each change of it is a write to the catalog.
   */
  String warning(String keyspace) {
    boolean isNear =
        usableNodes() >= (long) serving.shards() * cluster.replicas() || median() > 0.5;
    int next = Math.max(target(), steps().findFirst().orElse(0));
    double peak = isNear && next > 0 ? CapacityPlan.tightest(cluster, serving, next).peak() : 0;
    return peak <= WARNING_LIMIT
        ? ""
        : ("Keyspace %1$s %2$s the space to grow to %3$d shards, which needs a second copy of its data."
                + " See memdi keyspace reshard %1$s --shards %3$d --dry-run. To keep it as it is, use --shards %4$d.")
            .formatted(
                keyspace,
                peak > CapacityPlan.START_LIMIT ? "lacks" : "will soon lack",
                next,
                serving.shards());
  }
}
