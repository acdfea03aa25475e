package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import java.io.IOException;
import java.util.Arrays;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.ArrayUtil;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/** Postings on the heap: a document and a position for each occurrence of a term. */
final class TermOccurrences {
  /** A copy of so many occurrences takes half the heap of Lucene's buffers for one term. */
  static final int FEW = 256;

  private long[] entries = new long[1];
  private int size;

  void add(int doc, int position) {
    entries = ArrayUtil.grow(entries, size + 1);
    entries[size++] = ((long) doc << 32) | position;
  }

  /** Adds the postings' current document. Positions are 0 unless the flags include them. */
  void addCurrent(PostingsEnum postings, int flags) throws IOException {
    for (int i = postings.freq(); i > 0; i--) {
      add(postings.docID(), flags == PostingsEnum.POSITIONS ? postings.nextPosition() : 0);
    }
  }

  PostingsEnum postings() {
    Arrays.sort(entries, 0, size);
    return new Cursor();
  }

  final class Cursor extends PostingsEnum {
    private int doc = -1;
    private int next;
    private int end;
    private int frequency;

    @Override
    public int nextDoc() {
      next = end;
      doc = end == size ? NO_MORE_DOCS : (int) (entries[end] >> 32);
      while (end < size && (entries[end] >> 32) == doc) {
        end++;
      }
      frequency = end - next;
      return doc;
    }

    @Override
    public int advance(int target) throws IOException {
      return slowAdvance(target);
    }

    @Override
    public int docID() {
      return doc;
    }

    @Override
    public int freq() {
      return frequency;
    }

    @Override
    public int nextPosition() {
      return (int) entries[next++];
    }

    @Override
    public long cost() {
      return size;
    }

    @Override
    public int startOffset() {
      return -1;
    }

    @Override
    public int endOffset() {
      return -1;
    }

    @Override
    public @Nullable BytesRef getPayload() {
      return null;
    }
  }
}
