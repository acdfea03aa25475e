package dev.memdi.search.index;

import dev.memdi.search.VectorOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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

  final List<StoredVector> nodes = new ArrayList<>();
  private final VectorSpace space;
  private final HnswGraphBuilder builder;

  VectorGraph(VectorSpace space, VectorOptions options) throws IOException {
    this.space = space;
    int m = Math.clamp(options.m(), 2, 512);
    builder = HnswGraphBuilder.create(this, m, Math.clamp(options.efConstruction(), m, 4096), SEED);
  }

  void add(StoredVector vector) throws IOException {
    vector.graphs++;
    nodes.add(vector);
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
    private @Nullable StoredVector origin;

    Similarity(@Nullable StoredVector origin) {
      this.origin = origin;
    }

    @Override
    public void setScoringOrdinal(int node) {
      origin = nodes.get(node);
    }

    @Override
    public float score(int node) {
      double distance = space.estimate(Objects.requireNonNull(origin), nodes.get(node));
      return (float) Math.clamp(-distance, -1e38, 1e38);
    }

    @Override
    public float bulkScore(int[] neighbors, float[] scores, int count) throws IOException {
      space.prefetch(count, i -> nodes.get(neighbors[i]));
      return UpdateableRandomVectorScorer.super.bulkScore(neighbors, scores, count);
    }

    @Override
    public int maxOrd() {
      return nodes.size();
    }
  }
}
