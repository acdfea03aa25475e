package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.VectorOptions;
import dev.memdi.search.query.ParsedQuery;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The vectors of one field. They are outside the segments, so that no merge rebuilds a graph and a
 * search walks only one. A new vector is scanned until {@link #tidy} has linked it.
 */
final class VectorIndex implements Closeable {
  /** Up to this number of vectors, an exact scan costs no more than a graph. */
  private static final int MAX_SCANNED = 1000;

  private static final int DEFAULT_EF = 100;

  /** What links a document and one of its vectors. */
  private static final int REFERENCE_BYTES = 64;

  private record Neighbor(IndexedDocument document, double distance) {}

  private static final Comparator<Neighbor> FARTHEST_FIRST =
      Comparator.comparingDouble(Neighbor::distance)
          .thenComparing(neighbor -> neighbor.document().key)
          .reversed();

  private final VectorOptions options;
  private final int slot;
  private final VectorSpace space;
  private final long bytesPerVector;
  private Map<ValueDigest, StoredVector> vectors = new LinkedHashMap<>();
  private SequencedSet<StoredVector> unlinked = new LinkedHashSet<>();
  private int mostVectors;
  private long references; // from documents to vectors
  private @Nullable VectorGraph graph;

  /** Lucene's graphs can't drop a node, so the used ones move from this graph into a new one. */
  private @Nullable VectorGraph retiring;

  private int moved;

  VectorIndex(VectorOptions options, int slot, @Nullable Path file) {
    this.options = options;
    this.slot = slot;
    space = new VectorSpace(options, file);
    long bytes = 160L + (file == null ? options.storedLength() : 0);
    bytes += hasGraphs() && space.quantizes() ? QuantizedVector.bytes(options.dimensions()) : 0;
    bytesPerVector = hasGraphs() ? (bytes + 100 + 16L * options.m()) * 5 / 4 : bytes;
  }

  void add(IndexedDocument document, List<Bytes> blobs, MessageDigest hash) throws IOException {
    Set<StoredVector> distinct = new LinkedHashSet<>();
    for (Bytes blob : blobs) {
      ValueDigest digest = ValueDigest.of(hash, List.of(new IndexedValue.Vectors(List.of(blob))));
      StoredVector vector = vectors.get(digest);
      if (vector == null) {
        vector = space.store(blob);
        vector.digest = digest;
        vectors.put(digest, vector);
        unlinked.add(vector);
      }
      distinct.add(vector);
    }
    distinct.forEach(vector -> vector.add(document));
    document.vectors[slot] = distinct.toArray(StoredVector[]::new);
    references += distinct.size();
    mostVectors = Math.max(mostVectors, vectors.size());
  }

  void remove(IndexedDocument document) {
    for (StoredVector vector : document.vectors[slot]) {
      references--;
      vector.remove(document);
      if (vector.documents.isEmpty()) {
        vectors.remove(vector.digest);
        if (unlinked.remove(vector)) {
          space.free(vector);
        }
      }
    }
    document.vectors[slot] = IndexedDocument.NO_VECTORS;
    if (vectors.size() < mostVectors / 8) { // hash tables never shrink
      vectors = new LinkedHashMap<>(vectors);
      unlinked = new LinkedHashSet<>(unlinked);
      mostVectors = vectors.size();
    }
  }

  long bytes() {
    return vectors.size() * bytesPerVector + references * REFERENCE_BYTES;
  }

  boolean needsTidying() {
    return retiring != null || hasManyUnused() || needsLinks();
  }

  void tidy() throws IOException {
    if (retiring == null && hasManyUnused()) {
      retiring = graph;
      graph = null;
      moved = 0;
    }
    // Moving is faster than linking, so that it ends before the new graph is full of unused nodes.
    for (int i = 0; i < 3 && retiring != null; i++) {
      moveNext(retiring);
    }
    if (needsLinks()) {
      link(unlinked.removeFirst());
    }
  }

  private boolean hasGraphs() {
    return options.algorithm() == VectorOptions.Algorithm.HNSW;
  }

  private boolean needsLinks() {
    return hasGraphs() && vectors.size() > MAX_SCANNED && !unlinked.isEmpty();
  }

  private boolean hasManyUnused() {
    return graph != null && graph.nodes.size() > 1.5 * (vectors.size() - unlinked.size());
  }

  private void link(StoredVector vector) throws IOException {
    if (graph == null) {
      graph = new VectorGraph(space, options, space.quantizer(vectors.values()));
    }
    graph.add(vector);
  }

  private void moveNext(VectorGraph old) throws IOException {
    while (moved < old.nodes.size()) {
      StoredVector vector = old.nodes.get(moved++);
      if (!vector.documents.isEmpty()) {
        link(vector);
        return;
      }
    }
    for (StoredVector vector : old.nodes) {
      if (--vector.graphs == 0) {
        space.free(vector);
      }
    }
    retiring = null;
  }

  /** Gives a document's distance, or NaN unless it has a vector within the radius. */
  ToDoubleFunction<IndexedDocument> within(Bytes blob, double radius, QueryBudget budget) {
    budget.reserve(blob.length());
    StoredVector query = space.decode(blob);
    double bound = space.rounded(radius);
    return document -> distance(query, document.vectors[slot], bound, budget);
  }

  /** The distance of the nearest of these vectors, or NaN if none is within the bound. */
  private double distance(
      StoredVector query, StoredVector[] all, double bound, QueryBudget budget) {
    budget.spend(1);
    double nearest = Double.NaN;
    for (StoredVector vector : all) {
      double distance = distance(query, vector, Double.isNaN(nearest) ? bound : nearest, budget);
      nearest = Double.isNaN(distance) ? nearest : distance;
    }
    return nearest;
  }

  private double distance(
      StoredVector query, StoredVector vector, double bound, QueryBudget budget) {
    budget.spend(1 + options.dimensions() / 16);
    if (space.exceeds(query, vector, bound)) {
      return Double.NaN;
    }
    double distance = space.distance(query, vector);
    return distance <= bound ? distance : Double.NaN;
  }

  /** The nearest documents with their distances, among the given ones or else among all. */
  Map<IndexedDocument, Double> nearest(
      ParsedQuery.Knn knn, @Nullable List<IndexedDocument> among, QueryBudget budget)
      throws IOException {
    return knn.count() == 0 ? Map.of() : new NearestSearch(knn, among, budget).run();
  }

  @Override
  public void close() throws IOException {
    space.close();
  }

  private final class NearestSearch {
    private final ParsedQuery.Knn knn;
    private final @Nullable List<IndexedDocument> among;
    private final QueryBudget budget;
    private final StoredVector query;
    private final Object mark = new Object();
    private final Set<IndexedDocument> offered = new HashSet<>();
    private final PriorityQueue<Neighbor> best = new PriorityQueue<>(FARTHEST_FIRST);

    NearestSearch(ParsedQuery.Knn knn, @Nullable List<IndexedDocument> among, QueryBudget budget) {
      this.knn = knn;
      this.among = among;
      this.budget = budget;
      query = space.decode(knn.blob());
    }

    Map<IndexedDocument, Double> run() throws IOException {
      if (among != null) {
        among.forEach(document -> document.matchedBy = mark);
      }
      int asked = knn.efRuntime() > 0 ? knn.efRuntime() : Math.max(DEFAULT_EF, options.efRuntime());
      int ef = Math.max(asked, knn.count());
      Set<StoredVector> found = searchGraphs(ef);
      while (!found.isEmpty() && !hasEnoughDocuments(found)) { // few documents have these vectors
        ef = Math.clamp(4L * ef, 1, Integer.MAX_VALUE);
        found = searchGraphs(ef);
      }
      if (!found.isEmpty()) {
        found.forEach(this::offer);
        unlinked.forEach(this::offer);
      } else if (among == null) {
        vectors.values().forEach(this::offer);
      } else {
        among.forEach(document -> offer(document, distanceOf(document)));
      }
      Map<IndexedDocument, Double> nearest = new LinkedHashMap<>();
      best.forEach(neighbor -> nearest.put(neighbor.document(), neighbor.distance()));
      return nearest;
    }

    /** Returns nothing if a scan is cheaper, or if a graph reaches too few accepted vectors. */
    private Set<StoredVector> searchGraphs(int ef) throws IOException {
      int scanned = among == null ? vectors.size() : Math.min(among.size(), vectors.size());
      // The fewer vectors a filter accepts, the more nodes are visited for each result.
      if (scanned <= MAX_SCANNED || 8.0 * ef * vectors.size() / scanned > scanned) {
        return Set.of();
      }
      budget.reserve(100L * ef + vectors.size() / 4);
      Set<StoredVector> found = new LinkedHashSet<>();
      for (VectorGraph each : new VectorGraph[] {retiring, graph}) {
        if (each != null) {
          List<StoredVector> near = each.search(query, ef, scanned, this::accepts, budget);
          if (near.size() < ef && each.nodes.size() > MAX_SCANNED) {
            return Set.of();
          }
          found.addAll(near.size() < ef ? each.nodes : near);
        }
      }
      return found;
    }

    private boolean hasEnoughDocuments(Set<StoredVector> found) {
      Set<IndexedDocument> documents = new HashSet<>();
      for (StoredVector vector : found) {
        for (IndexedDocument document : vector.documents) {
          if (accepts(document) && documents.add(document) && documents.size() == knn.count()) {
            return true;
          }
        }
      }
      return false;
    }

    private boolean accepts(StoredVector vector) {
      for (IndexedDocument document : vector.documents) {
        if (accepts(document)) {
          return true;
        }
      }
      return false;
    }

    private boolean accepts(IndexedDocument document) {
      budget.spend(1);
      return among == null ? !document.isExpired() : mark.equals(document.matchedBy);
    }

    private double bound() {
      return best.size() < knn.count() ? Double.POSITIVE_INFINITY : best.element().distance();
    }

    private double distanceOf(IndexedDocument document) {
      return distance(query, document.vectors[slot], bound(), budget);
    }

    /** A document with several vectors is offered once, by the nearest of them all. */
    private void offer(StoredVector vector) {
      double distance = accepts(vector) ? distance(query, vector, bound(), budget) : Double.NaN;
      for (IndexedDocument document :
          Double.isNaN(distance) ? Set.<IndexedDocument>of() : vector.documents) {
        if (document.vectors[slot].length == 1) {
          offer(document, distance);
        } else if (accepts(document) && offered.add(document)) {
          budget.reserve(REFERENCE_BYTES);
          offer(document, distanceOf(document));
        }
      }
    }

    private void offer(IndexedDocument document, double distance) {
      if (!Double.isNaN(distance) && accepts(document)) {
        best.add(new Neighbor(document, distance));
        if (best.size() > knn.count()) {
          best.remove();
        } else {
          budget.reserve(100);
        }
      }
    }
  }
}
