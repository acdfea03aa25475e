package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import dev.memdi.api.Bytes;
import dev.memdi.search.query.QueryNode.Match;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.PostingsEnum;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the documents of a segment that prefixes, patterns and fuzzy words have matched. Otherwise
 * each page of a cursor would read all their terms again. Each document counts a fixed share of the
 * cache, so a search never changes the size of an index.
 */
final class ExpansionCache {
  static final int BYTES_PER_DOCUMENT = 4;

  /** Lets a segment of a few documents keep an expansion too. */
  private static final int MIN_BYTES = 512;

  private static final int ENTRY_BYTES = 200;
  private static final int BIT_SET_BYTES = 56;

  record Expansion(int field, Bytes text, Match match) {}

  private final Map<Expansion, DocumentMatcher> matchers = new HashMap<>();
  private int documents;
  private long bytes;

  /** Returns null unless the expansion was added when the segment had this size. */
  @Nullable DocumentMatcher get(Expansion expansion, int size) {
    return size == documents ? matchers.get(expansion) : null;
  }

  /** Consumes the postings. A full cache drops all earlier expansions. */
  void add(Expansion expansion, PostingsEnum postings, int size) throws IOException {
    List<BitSet> digits = new ArrayList<>(); // of the frequency less 1, which is usually 0
    BitSet matches = new BitSet(size);
    while (postings.nextDoc() != NO_MORE_DOCS) {
      matches.set(postings.docID());
      for (int digit = 0, rest = postings.freq() - 1; rest > 0; digit++, rest >>= 1) {
        if (digit == digits.size()) {
          digits.add(new BitSet(size));
        }
        digits.get(digit).set(postings.docID(), (rest & 1) == 1);
      }
    }
    long ofBits = postings.cost() == 0 ? 0 : (1L + digits.size()) * (BIT_SET_BYTES + size / 8);
    long needed = ENTRY_BYTES + expansion.text().length() + ofBits;
    long capacity = Math.max(MIN_BYTES, (long) BYTES_PER_DOCUMENT * size);
    if (needed > capacity) {
      return;
    } else if (size != documents || bytes + needed > capacity) {
      matchers.clear();
      bytes = 0;
      documents = size;
    }
    bytes += needed;
    matchers.put(
        expansion, ofBits == 0 ? DocumentMatcher.NONE : matcher(postings.cost(), matches, digits));
  }

  private static DocumentMatcher matcher(long cost, BitSet matches, List<BitSet> digits) {
    return new DocumentMatcher(
        cost,
        doc -> {
          int next = matches.nextSetBit(doc);
          return next < 0 ? NO_MORE_DOCS : next;
        },
        doc -> {
          int frequency = 1;
          for (int digit = 0; digit < digits.size(); digit++) {
            frequency += digits.get(digit).get(doc) ? 1 << digit : 0;
          }
          return matches.get(doc) ? frequency : DocumentMatcher.NO_MATCH;
        });
  }
}
