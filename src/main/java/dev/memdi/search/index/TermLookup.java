package dev.memdi.search.index;

import static org.apache.lucene.index.PostingsEnum.FREQS;
import static org.apache.lucene.index.PostingsEnum.POSITIONS;
import static org.apache.lucene.search.DocIdSetIterator.NO_MORE_DOCS;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import dev.memdi.search.SearchException;
import dev.memdi.search.query.QueryNode;
import dev.memdi.search.query.QueryNode.Match;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the words, tags and phrases of a query in segments. A score here is a frequency.
 *
 * @param isRepeated whether further pages will probably need the same expansions
 */
record TermLookup(QueryBudget budget, boolean isRepeated) {
  /** The buffers with which Lucene decodes one term's postings. */
  private static final int POSTINGS_BYTES = 5 << 10;

  /** A cursor over {@link TermOccurrences} and its matchers, without the occurrences. */
  private static final int CURSOR_BYTES = 320;

  /** A term is common if at least one of so many documents has it. */
  private static final int COMMON_AMONG = 16;

  /** The most terms of a segment that a fuzzy word or a pattern may match. */
  private static final int MAX_EXPANSIONS = 10_000;

  DocumentMatcher term(IndexSegment segment, BytesRef term) throws IOException {
    PostingsEnum postings = postings(segment, term, FREQS);
    return postings == null ? DocumentMatcher.NONE : DocumentMatcher.of(postings);
  }

  DocumentMatcher text(IndexSegment segment, IndexField field, Bytes text, Match match)
      throws IOException {
    if (match == Match.WHOLE) {
      return term(segment, TermKind.PLAIN.term(field, text));
    }
    var expansion = new ExpansionCache.Expansion(field.position(), text, match);
    return kept(segment, expansion, found -> collect(segment, field, text, match, found));
  }

  private DocumentMatcher kept(
      IndexSegment segment,
      ExpansionCache.Expansion expansion,
      IOConsumer<TermOccurrences> collector)
      throws IOException {
    DocumentMatcher known = segment.expansions.get(expansion, segment.size());
    if (known != null) {
      budget.spend(16);
      return known;
    }
    var found = new TermOccurrences();
    collector.accept(found);
    if (isRepeated) {
      segment.expansions.add(expansion, found.postings(), segment.size());
    }
    return DocumentMatcher.of(found.postings());
  }

  private void collect(
      IndexSegment segment, IndexField field, Bytes text, Match match, TermOccurrences found)
      throws IOException {
    if (match == Match.WHOLE) {
      budget.spend(16);
      collect(segment.postings(TermKind.PLAIN.term(field, text), FREQS), FREQS, found);
    } else {
      expand(segment, field, text, match, FREQS, (_, it) -> collect(it.get(), FREQS, found));
    }
  }

  static boolean matches(TermPattern pattern, BytesRef term) {
    return pattern.matches(
        term.bytes, term.offset + TermKind.HEADER_BYTES, term.offset + term.length);
  }

  private void expand(
      IndexSegment segment,
      IndexField field,
      Bytes text,
      Match match,
      int flags,
      IndexSegment.TermVisitor visitor)
      throws IOException {
    TermPattern pattern = new TermPattern(text, match, budget);
    int[] found = {0};
    segment.scan(
        TermKind.PLAIN.term(field, pattern.prefix()),
        flags,
        (term, postings) -> {
          if (!matches(pattern, term)) {
            return;
          } else if (pattern.isOpenEnded()
              && segment.hasAny(postings.get())
              && ++found[0] > MAX_EXPANSIONS) {
            throw new SearchException(
                "`%s` matches more than %d words or tags: make it more specific"
                    .formatted(SearchException.show(text), MAX_EXPANSIONS));
          }
          visitor.visit(term, postings);
        });
  }

  /** The first words of the remaining documents that a word matches, each with its segments. */
  SortedMap<Bytes, Set<IndexSegment>> expansions(
      List<IndexSegment> segments, QueryNode.Word word, int limit, boolean hasExpired)
      throws IOException {
    NavigableMap<Bytes, Set<IndexSegment>> first = new TreeMap<>();
    for (IndexSegment segment : segments) {
      for (IndexField field : word.fields()) {
        for (Bytes text : firstWords(segment, field, word, limit, hasExpired)) {
          if (first.size() == limit && text.compareTo(first.lastKey()) > 0) {
            break;
          }
          first.computeIfAbsent(text, _ -> new LinkedHashSet<>()).add(segment);
          if (first.size() > limit) {
            first.pollLastEntry();
          }
        }
      }
    }
    return first;
  }

  private List<Bytes> firstWords(
      IndexSegment segment, IndexField field, QueryNode.Word word, int limit, boolean hasExpired)
      throws IOException {
    var expansion = new ExpansionCache.Expansion(field.position(), word.text(), word.match());
    List<Bytes> known = segment.expansions.words(expansion, segment.size());
    if (known != null && segment.removed() == 0 && !hasExpired) {
      return known;
    }
    List<Bytes> first = new ArrayList<>();
    if (known != null) {
      for (Bytes text : known) {
        budget.spend(1);
        PostingsEnum postings = segment.postings(TermKind.PLAIN.term(field, text), FREQS);
        if (postings != null && segment.hasAny(postings)) {
          first.add(text);
        }
      }
      if (known.size() < limit || first.size() == limit) {
        return first;
      }
      first.clear();
    }
    expand(
        segment,
        field,
        word.text(),
        word.match(),
        FREQS,
        (term, postings) -> {
          budget.spend(1);
          if (first.size() < limit && segment.hasAny(postings.get())) {
            first.add(TermKind.text(term));
          }
        });
    if (isRepeated) {
      segment.expansions.addWords(expansion, first, segment.size());
    }
    return first;
  }

  /**
   * The postings, with positions, of all terms that a word matches. The caller visits all postings
   * for each document, so the rare expansions share one list.
   */
  List<PostingsEnum> positions(
      IndexSegment segment, QueryNode.Word word, Optional<Language> stemming) throws IOException {
    List<PostingsEnum> all = new ArrayList<>();
    IOConsumer<BytesRef> add =
        term -> Optional.ofNullable(postings(segment, term, POSITIONS)).ifPresent(all::add);
    var rare = new TermOccurrences();
    IndexSegment.TermVisitor addExpansion =
        (term, supplier) -> {
          PostingsEnum postings = supplier.get();
          if (postings.cost() > Math.max(TermOccurrences.FEW, segment.size() / COMMON_AMONG)) {
            add.accept(term);
          } else {
            collect(postings, POSITIONS, rare);
          }
        };
    for (IndexField field : word.fields()) {
      if (word.match() != Match.WHOLE) {
        expand(segment, field, word.text(), word.match(), POSITIONS, addExpansion);
      } else if (stemming.isEmpty() || field.has(IndexField.Flag.NOSTEM)) {
        add.accept(TermKind.PLAIN.term(field, word.text()));
      } else {
        Bytes stem = Stemmers.stem(word.text(), stemming.get());
        if (!stem.equals(word.text())) { // in another language, the word has another stem
          add.accept(TermKind.PLAIN.term(field, word.text()));
        }
        add.accept(TermKind.PLAIN.term(field, stem));
        add.accept(TermKind.STEM.term(field, stem));
      }
    }
    if (word.match() != Match.WHOLE) {
      budget.reserveForSegment(CURSOR_BYTES);
      all.add(rare.postings());
    }
    return all;
  }

  /** Matches any of many tags. One list is much faster than a cursor for each tag. */
  DocumentMatcher tags(
      IndexSegment segment, ExpansionCache.Expansion union, List<QueryNode.Tag> tags)
      throws IOException {
    return kept(
        segment,
        union,
        found -> {
          for (QueryNode.Tag tag : tags) {
            collect(segment, tag.field(), tag.text(), tag.match(), found);
          }
        });
  }

  /** Matches those of the documents that the segment has. */
  DocumentMatcher documents(IndexSegment segment, List<IndexedDocument> documents) {
    budget.spend(documents.size());
    budget.reserveForSegment(2L * Long.BYTES * documents.size());
    var found = new TermOccurrences();
    documents.stream()
        .filter(it -> segment.equals(it.segment))
        .forEach(it -> found.add(it.number, 0));
    return DocumentMatcher.of(found.postings());
  }

  /** Matches with the score 0. */
  DocumentMatcher phrase(IndexSegment segment, IndexField field, List<Bytes> words)
      throws IOException {
    List<PostingsEnum> all = new ArrayList<>();
    for (Bytes word : words) {
      PostingsEnum postings = postings(segment, TermKind.PLAIN.term(field, word), POSITIONS);
      if (postings == null) {
        return DocumentMatcher.NONE;
      }
      all.add(postings);
    }
    DocumentMatcher each = DocumentMatcher.allOf(all.stream().map(DocumentMatcher::of).toList());
    return each.with(
        doc -> each.test().score(doc) > 0 && areAdjacent(all) ? 0 : DocumentMatcher.NO_MATCH);
  }

  private boolean areAdjacent(List<PostingsEnum> words) throws IOException {
    int[] read = new int[words.size()];
    int[] starts = new int[words.size()]; // of the phrase, by each word's last position
    int start = 0;
    for (int i = 0, agreeing = 0; agreeing < read.length; i = (i + 1) % read.length) {
      while (read[i] == 0 || starts[i] < start) {
        if (read[i]++ == words.get(i).freq()) {
          return false;
        }
        budget.spend(1);
        starts[i] = words.get(i).nextPosition() - i;
      }
      agreeing = starts[i] == start ? agreeing + 1 : 1;
      start = starts[i];
    }
    return true;
  }

  private @Nullable PostingsEnum postings(IndexSegment segment, BytesRef term, int flags)
      throws IOException {
    budget.spend(16);
    PostingsEnum postings = segment.postings(term, flags);
    if (postings instanceof TermOccurrences.Cursor) { // a longer list belongs to its segment
      budget.reserveForSegment(CURSOR_BYTES + 9 * Math.min(postings.cost(), TermOccurrences.FEW));
    } else if (postings != null) {
      budget.reserveForSegment(POSTINGS_BYTES);
    }
    return postings;
  }

  private void collect(@Nullable PostingsEnum postings, int flags, TermOccurrences found)
      throws IOException {
    while (postings != null && postings.nextDoc() != NO_MORE_DOCS) {
      budget.spend(postings.freq());
      budget.reserveForSegment(2L * Long.BYTES * postings.freq());
      found.addCurrent(postings, flags);
    }
  }
}
