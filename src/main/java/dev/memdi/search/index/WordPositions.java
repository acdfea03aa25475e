package dev.memdi.search.index;

import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import dev.memdi.search.query.Proximity;
import dev.memdi.search.query.QueryNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.lucene.index.PostingsEnum;

/**
 * Reads where the words of clauses are in the documents of a segment.
 *
 * @param stemming empty if only the words themselves match
 */
record WordPositions(
    IndexSegment segment, Optional<Language> stemming, TermLookup lookup, DocumentWords words) {
  private static final int[] NOWHERE = {};
  private static final int FEW_WORDS = 64;

  /** The ascending positions of a clause's words; none if these words do not match. */
  interface Positions {
    int[] in(int doc) throws IOException;
  }

  /** Leaves out the clauses without words. */
  List<Positions> of(List<QueryNode> nodes) throws IOException {
    List<Positions> all = new ArrayList<>();
    for (QueryNode node : nodes) {
      List<Positions> parts =
          switch (node) {
            case QueryNode.And and -> of(and.children());
            case QueryNode.Near near -> of(List.of(near.all()));
            case QueryNode.Or or -> of(or.children());
            case QueryNode.Maybe maybe -> of(List.of(maybe.child()));
            case QueryNode.Weighted weighted -> of(List.of(weighted.child()));
            case QueryNode.Word word
                when lookup.isRepeated() && word.match() != QueryNode.Match.WHOLE ->
                List.of(onPage(word));
            case QueryNode.Word word -> fromPostings(word);
            default -> List.of();
          };
      if (!parts.isEmpty() || node instanceof QueryNode.Word) {
        all.add(doc -> merge(parts, node instanceof QueryNode.And, doc));
      }
    }
    return all;
  }

  /** Keeps the matches of an intersection in which its clauses are near each other. */
  DocumentMatcher near(DocumentMatcher matcher, QueryNode.Near near) throws IOException {
    List<Positions> clauses =
        of(
            near.all().children().stream()
                .map(it -> it instanceof QueryNode.Phrase phrase ? phrase.anywhere() : it)
                .toList());
    return matcher.with(doc -> {
      double score = matcher.test().score(doc);
      if (Double.isNaN(score)) {
        return score;
      }
      List<int[]> found = new ArrayList<>();
      long bytes = 0;
      for (Positions clause : clauses) {
        found.add(clause.in(doc));
        bytes += (long) Integer.BYTES * found.getLast().length;
        lookup.budget().reserve((long) Integer.BYTES * found.getLast().length);
      }
      lookup.budget().reserve(-bytes);
      found.removeIf(positions -> positions.length == 0); // an optional word, or a tag in a union
      return found.size() < 2 || areNear(found, near.proximity())
          ? score
          : DocumentMatcher.NO_MATCH;
    });
  }

  /** Moves a window over the document that has one position of each clause. */
  private boolean areNear(List<int[]> clauses, Proximity proximity) {
    int[] at = new int[clauses.size()];
    while (true) {
      lookup.budget().spend(at.length);
      int first = 0;
      int last = -1;
      for (int i = 0; i < at.length; i++) {
        int[] positions = clauses.get(i);
        while (proximity.inOrder() && at[i] < positions.length && positions[at[i]] <= last) {
          at[i]++;
        }
        if (at[i] == positions.length) {
          return false;
        }
        last = Math.max(last, positions[at[i]]);
        first = positions[at[i]] < clauses.get(first)[at[first]] ? i : first;
      }
      if (last - clauses.get(first)[at[first]] - (at.length - 1) <= proximity.slop()) {
        return true;
      }
      at[first]++;
    }
  }

  /**
   * A page tests few documents. It reads these, until long ones have cost as much as an expansion.
   */
  private Positions onPage(QueryNode.Word word) throws IOException {
    long[] credit = {segment.size()};
    for (IndexField field : word.fields()) {
      credit[0] += lookup.text(segment, field, word.text(), word.match()).cost();
    }
    var pattern = new TermPattern(word.text(), word.match(), lookup.budget());
    List<Positions> expanded = new ArrayList<>();
    return doc -> {
      if (expanded.isEmpty()) {
        IndexedDocument document = Objects.requireNonNull(segment.document(doc));
        credit[0] -= Math.max(0, document.length - FEW_WORDS);
        if (credit[0] > 0 && words.canRead(document)) {
          return words.positions(document, word, pattern);
        }
        expanded.addAll(fromPostings(word));
      }
      return merge(expanded, false, doc);
    };
  }

  private List<Positions> fromPostings(QueryNode.Word word) throws IOException {
    return lookup.positions(segment, word, stemming).stream().map(this::read).toList();
  }

  private Positions read(PostingsEnum postings) {
    return doc -> {
      int[] found = new int[DocumentMatcher.advance(postings, doc) == doc ? postings.freq() : 0];
      for (int i = 0; i < found.length; i++) {
        found[i] = postings.nextPosition();
      }
      return found;
    };
  }

  private int[] merge(List<Positions> parts, boolean needsAll, int doc) throws IOException {
    BitSet merged = new BitSet();
    for (Positions part : parts) {
      int[] found = part.in(doc);
      if (needsAll && found.length == 0) {
        return NOWHERE;
      }
      IntStream.of(found).forEach(merged::set);
      lookup.budget().spend(1L + found.length + merged.length() / Long.SIZE);
    }
    return merged.stream().toArray();
  }
}
