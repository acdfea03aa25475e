package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.Language;
import dev.memdi.search.TextTokenizer;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.query.QueryNode;
import dev.memdi.search.query.QueryNode.Match;
import dev.memdi.search.shard.IndexRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Puts tags around the words of a query in the texts of its hits. */
public final class Highlighter {
  private record Sought(QueryNode.Word word, TermPattern pattern, @Nullable Bytes stem) {}

  private final IndexDefinition definition;
  private final IndexRequest.Highlight options;
  private final Language language;
  private final QueryBudget budget;
  private final List<Sought> words = new ArrayList<>();

  public Highlighter(
      IndexDefinition definition,
      ParsedQuery query,
      IndexRequest.Search search,
      long maxBytes,
      BooleanSupplier isLate) {
    this.definition = definition;
    this.options = search.content().highlight().orElseThrow();
    this.language = query.language();
    this.budget = new QueryBudget(maxBytes, isLate);
    collect(query.filter(), !search.query().verbatim());
  }

  private void collect(QueryNode node, boolean stems) {
    switch (node) {
      case QueryNode.And(var children) -> children.forEach(child -> collect(child, stems));
      case QueryNode.Or(var children) -> children.forEach(child -> collect(child, stems));
      case QueryNode.Near near -> collect(near.all(), stems);
      case QueryNode.Maybe(var child) -> collect(child, stems);
      case QueryNode.Weighted(var child, _) -> collect(child, stems);
      case QueryNode.Phrase phrase -> collect(phrase.anywhere(), false);
      case QueryNode.Word word ->
          words.add(
              new Sought(
                  word,
                  new TermPattern(word.text(), word.match(), budget),
                  stems && word.match() == Match.WHOLE
                      ? Stemmers.stem(word.text(), language)
                      : null));
      default -> {}
    }
  }

  /** Returns the text as it is, unless its field is one of the chosen. */
  public Bytes apply(IndexField field, Bytes text, Language ofDocument) {
    if (!options.fields().isEmpty() && !options.fields().contains(field.name())) {
      return text;
    }
    List<Sought> inField = words.stream().filter(it -> it.word.fields().contains(field)).toList();
    if (inField.isEmpty()) {
      return text;
    }
    ByteWriter out = new ByteWriter();
    int copied = 0;
    var tokenizer = new TextTokenizer(text, definition.stopWords(), ofDocument);
    for (Bytes word = tokenizer.next(); word != null; word = tokenizer.next()) {
      if (matches(
          word,
          field.has(IndexField.Flag.NOSTEM) ? null : Stemmers.stem(word, ofDocument),
          inField)) {
        budget.reserve((long) options.open().length() + options.close().length());
        if (tokenizer.start() < copied) { // Chinese words overlap
          out.truncate(out.size() - options.close().length());
        } else {
          out.putRaw(text.array(), copied, tokenizer.start() - copied);
          out.putRaw(options.open().array(), 0, options.open().length());
          copied = tokenizer.start();
        }
        out.putRaw(text.array(), copied, tokenizer.end() - copied);
        out.putRaw(options.close().array(), 0, options.close().length());
        copied = tokenizer.end();
      }
    }
    out.putRaw(text.array(), copied, text.length() - copied);
    return out.toBytes();
  }

  private static boolean matches(Bytes word, @Nullable Bytes stem, List<Sought> all) {
    for (Sought sought : all) {
      if (sought.pattern.matches(word.array(), 0, word.length())
          || (stem != null
              && sought.stem != null
              && (stem.equals(sought.stem) || word.equals(sought.stem)))) {
        return true;
      }
    }
    return false;
  }
}
