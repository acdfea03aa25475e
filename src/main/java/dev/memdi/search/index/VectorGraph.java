package dev.memdi.search.index;

import dev.memdi.search.VectorOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.util.hnsw.HnswGraphBuilder;
import org.apache.lucene.util.hnsw.HnswGraphSearcher;
import org.apache.lucene.util.hnsw.RandomVectorScorerSupplier;
import org.apache.lucene.util.hnsw.UpdateableRandomVectorScorer;
import org.jspecify.annotations.Nullable;

/** Lucene's HNSW graph over stored vectors. It can be searched between insertions. */
final class VectorGraph implements RandomVectorScorerSupplier {
  private static final long SEED = 1;
  private static final int WORDS_PER_CACHE_LINE = 8;

  final List<StoredVector> nodes = new ArrayList<>();
  private final VectorSpace space;
  private final HnswGraphBuilder builder;
  private final @Nullable Function<StoredVector, QuantizedVector> quantizer;

  /** The codes of each node, if there is a quantizer. */
  private final List<QuantizedVector> quantized = new ArrayList<>();

  private long prefetched; // keeps the compiler from removing the reads

  VectorGraph(
      VectorSpace space,
      VectorOptions options,
      @Nullable Function<StoredVector, QuantizedVector> quantizer)
      throws IOException {
    this.quantizer = quantizer;
    this.space = space;
    int m = Math.clamp(options.m(), 2, 512);
    builder = HnswGraphBuilder.create(this, m, Math.clamp(options.efConstruction(), m, 4096), SEED);
  }

  void add(StoredVector vector) throws IOException {
    vector.graphs++;
    nodes.add(vector);
    if (quantizer != null) {
      quantized.add(quantizer.apply(vector));
    }
    builder.addGraphNode(nodes.size() - 1);
  }

  /** Finds about the {@code count} nearest accepted vectors, or none if that takes more visits. */
  List<StoredVector> search(
      StoredVector query,
      int count,
      int maxVisits,
      Predicate<StoredVector> accepts,
      QueryBudget budget)
      throws IOException {
    var collector =
        new TopKnnCollector(count, maxVisits) {
          @Override
          public boolean collect(int node, float similarity) {
            budget.spend(64);
            return accepts.test(nodes.get(node)) && super.collect(node, similarity);
          }
        };
    HnswGraphSearcher.search(new Similarity(query), collector, builder.getGraph(), null);
    return collector.earlyTerminated()
        ? List.of()
        : Arrays.stream(collector.topDocs().scoreDocs).map(found -> nodes.get(found.doc)).toList();
  }

  @Override
  public UpdateableRandomVectorScorer scorer() {
    return new Similarity(null);
  }

  @Override
  public RandomVectorScorerSupplier copy() {
    return this;
  }

  private final class Similarity implements UpdateableRandomVectorScorer {
    private @Nullable StoredVector query;
    private @Nullable QuantizedVector codes;
    private int origin; // the node that stands for the query, if there is none

    Similarity(@Nullable StoredVector query) {
      this.query = query;
      codes = query == null || quantizer == null ? null : quantizer.apply(query);
    }

    @Override
    public void setScoringOrdinal(int node) {
      origin = node;
      query = null;
      codes = quantizer == null ? null : quantized.get(node);
    }

    @Override
    public float score(int node) {
      float score = byCodes(node);
      return Float.isNaN(score) ? byElements(node) : score;
    }

    @Override
    public float bulkScore(int[] neighbors, float[] scores, int count) {
      prefetchCodes(neighbors, count);
      int[] unknown = new int[count];
      int unknowns = 0;
      for (int i = 0; i < count; i++) {
        scores[i] = byCodes(neighbors[i]);
        if (Float.isNaN(scores[i])) {
          unknown[unknowns++] = neighbors[i];
        }
      }
      if (unknowns > 0) {
        space.prefetch(unknowns, i -> nodes.get(unknown[i]));
      }
      float best = Float.NEGATIVE_INFINITY;
      for (int i = 0; i < count; i++) {
        scores[i] = Float.isNaN(scores[i]) ? byElements(neighbors[i]) : scores[i];
        best = Math.max(best, scores[i]);
      }
      return best;
    }

    /** See {@link VectorSpace#prefetch}. */
    private void prefetchCodes(int[] neighbors, int count) {
      int words = codes == null ? 0 : codes.codes().length;
      long sum = prefetched;
      for (int at = 0; at < words; at += WORDS_PER_CACHE_LINE) {
        for (int i = 0; i < count; i++) {
          sum += quantized.get(neighbors[i]).codes()[at];
        }
      }
      prefetched = sum;
    }

    private float byCodes(int node) {
      return codes == null ? Float.NaN : similarity(space.estimate(codes, quantized.get(node)));
    }

    private float byElements(int node) {
      return similarity(space.estimate(query == null ? nodes.get(origin) : query, nodes.get(node)));
    }

    private static float similarity(double distance) {
      return (float) (distance > 1e38 ? -1e38 : distance < -1e38 ? 1e38 : -distance);
    }

    @Override
    public int maxOrd() {
      return nodes.size();
    }
  }
}
