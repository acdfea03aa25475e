package dev.memdi.resharding.core;

import dev.memdi.api.ByteSize;
import dev.memdi.api.jdk.BinarySearch;
import dev.memdi.api.jdk.Words;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * What an operator can do for a copy that does not fit.
 *
 * @param nodes how many more are needed; 0 if no number helps
 */
public record Remedy(int nodes, String text) {
  /** Sizes are tried in these parts, since each change of the text is a write to the catalog. */
  private static final int STEPS = 20;

  public static Remedy of(ClusterSurvey cluster, ShardSizes sizes) {
    return of(cluster, sizes.from(), false, other -> CapacityPlan.of(other, sizes).fits());
  }

  /** {@code awaitsNode}: no copy is needed before one more node has joined. */
  static Remedy of(
      ClusterSurvey cluster,
      ShardGeneration from,
      boolean awaitsNode,
      Predicate<ClusterSurvey> fits) {
    int nodes =
        first(
            cluster.nodes().size() + cluster.replicas(),
            more -> fits.test(cluster.withMoreNodes(more)));
    ClusterSurvey then = awaitsNode ? cluster.withMoreNodes(1) : cluster;
    int cuts = first(STEPS - 1, steps -> fits.test(then.shrunk(from, 1 - (double) steps / STEPS)));
    String text =
        nodes == 0 ? "Give the nodes more space" : "Add " + Words.counted(nodes, "more node");
    if (cuts == 0) {
      return new Remedy(nodes, text);
    }
    Space size = cluster.sizes(from).stream().reduce(Space.NONE, Space::plus);
    long left = Math.max(size.memory(), size.disk()) * (STEPS - cuts) / STEPS;
    long unit = Math.max(1, Long.highestOneBit(left) / 16);
    return new Remedy(
        nodes,
        text
            + (awaitsNode ? ", or add a node and" : ", or")
            + " shrink the keyspace by %d %% to %s. For a cache, lower its quota"
                .formatted(100 * cuts / STEPS, ByteSize.text(left / unit * unit)));
  }

  /** The smallest number from 1 to {@code max} that helps, if larger ones do too; otherwise 0. */
  private static int first(int max, IntPredicate helps) {
    int first = BinarySearch.first(1, max + 1, helps);
    return first > max ? 0 : first;
  }
}
