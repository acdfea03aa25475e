package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import dev.memdi.search.IndexField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PointValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.DocIdSetBuilder;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/** Reads a segment that {@link SegmentWriter} has written. */
final class LuceneSegment extends IndexSegment {
  private LeafReader reader;
  private final TermsEnum dictionary;

  LuceneSegment(LeafReader reader, List<@Nullable IndexedDocument> byId) throws IOException {
    this.reader = reader;
    dictionary = Terms.getTerms(reader, SegmentWriter.TERMS).iterator();
    NumericDocValues ids = DocValues.getNumeric(reader, SegmentWriter.ID);
    Bits live = reader.getLiveDocs();
    while (ids.nextDoc() != NO_MORE_DOCS) {
      append(live == null || live.get(ids.docID()) ? byId.get((int) ids.longValue()) : null);
    }
  }

  /** Continues with a newer reader of the same files. */
  LuceneSegment reopened(LeafReader newer) {
    reader = newer;
    return this;
  }

  @Override
  @Nullable PostingsEnum postings(BytesRef term, int flags) throws IOException {
    if (!dictionary.seekExact(term)) {
      return null;
    }
    PostingsEnum postings = dictionary.postings(null, flags);
    if (dictionary.totalTermFreq() > TermOccurrences.FEW) {
      return postings;
    }
    var copy = new TermOccurrences();
    while (postings.nextDoc() != NO_MORE_DOCS) {
      copy.addCurrent(postings, flags);
    }
    return copy.postings();
  }

  @Override
  void scan(BytesRef prefix, int flags, TermVisitor visitor) throws IOException {
    TermsEnum terms = Terms.getTerms(reader, SegmentWriter.TERMS).iterator();
    PostingsEnum[] reused = new PostingsEnum[1];
    BytesRef term = terms.seekCeil(prefix) == TermsEnum.SeekStatus.END ? null : terms.term();
    for (; term != null && StringHelper.startsWith(term, prefix); term = terms.next()) {
      visitor.visit(term, () -> reused[0] = terms.postings(reused[0], flags));
    }
  }

  @Override
  Column column(IndexField field) throws IOException {
    BinaryDocValues values = DocValues.getBinary(reader, SegmentWriter.COLUMN + field.position());
    return doc -> {
      BytesRef value = values.advanceExact(doc) ? values.binaryValue() : null;
      return value == null ? null : ByteBuffer.wrap(value.bytes, value.offset, value.length);
    };
  }

  @Override
  DocumentMatcher range(IndexField field, double min, double max, DocumentMatcher.Test test)
      throws IOException {
    PointValues points = reader.getPointValues(SegmentWriter.COORDINATE + field.position());
    if (points == null) {
      return DocumentMatcher.NONE;
    }
    var range = new RangeCandidates(points, min, max);
    return new DocumentMatcher(1 + points.estimateDocCount(range), range, test);
  }

  /** Reads the tree only if no other condition of the query has fewer candidates. */
  private final class RangeCandidates
      implements PointValues.IntersectVisitor, DocumentMatcher.Candidates {
    private final PointValues points;
    private final double min;
    private final double max;
    private final DocIdSetBuilder found = new DocIdSetBuilder(size());
    private @Nullable DocIdSetIterator docs;

    RangeCandidates(PointValues points, double min, double max) {
      this.points = points;
      this.min = min;
      this.max = max;
    }

    @Override
    public int from(int doc) throws IOException {
      if (docs == null) {
        points.intersect(this);
        docs = found.build().iterator();
      }
      return DocumentMatcher.advance(docs, doc);
    }

    @Override
    public void visit(int doc) {
      found.grow(1).add(doc);
    }

    @Override
    public void visit(int doc, byte[] value) {
      if (compare(value, value) == PointValues.Relation.CELL_INSIDE_QUERY) {
        visit(doc);
      }
    }

    @Override
    public PointValues.Relation compare(byte[] lowest, byte[] highest) {
      double low = DoublePoint.decodeDimension(lowest, 0);
      double high = DoublePoint.decodeDimension(highest, 0);
      if (high < min || max < low) {
        return PointValues.Relation.CELL_OUTSIDE_QUERY;
      }
      return min <= low && high <= max
          ? PointValues.Relation.CELL_INSIDE_QUERY
          : PointValues.Relation.CELL_CROSSES_QUERY;
    }
  }
}
