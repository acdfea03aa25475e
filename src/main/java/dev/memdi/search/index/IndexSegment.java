package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import dev.memdi.search.query.QueryNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOSupplier;
import org.jspecify.annotations.Nullable;

/** A searchable group of documents, which are numbered from 0. Postings include removed ones. */
abstract class IndexSegment {
  /** All that decides which documents a word of a query matches. */
  record WordIdentity(QueryNode.Word node, boolean isStemmed, Language language) {}

  private static final int MAX_KEPT_COUNTS = 64;

  final ExpansionCache expansions = new ExpansionCache();

  private final List<@Nullable IndexedDocument> documents = new ArrayList<>();
  private int[] removals = new int[0];
  private int removed;
  private final Map<WordIdentity, Count> counts = new HashMap<>();

  /** The documents with a word, when the segment had this size and number of removals. */
  private record Count(int documents, int size, int removed) {}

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

  abstract void scan(BytesRef prefix, int flags, TermVisitor visitor) throws IOException;

  abstract Column column(IndexField field) throws IOException;

  /** Tests the documents that may have a coordinate within the bounds. */
  abstract DocumentMatcher range(
      IndexField field, double min, double max, DocumentMatcher.Test test) throws IOException;

  /** Gives the next number to a document, or to the gap that a removed one has left. */
  final void append(@Nullable IndexedDocument document) {
    documents.add(document);
    if (document == null) {
      remove(size() - 1);
    } else {
      document.segment = this;
      document.number = size() - 1;
    }
  }

  final void remove(int doc) {
    documents.set(doc, null);
    removals = ArrayUtil.grow(removals, removed + 1);
    removals[removed++] = doc;
  }

  /** Null if it is removed or has expired. */
  final @Nullable IndexedDocument document(int doc) {
    IndexedDocument document = documents.get(doc);
    return document == null || document.isExpired() ? null : document;
  }

  final boolean isRemoved(int doc) {
    return documents.get(doc) == null;
  }

  final int size() {
    return documents.size();
  }

  final int removed() {
    return removed;
  }

  /**
   * Counts the remaining documents with a word. A common word's count is kept and only corrected,
   * or a query with one match would still read all its postings. Only removals correct it, so none
   * is kept while the index has expired documents.
   */
  final int count(
      WordIdentity word, DocumentMatcher.Candidates found, boolean hasExpired, QueryBudget budget)
      throws IOException {
    Count known = counts.remove(word);
    int count = 0;
    if (!hasExpired && known != null && known.size() == size()) {
      int[] since = Arrays.copyOfRange(removals, known.removed(), removed);
      Arrays.sort(since);
      budget.spend(since.length);
      count = known.documents();
      for (int doc : since) {
        count -= found.from(doc) == doc ? 1 : 0;
      }
    } else {
      for (int doc = found.from(0); doc < size(); doc = found.from(doc + 1)) {
        budget.spend(1);
        count += document(doc) == null ? 0 : 1;
      }
    }
    if (!hasExpired && count > size() / MAX_KEPT_COUNTS) {
      if (counts.size() == MAX_KEPT_COUNTS) {
        counts.clear();
      }
      counts.put(word, new Count(count, size(), removed));
    }
    return count;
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
