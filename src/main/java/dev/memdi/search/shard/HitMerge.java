package dev.memdi.search.shard;

import dev.memdi.api.Bytes;
import dev.memdi.search.shard.IndexAnswer.Hits;
import dev.memdi.search.shard.IndexRequest.Order;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Merges the hits of all shards into those that a single index would have found. */
public final class HitMerge {

  private static final Comparator<Hit> BY_KEY = Comparator.comparing(hit -> hit.key().bytes());
  private static final Comparator<Hit> NEAREST =
      Comparator.comparingDouble(Hit::distance).thenComparing(BY_KEY);
  private static final Comparator<Hit> BEST =
      Comparator.comparingDouble(Hit::score).reversed().thenComparing(BY_KEY);

  private HitMerge() {}

  /** The total order of hits, which shards and the merge must share. */
  public static Comparator<Hit> order(Order order, boolean isKnn) {
    return switch (order) {
      case Order.ByRank() -> isKnn ? NEAREST : BEST;
      case Order.ByKey _ -> BY_KEY;
      case Order.ByField(_, boolean descending) -> {
        Comparator<Hit> byValue = (a, b) -> compare(a, b, descending);
        yield byValue.thenComparing(BY_KEY);
      }
    };
  }

  private static int compare(Hit a, Hit b, boolean descending) {
    Bytes left = a.sortKey();
    Bytes right = b.sortKey();
    if (left == null || right == null) {
      return Boolean.compare(left == null, right == null);
    }
    return descending ? right.compareTo(left) : left.compareTo(right);
  }

  /** The total of all shards, and their hits at the positions {@code from} to {@code to - 1}. */
  public static Hits merge(List<Hits> shards, Order order, int from, int to) {
    int nearest = shards.getFirst().nearest();
    long total = 0;
    List<Hit> all = new ArrayList<>();
    for (Hits shard : shards) {
      total += shard.total();
      all.addAll(shard.hits());
    }
    if (nearest != Hits.NOT_KNN) {
      all.sort(NEAREST);
      all = all.subList(0, Math.min(nearest, all.size()));
      total = Math.min(nearest, total);
    }
    all.sort(order(order, nearest != Hits.NOT_KNN));
    int end = Math.min(to, all.size());
    return new Hits(total, nearest, List.copyOf(all.subList(Math.min(from, end), end)));
  }
}
