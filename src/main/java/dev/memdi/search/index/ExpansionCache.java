package dev.memdi.search.index;

import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Digests;
import dev.memdi.search.query.QueryNode;
import dev.memdi.search.query.QueryNode.Match;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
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
  private static final int WORD_BYTES = 40;

  record Expansion(int field, Bytes text, Match match) {
    static Expansion ofUnion(List<QueryNode.Tag> tags) {
      MessageDigest digest = Digests.sha256();
      for (QueryNode.Tag tag : tags) {
        digest.update(
            ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(tag.field().position())
                .putInt(tag.text().length())
                .array());
        digest.update(tag.text().array());
        digest.update(Bytes.utf8(tag.match() + ";").array());
      }
      return new Expansion(-1, Bytes.wrap(digest.digest()), Match.WHOLE);
    }
  }

  private final Map<Expansion, Matches> entries = new HashMap<>();
  private final Map<Expansion, List<Bytes>> words = new HashMap<>();
  private int documents;
  private long bytes;

  /** Returns null unless the expansion was added when the segment had this size. */
  @Nullable DocumentMatcher get(Expansion expansion, int size) {
    Matches known = size == documents ? entries.get(expansion) : null;
    return known == null ? null : known.matcher();
  }

  /** Consumes the postings. */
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
    if (makeRoom(expansion, ofBits, size)) {
      entries.put(
          expansion, ofBits == 0 ? Matches.NONE : new Matches(postings.cost(), matches, digits));
    }
  }

  /** The first words of an expansion, or null. They may have lost their documents since. */
  @Nullable List<Bytes> words(Expansion expansion, int size) {
    return size == documents ? words.get(expansion) : null;
  }

  void addWords(Expansion expansion, List<Bytes> first, int size) {
    if (makeRoom(expansion, first.stream().mapToLong(it -> WORD_BYTES + it.length()).sum(), size)) {
      words.put(expansion, List.copyOf(first));
    }
  }

  /** A full cache drops all earlier expansions. */
  private boolean makeRoom(Expansion expansion, long content, int size) {
    long needed = ENTRY_BYTES + expansion.text().length() + content;
    long capacity = Math.max(MIN_BYTES, (long) BYTES_PER_DOCUMENT * size);
    if (needed > capacity) {
      return false;
    } else if (size != documents || bytes + needed > capacity) {
      entries.clear();
      words.clear();
      bytes = 0;
      documents = size;
    }
    bytes += needed;
    return true;
  }

  record Matches(long cost, BitSet documents, List<BitSet> digits) {
    static final Matches NONE = new Matches(0, new BitSet(0), List.of());

    /** Remembers its next document, since a union asks for it at each match of another part. */
    DocumentMatcher matcher() {
      int[] next = {-1};
      return new DocumentMatcher(
          cost,
          doc -> {
            if (next[0] < doc) {
              int found = documents.nextSetBit(doc);
              next[0] = found < 0 ? NO_MORE_DOCS : found;
            }
            return next[0];
          },
          doc -> documents.get(doc) ? frequency(doc) : DocumentMatcher.NO_MATCH);
    }

    private int frequency(int doc) {
      int frequency = 1;
      for (int digit = 0; digit < digits.size(); digit++) {
        frequency += digits.get(digit).get(doc) ? 1 << digit : 0;
      }
      return frequency;
    }
  }
}
