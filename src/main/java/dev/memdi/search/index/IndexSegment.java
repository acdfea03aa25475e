package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import dev.memdi.search.IndexField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOSupplier;
import org.jspecify.annotations.Nullable;

/** A searchable group of documents, which are numbered from 0. Postings include removed ones. */
abstract class IndexSegment {
  private final List<@Nullable IndexedDocument> documents = new ArrayList<>();
  private int removed;

  /** Receives a term and its postings, which are both valid only during the call. */
  interface TermVisitor {
    void visit(BytesRef term, IOSupplier<PostingsEnum> postings) throws IOException;
  }

  /** Reads the values of one field, in ascending order of documents. */
  interface Column {
    @Nullable ByteBuffer read(int doc) throws IOException;
  }

  /** Returns null if no document has the term. */
  abstract @Nullable PostingsEnum postings(BytesRef term, int flags) throws IOException;

  abstract void scan(BytesRef prefix, TermVisitor visitor) throws IOException;

  abstract Column column(IndexField field) throws IOException;

  /** Tests the documents that may have a coordinate within the bounds. */
  abstract DocumentMatcher range(
      IndexField field, double min, double max, DocumentMatcher.Test test) throws IOException;

  /** Gives the next number to a document, or to the gap that a removed one has left. */
  final void append(@Nullable IndexedDocument document) {
    if (document == null) {
      removed++;
    } else {
      document.segment = this;
      document.number = size();
    }
    documents.add(document);
  }

  final void remove(int doc) {
    documents.set(doc, null);
    removed++;
  }

  final @Nullable IndexedDocument document(int doc) {
    return documents.get(doc);
  }

  final int size() {
    return documents.size();
  }

  final int removed() {
    return removed;
  }

  final boolean hasAny(PostingsEnum postings) throws IOException {
    while (postings.nextDoc() != NO_MORE_DOCS) {
      if (document(postings.docID()) != null) {
        return true;
      }
    }
    return false;
  }
}
