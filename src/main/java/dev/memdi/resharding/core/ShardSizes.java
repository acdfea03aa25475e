package dev.memdi.resharding.core;

import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.placement.core.Space;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Estimates the sizes of a resharding's new shards. Hashing spreads keys evenly, but not a large
 * key or hash tag. A copy that has failed shows where these are.
 *
 * @param large the shards that a copy has found to be larger, in thousandths of the keyspace
 */
public record ShardSizes(ShardGeneration from, int shards, SortedMap<Integer, Integer> large) {
  /** A smaller excess is chance. */
  private static final double LARGE = 1.02;

  /** A shard of a tiny keyspace may measure many times the whole. */
  private static final double MAX_PART = 1.1;

  public static ShardSizes even(ShardGeneration from, int shards) {
    return new ShardSizes(from, shards, new TreeMap<>());
  }

  List<Space> in(ClusterSurvey cluster) {
    List<Space> even = evenly(cluster);
    Space total = sum(even);
    double evenRest = 1;
    double rest = 1;
    for (Map.Entry<Integer, Integer> shard : large.headMap(shards).entrySet()) {
      evenRest -= partOf(even.get(shard.getKey()), total, cluster);
      rest -= shard.getValue() / 1000.0;
    }
    double ofOthers = evenRest > 0 ? Math.max(0, rest) / evenRest : 0;
    List<Space> sizes = new ArrayList<>();
    for (int shard = 0; shard < shards; shard++) {
      Integer permille = large.get(shard);
      sizes.add(
          permille == null ? even.get(shard).times(ofOthers) : total.times(permille / 1000.0));
    }
    return sizes;
  }

  /** Adds what the shards of a copy have reached, which may be only a part of their sizes. */
  ShardSizes learn(ClusterSurvey cluster, ShardGeneration copy) {
    List<Space> even = evenly(cluster);
    Space total = sum(even);
    List<Space> loaded = cluster.sizes(copy);
    SortedMap<Integer, Integer> known = new TreeMap<>(large);
    for (int shard = 0; shard < shards; shard++) {
      double part = partOf(loaded.get(shard), total, cluster);
      if (part > LARGE * partOf(even.get(shard), total, cluster)) {
        known.merge(shard, (int) Math.ceil(1000 * Math.min(part, MAX_PART)), Math::max);
      }
    }
    return new ShardSizes(from, shards, known);
  }

  /** Compares the resource that is scarcer. The other has noise, such as the size of a log. */
  private static double partOf(Space part, Space whole, ClusterSurvey cluster) {
    Space capacity =
        cluster.nodes().stream().map(NodeSpace::capacity).reduce(new Space(1, 1), Space::max);
    return new Space(whole.memory(), 0).fillOf(capacity) >= whole.fillOf(capacity)
        ? (double) part.memory() / Math.max(1, whole.memory())
        : (double) part.disk() / whole.disk();
  }

  private static Space sum(List<Space> sizes) {
    return sizes.stream().reduce(Space.NONE, Space::plus);
  }

  /** The sizes if the data of each old shard is spread evenly over its slots. */
  private List<Space> evenly(ClusterSurvey cluster) {
    List<Space> old = cluster.sizes(from);
    Space fixed = new Space(cluster.indexBytesPerShard(from), 0);
    List<Space> sizes = new ArrayList<>();
    int before = old.size();
    for (int shard = 0; shard < shards; shard++) {
      // in units of which an old shard has 'shards', and a new one 'before'
      int start = shard * before;
      int end = start + before;
      Space size = fixed;
      for (int source = start / shards; source * shards < end; source++) {
        int overlap = Math.min(end, (source + 1) * shards) - Math.max(start, source * shards);
        size = size.plus(old.get(source).minus(fixed).times((double) overlap / shards));
      }
      sizes.add(size);
    }
    return sizes;
  }
}
