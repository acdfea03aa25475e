package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.VectorOptions.Metric;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.HitMerge;
import dev.memdi.search.shard.IndexRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How {@code FT.HYBRID} merges the best hits of its two searches.
 *
 * @param window how many hits of each search count
 * @param constant what reciprocal rank fusion adds to each rank
 * @param textWeight with {@code vectorWeight}, the factors of the linear method
 * @param textName the property for the score of the text search, if it is wanted
 * @param vectorName the same for the similarity of the vector
 */
public record RankFusion(
    boolean isLinear,
    int window,
    double constant,
    double textWeight,
    double vectorWeight,
    Optional<Bytes> textName,
    Optional<Bytes> vectorName) {
  /** Both lists have their best hit first, and so has the result. */
  public List<Hit> fuse(List<Hit> byText, List<Hit> byVector, Metric metric) {
    Map<Key, Hit> fused = new TreeMap<>();
    for (int i = 0; i < byText.size(); i++) {
      Hit hit = byText.get(i);
      add(fused, hit, isLinear ? textWeight * hit.score() : ofRank(i), textName, hit.score());
    }
    for (int i = 0; i < byVector.size(); i++) {
      Hit hit = byVector.get(i);
      double similarity = metric == Metric.L2 ? 1 / (1 + hit.distance()) : 1 - hit.distance() / 2;
      add(fused, hit, isLinear ? vectorWeight * similarity : ofRank(i), vectorName, similarity);
    }
    return fused.values().stream()
        .sorted(HitMerge.order(new IndexRequest.Order.ByRank(), false))
        .toList();
  }

  private double ofRank(int position) {
    return 1 / (constant + position + 1);
  }

  private static void add(
      Map<Key, Hit> fused, Hit hit, double share, Optional<Bytes> name, double ownScore) {
    Hit known = fused.get(hit.key());
    List<Bytes> fields = new ArrayList<>(known == null ? hit.fields() : known.fields());
    name.ifPresent(it ->
        Collections.addAll(
            fields, DocumentRows.labelOfScore(it), Bytes.utf8(Double.toString(ownScore))));
    fused.put(
        hit.key(),
        new Hit(hit.key(), share + (known == null ? 0 : known.score()), 0, null, fields));
  }
}
