package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/** A small segment that can grow. It inverts its documents only when a search needs them. */
final class HeapSegment extends IndexSegment {
  private final List<AnalyzedDocument> contents = new ArrayList<>();
  private final NavigableMap<BytesRef, TermOccurrences> terms = new TreeMap<>();
  private int inverted;
  private long heapBytes;

  void add(AnalyzedDocument content) {
    append(content.document);
    contents.add(content);
    heapBytes += content.heapBytes;
  }

  long heapBytes() {
    return heapBytes;
  }

  List<AnalyzedDocument> remaining() {
    return contents.stream().filter(content -> !isRemoved(content.document.number)).toList();
  }

  /** A segment that takes over the remaining documents. */
  HeapSegment compacted() {
    HeapSegment compacted = new HeapSegment();
    remaining().forEach(compacted::add);
    return compacted;
  }

  @Override
  @Nullable PostingsEnum postings(BytesRef term, int flags) {
    TermOccurrences occurrences = terms().get(term);
    return occurrences == null ? null : occurrences.postings();
  }

  @Override
  void scan(BytesRef prefix, int flags, TermVisitor visitor) throws IOException {
    for (var term : terms().tailMap(prefix).entrySet()) {
      if (!StringHelper.startsWith(term.getKey(), prefix)) {
        return;
      }
      visitor.visit(term.getKey(), term.getValue()::postings);
    }
  }

  @Override
  Column column(IndexField field) {
    return doc -> {
      Bytes value = contents.get(doc).columns[field.position()];
      return value == null ? null : ByteBuffer.wrap(value.array());
    };
  }

  @Override
  DocumentMatcher range(IndexField field, double min, double max, DocumentMatcher.Test test) {
    return DocumentMatcher.ALL.with(test);
  }

  private NavigableMap<BytesRef, TermOccurrences> terms() {
    for (; inverted < size(); inverted++) {
      for (AnalyzedDocument.Token token : contents.get(inverted).tokens) {
        terms
            .computeIfAbsent(token.term(), _ -> new TermOccurrences())
            .add(inverted, token.position());
      }
    }
    return terms;
  }
}
