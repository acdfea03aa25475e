package dev.memdi.search.aggregate;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.SearchNumbers;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Collects the fields that an aggregation needs from the shards, and turns hits into rows. */
final class DocumentRows {
  private static final Bytes KEY = Bytes.utf8("__key");

  private record Loaded(int column, Function<Bytes, Datum> convert) {}

  private final IndexDefinition index;
  private final AggregatePlan plan;
  private final Columns columns = new Columns();
  private final int wholeColumn = columns.defineUnnamed();
  private final int scoreColumn;
  private final List<Integer> keyColumns = new ArrayList<>();
  private final List<Bytes> distances = new ArrayList<>();
  private final List<IndexRequest.Returned> requested = new ArrayList<>();
  private final Map<Bytes, Loaded> byLabel = new HashMap<>();

  DocumentRows(IndexDefinition index, ParsedQuery query, AggregatePlan plan) {
    this.index = index;
    this.plan = plan;
    if (query.knn() != null) {
      distances.add(query.knn().distanceName());
    }
    query.namedRanges().forEach(it -> distances.add(Objects.requireNonNull(it.distanceName())));
    distances.forEach(name -> load(name, name));
    scoreColumn = plan.addsScores() ? columns.define(Bytes.utf8("__score")) : -1;
  }

  Columns columns() {
    return columns;
  }

  IndexRequest.Content content() {
    return new IndexRequest.Content(plan.addsScores(), plan.loadsAll(), List.copyOf(requested));
  }

  /** Does nothing if the property is in the pipeline already, as a score or a distance is. */
  void load(Bytes source, Bytes name) {
    if (source.equals(name) && columns.named().containsKey(name)) {
      return;
    }
    if (source.equals(KEY)) {
      keyColumns.add(columns.define(name));
    } else {
      request(source, name, converter(source));
    }
  }

  /** Loads a property that no {@code LOAD} names, in the cases in which Redis does. */
  void loadImplicitly(Bytes name, boolean forExpression) {
    IndexField field = index.field(name);
    if (plan.loadsAll() && !index.isJson()) {
      load(name, name);
    } else if (field != null && isNormalized(field)) {
      request(name, name, text -> new Datum.Text(field.tag(text)));
    } else if (field != null && (!forExpression || field.has(IndexField.Flag.SORTABLE))) {
      load(name, name);
    }
  }

  private boolean isNormalized(IndexField field) {
    return !index.isJson()
        && field.type() != IndexField.Type.NUMERIC
        && field.has(IndexField.Flag.SORTABLE)
        && !field.has(IndexField.Flag.UNF);
  }

  /** The label tells a requested field from the fields of {@code LOAD *}. */
  private void request(Bytes source, Bytes name, Function<Bytes, Datum> convert) {
    Bytes label = Bytes.utf8("\0@\0" + requested.size());
    requested.add(new IndexRequest.Returned(source, label));
    byLabel.put(label, new Loaded(columns.define(name), convert));
  }

  private Function<Bytes, Datum> converter(Bytes source) {
    Optional<IndexField> field =
        Optional.ofNullable(index.field(source))
            .or(() ->
                index.fields().stream().filter(it -> it.identifier().equals(source)).findFirst());
    if (distances.contains(source)
        || field.filter(it -> it.type() == IndexField.Type.NUMERIC).isPresent()) {
      return text -> numberOrText(text, Bytes.EMPTY);
    }
    // Shards send a JSON value without its type. If it was a string, its text must not change.
    return field.isEmpty() && index.isJson() ? text -> numberOrText(text, text) : Datum.Text::new;
  }

  private static Datum numberOrText(Bytes text, Bytes shown) {
    double number = text.isEmpty() ? Double.NaN : SearchNumbers.parse(text);
    return Double.isNaN(number) ? new Datum.Text(text) : new Datum.Numeric(number, shown);
  }

  Datum[] row(Hit hit) {
    Datum[] row = columns.newRow();
    List<Datum> whole = new ArrayList<>();
    for (int at = 0; at < hit.fields().size(); at += 2) {
      Bytes name = hit.fields().get(at);
      Bytes value = hit.fields().get(at + 1);
      Loaded loaded = byLabel.get(name);
      if (loaded != null) {
        row[loaded.column] = loaded.convert.apply(value);
      } else if (!columns.named().containsKey(name)) {
        whole.add(new Datum.Text(name));
        whole.add(new Datum.Text(value));
      }
    }
    if (plan.loadsAll()) {
      row[wholeColumn] = new Datum.Items(whole);
    }
    if (plan.addsScores()) {
      row[scoreColumn] = Datum.of(hit.score());
    }
    keyColumns.forEach(column -> row[column] = new Datum.Text(hit.key().bytes()));
    return row;
  }

  /** The names and values that only {@code LOAD *} has loaded. */
  List<Datum> otherFields(Datum[] row) {
    return row[wholeColumn].items();
  }
}
