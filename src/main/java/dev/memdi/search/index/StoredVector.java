package dev.memdi.search.index;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A distinct vector of a field, or that of a query. Documents with equal vectors share one, since
 * duplicates in an HNSW graph link only to each other, and trap searches.
 */
final class StoredVector {
  final double squaredNorm;
  final double norm;
  @Nullable ValueDigest digest;

  /** A {@code float[]} or a {@code double[]}; null if the elements are in the file. */
  @Nullable Object elements;

  long offset;

  /** The number of graphs that have it. They route through it even if it has no document. */
  int graphs;

  Set<IndexedDocument> documents = Set.of();

  StoredVector(Object elements, double squaredNorm) {
    this.elements = elements;
    this.squaredNorm = squaredNorm;
    norm = Math.sqrt(squaredNorm);
  }

  void add(IndexedDocument document) {
    if (documents.isEmpty()) {
      documents = Set.of(document);
      return;
    }
    if (documents.size() == 1) {
      documents = new LinkedHashSet<>(documents);
    }
    documents.add(document);
  }

  void remove(IndexedDocument document) {
    if (documents.size() == 1) {
      documents = Set.of();
    } else if (documents.remove(document) && documents.size() == 1) {
      documents = Set.copyOf(documents);
    }
  }
}
