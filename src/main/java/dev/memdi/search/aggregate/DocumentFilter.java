package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.SearchException;
import dev.memdi.search.SearchNumbers;
import dev.memdi.search.SourceDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The {@code FILTER} of {@code FT.CREATE}, for one thread at a time. */
public final class DocumentFilter {
  private static final Bytes KEY = Bytes.utf8("__key");
  private static final int BYTES_PER_EXPRESSION_BYTE = 64;

  /** Bounds the texts that it reads for one document, and also those that it computes. */
  private static final int MAX_BYTES = 24 << 20;

  private final AggregateBudget budget = new AggregateBudget(MAX_BYTES, _ -> true, () -> false);
  private final List<Bytes> properties = new ArrayList<>();
  private final IndexDefinition definition;
  private final DocumentReader reader;
  private final Function<Datum[], Datum> condition;
  private long bytesUsed;

  /** Throws {@link SearchException} if the expression is invalid. */
  public DocumentFilter(IndexDefinition definition, DocumentReader reader) {
    this.definition = definition;
    this.reader = reader;
    condition =
        definition
            .filter()
            .map(text -> new RowExpression(text, Map.of(), this::column, budget).compile())
            .orElse(_ -> Datum.of(true));
  }

  /** Returns the definition, or throws {@link SearchException} if its filter is invalid. */
  public static IndexDefinition checked(IndexDefinition definition) {
    var _ = new DocumentFilter(definition, new DocumentReader(definition));
    return definition;
  }

  private int column(Bytes name) {
    if (!properties.contains(name)) {
      properties.add(name);
    }
    return properties.indexOf(name);
  }

  /**
   * As in Redis, it is false if a value is missing or has the wrong type. Throws {@link
   * SearchException} if the values are too long.
   */
  public boolean admits(Key key, SourceDocument document) {
    Datum[] row = new Datum[properties.size()];
    bytesUsed = 0;
    for (int i = 0; i < row.length; i++) {
      row[i] = value(properties.get(i), key, document);
      bytesUsed += row[i].bytes();
      if (bytesUsed > MAX_BYTES) {
        throw new SearchException("The document's values for FILTER are too long");
      }
    }
    try {
      return condition.apply(row).isTrue();
    } catch (SearchException notComputable) {
      return false;
    } finally {
      bytesUsed += budget.bytes();
      budget.endRow();
    }
  }

  /** What it has read and computed for the latest document. */
  public long bytesUsed() {
    return bytesUsed;
  }

  private Datum value(Bytes name, Key key, SourceDocument document) {
    Bytes text = name.equals(KEY) ? key.bytes() : reader.selector(name, false).read(document);
    if (text == null) {
      return Datum.None.MISSING;
    }
    IndexField field = definition.field(name);
    boolean isNumeric = field != null && field.type() == IndexField.Type.NUMERIC;
    double number = isNumeric ? SearchNumbers.parse(text) : Double.NaN;
    return Double.isNaN(number) ? new Datum.Text(text) : Datum.of(number);
  }

  /** Estimates its heap. */
  public long bytes() {
    return (long) BYTES_PER_EXPRESSION_BYTE * definition.filter().map(Bytes::length).orElse(0);
  }
}
