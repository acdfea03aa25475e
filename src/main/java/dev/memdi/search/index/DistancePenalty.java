package dev.memdi.search.index;

import dev.memdi.search.index.WordPositions.Positions;
import dev.memdi.search.query.QueryNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Divides a TFIDF score by the distance between the query's outermost clauses in the document, as
 * Redis does. That distance is the root of the sum of the squared gaps between neighbours.
 */
final class DistancePenalty {
  private DistancePenalty() {}

  static DocumentMatcher applyTo(
      DocumentMatcher matcher, List<QueryNode> nodes, WordPositions words) throws IOException {
    if (nodes.size() < 2) {
      return matcher;
    }
    List<Positions> clauses = words.of(nodes);
    return matcher.with(doc -> {
      double score = matcher.test().score(doc);
      return score > 0 ? score / distance(clauses, doc) : score;
    });
  }

  /** As in Redis, a union loses its unknown words, and an intersection starts with the rarest. */
  static List<QueryNode> measuredClauses(
      QueryNode query, IdentityHashMap<QueryNode.Word, Long> matching) {
    if (query instanceof QueryNode.Near near) {
      return measuredClauses(near.all(), matching);
    }
    List<QueryNode> clauses = clauses(query);
    if (query instanceof QueryNode.And) {
      IdentityHashMap<QueryNode, Long> estimates = new IdentityHashMap<>();
      clauses.forEach(clause -> estimates.put(clause, estimate(clause, matching)));
      clauses.sort(Comparator.comparing(estimates::get));
    } else {
      clauses.removeIf(
          clause -> clause instanceof QueryNode.Word && estimate(clause, matching) == 0);
    }
    return clauses.size() == 1 ? measuredClauses(clauses.getFirst(), matching) : clauses;
  }

  private static long estimate(QueryNode node, IdentityHashMap<QueryNode.Word, Long> matching) {
    ToLongFunction<QueryNode> ofChild = child -> estimate(child, matching);
    return switch (node) {
      case QueryNode.Word word -> matching.getOrDefault(word, 0L);
      case QueryNode.And and -> and.children().stream().mapToLong(ofChild).min().orElse(0);
      case QueryNode.Near near -> estimate(near.all(), matching);
      case QueryNode.Or or -> or.children().stream().mapToLong(ofChild).sum();
      default -> Integer.MAX_VALUE;
    };
  }

  /** Redis' rankings show that it merges one of the first two clauses into a parent of its kind. */
  private static List<QueryNode> clauses(QueryNode node) {
    List<QueryNode> clauses =
        new ArrayList<>(
            switch (node) {
              case QueryNode.And and -> and.children();
              case QueryNode.Or or -> or.children();
              default -> List.<QueryNode>of();
            });
    for (int i = 0; i < Math.min(2, clauses.size()); i++) {
      if (node.getClass().isInstance(clauses.get(i))) {
        clauses.addAll(0, clauses(clauses.remove(i)));
        break;
      }
    }
    return clauses;
  }

  private static double distance(List<Positions> clauses, int doc) throws IOException {
    double squares = 0;
    int gaps = 0;
    int[] previous = {};
    for (Positions clause : clauses) {
      int[] current = clause.in(doc);
      if (current.length > 0 && previous.length > 0) {
        double gap = smallestGap(previous, current);
        squares += gap * gap;
        gaps++;
      }
      previous = current.length > 0 ? current : previous;
    }
    return squares > 0 ? Math.floor(Math.sqrt(squares)) : Math.max(1, gaps);
  }

  /** Like Redis, it stops at adjacent words, even if both clauses share a later word. */
  private static int smallestGap(int[] left, int[] right) {
    int gap = Integer.MAX_VALUE;
    for (int i = 0, j = 0; i < left.length && j < right.length && gap > 1; ) {
      gap = Math.min(gap, left[i] < right[j] ? right[j] - left[i++] : left[i] - right[j++]);
    }
    return gap;
  }
}
