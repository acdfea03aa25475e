package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.query.QueryNode;
import java.util.List;
import java.util.function.Function;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/** Finds the expansions of a word in a document itself, at a cost that no other document raises. */
final class DocumentWords {
  /** Only the indexer analyzes larger ones, since it has a permit for their memory. */
  private static final int MAX_BYTES = 1 << 20;

  private final IndexDefinition definition;
  private final Function<Key, List<IndexedValue>> values;
  private final QueryBudget budget;
  private @Nullable AnalyzedDocument last;

  DocumentWords(
      IndexDefinition definition, Function<Key, List<IndexedValue>> values, QueryBudget budget) {
    this.definition = definition;
    this.values = values;
    this.budget = budget;
  }

  boolean canRead(IndexedDocument document) {
    return document.recentBytes > 0
        && document.recentBytes <= MAX_BYTES
        && !budget.isTight(document.recentBytes);
  }

  int[] positions(IndexedDocument document, QueryNode.Word word, TermPattern pattern) {
    if (last == null || !last.document.key.equals(document.key)) {
      var copy = new IndexedDocument(document.key, 0, null, 0);
      last = new AnalyzedDocument(copy, definition, values.apply(document.key));
    }
    budget.spend(last.tokens.size());
    List<BytesRef> starts =
        word.fields().stream().map(field -> TermKind.PLAIN.term(field, Bytes.EMPTY)).toList();
    return last.tokens.stream()
        .filter(token -> starts.stream().anyMatch(it -> StringHelper.startsWith(token.term(), it)))
        .filter(token -> TermLookup.matches(pattern, token.term()))
        .mapToInt(AnalyzedDocument.Token::position)
        .sorted()
        .distinct()
        .toArray();
  }
}
