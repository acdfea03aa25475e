package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.search.DocIdSetIterator;

/**
 * A condition within one segment. Documents are passed in ascending order, and each is tested at
 * most once.
 *
 * @param cost estimates the number of candidates; 0 only if there is none
 */
record DocumentMatcher(long cost, Candidates candidates, Test test) {
  /** The score of a document that does not match. Sums and products preserve it. */
  static final double NO_MATCH = Double.NaN;

  static final DocumentMatcher ALL = new DocumentMatcher(Integer.MAX_VALUE, doc -> doc, _ -> 0);
  static final DocumentMatcher NONE = new DocumentMatcher(0, _ -> NO_MORE_DOCS, _ -> NO_MATCH);

  interface Candidates {
    /** The first document, from this one on, that may match. */
    int from(int doc) throws IOException;
  }

  interface Test {
    double score(int doc) throws IOException;
  }

  interface Visitor {
    void visit(IndexedDocument document, double score) throws IOException;
  }

  static int advance(DocIdSetIterator docs, int doc) throws IOException {
    return docs.docID() < doc ? docs.advance(doc) : docs.docID();
  }

  /** Scores a document by the term's frequency in it. */
  static DocumentMatcher of(PostingsEnum postings) {
    return new DocumentMatcher(
        postings.cost(),
        doc -> advance(postings, doc),
        doc -> advance(postings, doc) == doc ? postings.freq() : NO_MATCH);
  }

  /** Adds in the query's order, not by cost, so that all segments round a score alike. */
  static DocumentMatcher allOf(List<DocumentMatcher> parts) {
    return Collections.min(parts, Comparator.comparingLong(DocumentMatcher::cost))
        .with(doc -> {
          double sum = 0;
          for (int i = 0; i < parts.size() && !Double.isNaN(sum); i++) {
            sum += parts.get(i).test.score(doc);
          }
          return sum;
        });
  }

  static DocumentMatcher anyOf(List<DocumentMatcher> all, DoubleBinaryOperator combine) {
    List<DocumentMatcher> parts = new ArrayList<>(all);
    parts.removeIf(part -> part.cost == 0);
    if (parts.size() <= 1) {
      return parts.isEmpty() ? NONE : parts.getFirst();
    }
    return new DocumentMatcher(
        parts.stream().mapToLong(DocumentMatcher::cost).sum(),
        doc -> {
          int first = NO_MORE_DOCS;
          for (DocumentMatcher part : parts) {
            first = Math.min(first, part.candidates.from(doc));
          }
          return first;
        },
        doc -> {
          double total = NO_MATCH;
          for (DocumentMatcher part : parts) {
            double score = part.test.score(doc);
            if (!Double.isNaN(score)) {
              total = Double.isNaN(total) ? score : combine.applyAsDouble(total, score);
            }
          }
          return total;
        });
  }

  DocumentMatcher with(Test other) {
    return new DocumentMatcher(cost, candidates, other);
  }

  /** Scores stay finite, since infinity times 0 would turn a match into {@link #NO_MATCH}. */
  DocumentMatcher times(double weight) {
    return with(doc -> Math.min(test.score(doc) * weight, Float.MAX_VALUE));
  }

  void forEach(IndexSegment segment, QueryBudget budget, Visitor visitor) throws IOException {
    for (int doc = candidates.from(0); doc < segment.size(); doc = candidates.from(doc + 1)) {
      budget.spend(4);
      IndexedDocument document = segment.document(doc);
      if (document != null) {
        double score = test.score(doc);
        if (!Double.isNaN(score)) {
          visitor.visit(document, score);
        }
      }
    }
  }
}
