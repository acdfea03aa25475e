package dev.memdi.search.query;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import dev.memdi.search.TextTokenizer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** A Chinese word of a query, as the runs of overlapping pairs that an index holds. */
final class IdeographRuns {
  private final List<List<Bytes>> runs = new ArrayList<>();

  /** Calls {@code onToken} for each pair or other word, which may throw to end a long one. */
  IdeographRuns(Bytes word, SortedSet<Bytes> stopWords, Runnable onToken) {
    var tokenizer = new TextTokenizer(word, stopWords, Language.CHINESE);
    int end = 0;
    for (Bytes next = tokenizer.next(); next != null; next = tokenizer.next()) {
      onToken.run();
      if (tokenizer.start() >= end) {
        runs.add(new ArrayList<>());
      }
      runs.getLast().add(next);
      end = tokenizer.end();
    }
  }

  boolean hasIdeographs() {
    return runs.stream().anyMatch(run -> isIdeographic(run.getFirst()));
  }

  /** What a document must all match. */
  List<QueryNode> clauses(List<IndexField> scope) {
    return runs.stream().map(run -> clause(scope, run)).toList();
  }

  /** A run of ideographs is a phrase of their pairs, and a single one may be in any pair. */
  private static QueryNode clause(List<IndexField> scope, List<Bytes> run) {
    Bytes first = run.getFirst();
    boolean isSingle = isIdeographic(first) && first.utf8().codePoints().count() == 1;
    return run.size() > 1
        ? new QueryNode.Phrase(scope, run)
        : new QueryNode.Word(
            scope, first, isSingle ? QueryNode.Match.INFIX : QueryNode.Match.WHOLE);
  }

  private static boolean isIdeographic(Bytes word) {
    return TextTokenizer.isIdeographAt(word.array(), 0);
  }
}
