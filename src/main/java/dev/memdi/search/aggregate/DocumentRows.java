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
  static final Bytes KEY = Bytes.utf8("__key");
  static final Bytes SCORE = Bytes.utf8("__score");

  private record Loaded(int column, Function<Bytes, Datum> convert) {}

  private final IndexDefinition index;
  private final AggregatePlan plan;
  private final Columns columns = new Columns();
  private final int wholeColumn = columns.defineUnnamed();
  private final boolean returnsArrays;
  private final List<Integer> scoreColumns = new ArrayList<>();
  private final Map<Integer, Integer> shownAs = new HashMap<>(); // the column with a path's array
  private final List<Integer> keyColumns = new ArrayList<>();
  private final List<Bytes> distances = new ArrayList<>();
  private final List<IndexRequest.Returned> requested = new ArrayList<>();
  private final Map<Bytes, Loaded> byLabel = new HashMap<>();

  DocumentRows(
      IndexDefinition index, ParsedQuery query, AggregatePlan plan, boolean returnsArrays) {
    this.returnsArrays = returnsArrays && index.isJson();
    this.index = index;
    this.plan = plan;
    if (query.knn() != null) {
      distances.add(query.knn().distanceName());
    }
    query.namedRanges().forEach(it -> distances.add(Objects.requireNonNull(it.distanceName())));
    distances.forEach(name -> load(name, name));
    if (plan.addsScores()) {
      scoreColumns.add(columns.define(SCORE));
    }
    for (Bytes name : plan.fusedScores()) {
      byLabel.put(
          labelOfScore(name),
          new Loaded(columns.define(name), text -> numberOrText(text, Bytes.EMPTY)));
    }
  }

  /** The name under which a hit of {@code FT.HYBRID} has one of its scores. */
  static Bytes labelOfScore(Bytes name) {
    return Bytes.utf8("\0=\0").concat(name);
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
    } else if (source.equals(SCORE) && plan.isHybrid()) {
      scoreColumns.add(columns.define(name));
    } else {
      int column = columns.define(name);
      request(source, false, new Loaded(column, converter(source)));
      if (returnsArrays && !distances.contains(source)) {
        int array = columns.defineUnnamed();
        shownAs.put(column, array);
        request(source, true, new Loaded(array, Datum.Text::new));
      }
    }
  }

  /** The column whose value a reply has. Steps use the first match of a path in all dialects. */
  int shownAs(int column) {
    return shownAs.getOrDefault(column, column);
  }

  /** Loads a property that no {@code LOAD} names, in the cases in which Redis does. */
  void loadImplicitly(Bytes name, boolean forExpression) {
    IndexField field = index.field(name);
    if ((plan.loadsAll() && !index.isJson())
        || (plan.isHybrid() && (name.equals(KEY) || name.equals(SCORE)))) {
      load(name, name);
    } else if (field != null && isNormalized(field)) {
      request(
          name, false, new Loaded(columns.define(name), text -> new Datum.Text(field.tag(text))));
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
  private void request(Bytes source, boolean asArray, Loaded loaded) {
    Bytes label = Bytes.utf8("\0@\0" + requested.size());
    requested.add(new IndexRequest.Returned(source, label, asArray));
    byLabel.put(label, loaded);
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
      } else if (!columns.named().containsKey(name) && !name.equals(HybridPlan.DISTANCE)) {
        whole.add(new Datum.Text(name));
        whole.add(new Datum.Text(value));
      }
    }
    if (plan.loadsAll()) {
      row[wholeColumn] = new Datum.Items(whole);
    }
    scoreColumns.forEach(column -> row[column] = Datum.of(hit.score()));
    keyColumns.forEach(column -> row[column] = new Datum.Text(hit.key().bytes()));
    return row;
  }

  /** The names and values that only {@code LOAD *} has loaded. */
  List<Datum> otherFields(Datum[] row) {
    return row[wholeColumn].items();
  }
}
