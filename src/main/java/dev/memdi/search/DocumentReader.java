package dev.memdi.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.DocumentException;
import dev.memdi.document.JsonKind;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonSource;
import dev.memdi.document.JsonValue;
import dev.memdi.search.IndexField.Flag;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Takes from documents the values that an index holds, and those that a search returns.
 * Thread-safe.
 */
public final class DocumentReader {
  private static final int MAX_PATH_BYTES = 4096;
  private static final int BYTES_PER_PATH_BYTE = 64;
  private static final int MAX_VALUE_BYTES = 24 << 20;

  /** The heap for the values of a document, and for the objects that hold them. */
  private static final int MAX_HEAP_BYTES = 32 << 20;

  private static final int BYTES_PER_TAG = 84;

  /** Includes the objects that the index adds, before it can check its own size. */
  private static final int BYTES_PER_VECTOR = 192;

  private static final IndexedValue ABSENT = new IndexedValue.Absent();

  private final IndexDefinition definition;
  private final List<JsonPath> paths;
  private final Selector language;
  private final Selector score;

  /** Reads one value for {@code RETURN} or {@code LOAD}; null if the document lacks it. */
  public interface Selector {
    @Nullable Bytes read(SourceDocument document);
  }

  public DocumentReader(IndexDefinition definition) {
    this.definition = definition;
    this.paths =
        definition.isJson()
            ? definition.fields().stream().map(field -> path(field.identifier())).toList()
            : List.of();
    this.language = definition.defaults().languageField().map(this::atIdentifier).orElse(_ -> null);
    this.score = definition.defaults().scoreField().map(this::atIdentifier).orElse(_ -> null);
  }

  private Selector atIdentifier(Bytes identifier) {
    return definition.isJson()
        ? first(path(identifier))
        : document -> document.fields().apply(identifier);
  }

  /** Estimates the heap that the parsed paths take. */
  public long bytes() {
    long length = definition.fields().stream().mapToLong(it -> it.identifier().length()).sum();
    length += definition.defaults().languageField().map(Bytes::length).orElse(0);
    length += definition.defaults().scoreField().map(Bytes::length).orElse(0);
    return definition.isJson() ? BYTES_PER_PATH_BYTE * length : 0;
  }

  static JsonPath path(Bytes text) {
    if (text.length() > MAX_PATH_BYTES) {
      throw new SearchException("A JSONPath is limited to " + MAX_PATH_BYTES + " bytes");
    }
    try {
      return JsonPath.parse(text, JsonPath.Filters.WITHOUT_PATTERNS, DocumentBudget.UNLIMITED);
    } catch (DocumentException e) {
      throw new SearchException(
          "Invalid JSONPath '" + SearchException.show(text) + "': " + e.getMessage());
    }
  }

  /** One value for each field. Throws {@link SearchException} if the document can't be indexed. */
  public List<IndexedValue> values(SourceDocument document) {
    Budget budget = new Budget();
    JsonValue root = budget.open(document, paths.size());
    List<IndexedValue> values = new ArrayList<>(definition.fields().size());
    for (IndexField field : definition.fields()) {
      try {
        List<Bytes> elements = elements(field, document, root, budget);
        values.add(elements == null ? ABSENT : value(field, elements, budget));
      } catch (SearchException e) {
        throw new SearchException(
            "Field `" + SearchException.show(field.name()) + "`: " + e.getMessage());
      }
    }
    if (definition.defaults().hasFields()) {
      values.add(traits(document));
    }
    return values;
  }

  /** As in Redis, a document with an unknown language or an invalid score has the default. */
  public IndexedValue.Traits traits(SourceDocument document) {
    DocumentDefaults defaults = definition.defaults();
    return new IndexedValue.Traits(
        Optional.ofNullable(language.read(document))
            .flatMap(Language::find)
            .orElse(defaults.language()),
        Optional.ofNullable(score.read(document))
            .map(SearchNumbers::parse)
            .filter(number -> number >= 0 && number <= Float.MAX_VALUE)
            .orElse(defaults.score()));
  }

  /**
   * Selects a field of the schema by its name, or else any field of a hash or any JSON path.
   *
   * @param asArray whether a path gives a JSON array of all its matches, in place of the first
   */
  public Selector selector(Bytes name, boolean asArray) {
    IndexField field = definition.field(name);
    if (!definition.isJson()) {
      return document -> document.fields().apply(field == null ? name : field.identifier());
    } else if (field == null && (name.isEmpty() || name.at(0) != '$')) {
      return _ -> null;
    }
    JsonPath path = field == null ? path(name) : paths.get(field.position());
    if (path.isRoot()) {
      return document -> whole(document, asArray);
    }
    return asArray ? document -> all(path, document) : first(path);
  }

  /** A whole JSON document, as {@link #selector} gives it. */
  public static Bytes whole(SourceDocument document, boolean asArray) {
    return asArray ? array(List.of(document.text())) : document.text();
  }

  private static Selector first(JsonPath path) {
    return document -> text(path.findFirst(new Budget().open(document, 1)));
  }

  private static @Nullable Bytes all(JsonPath path, SourceDocument document) {
    Budget budget = new Budget();
    List<Bytes> texts = new ArrayList<>();
    for (JsonValue match : path.find(budget.open(document, 1))) {
      texts.add(match.text());
      budget.keep(texts.getLast().length());
    }
    return texts.isEmpty() ? null : array(texts);
  }

  private static Bytes array(List<Bytes> texts) {
    ByteWriter out = new ByteWriter();
    for (Bytes text : texts) {
      out.putByte(out.size() == 0 ? '[' : ',');
      out.putRaw(text.array(), 0, text.length());
    }
    out.putByte(']');
    return out.toBytes();
  }

  private static @Nullable Bytes text(@Nullable JsonValue value) {
    if (value == null) {
      return null;
    }
    return switch (value.kind()) {
      case NULL -> null;
      case STRING -> value.string();
      case BOOLEAN -> Bytes.utf8(value.isTrue() ? "1" : "0");
      case INTEGER, NUMBER, ARRAY, OBJECT -> value.text();
    };
  }

  /** The field's values in the form that a hash has; null if the field is missing. */
  private @Nullable List<Bytes> elements(
      IndexField field, SourceDocument document, JsonValue root, Budget budget) {
    if (!definition.isJson()) {
      Bytes value = document.fields().apply(field.identifier());
      budget.keep(value == null ? 0 : value.length());
      return value == null ? null : List.of(value);
    }
    List<JsonValue> matches = paths.get(field.position()).find(root);
    if (field.type() == IndexField.Type.VECTOR) {
      return blobs(field, matches, budget);
    }
    List<JsonValue> scalars = new ArrayList<>();
    int arrays = 0;
    for (JsonValue match : matches) {
      if (match.isArray()) {
        arrays++;
        scalars.addAll(match.children());
      } else if (match.kind() != JsonKind.NULL) {
        scalars.add(match);
      }
    }
    if (arrays == 0 && scalars.isEmpty()) {
      return null;
    }
    List<Bytes> elements = new ArrayList<>(scalars.size());
    for (JsonValue scalar : scalars) {
      if (scalar.kind() != JsonKind.NULL) {
        checkKind(field.type(), scalar.kind());
        Bytes element = scalar.kind() == JsonKind.STRING ? scalar.string() : scalar.text();
        budget.keep(element.length());
        elements.add(element);
      }
    }
    return elements;
  }

  private static void checkKind(IndexField.Type type, JsonKind kind) {
    boolean fits =
        switch (type) {
          case TAG -> kind == JsonKind.STRING || kind == JsonKind.BOOLEAN;
          case TEXT, GEO -> kind == JsonKind.STRING;
          case NUMERIC, VECTOR -> kind.isNumeric();
        };
    if (!fits) {
      throw new SearchException("a JSON " + kind.text() + " can't be indexed as " + type);
    }
  }

  /** A path may match the numbers of one vector, several vectors, or an array of vectors. */
  private static @Nullable List<Bytes> blobs(
      IndexField field, List<JsonValue> matches, Budget budget) {
    List<JsonValue> values = matches.stream().filter(it -> it.kind() != JsonKind.NULL).toList();
    if (values.stream().noneMatch(JsonValue::isArray)) {
      return values.isEmpty() ? null : List.of(blob(field, values, budget));
    }
    List<Bytes> blobs = new ArrayList<>();
    for (JsonValue value : values) {
      List<JsonValue> items = value.isArray() ? value.children() : List.of(value);
      boolean isNested = !items.isEmpty() && items.stream().allMatch(JsonValue::isArray);
      for (JsonValue vector : isNested ? items : List.of(value)) {
        blobs.add(blob(field, isNested ? vector.children() : items, budget));
      }
    }
    return blobs;
  }

  /** Replaces the numbers in the budget by their vector. */
  private static Bytes blob(IndexField field, List<JsonValue> numbers, Budget budget) {
    VectorOptions vector = field.vector();
    if (numbers.size() != vector.dimensions()) {
      throw new SearchException(
          "expected a vector of " + vector.dimensions() + " numbers, but got " + numbers.size());
    }
    budget.hold(BYTES_PER_VECTOR - (long) DocumentBudget.ITEM_BYTES * numbers.size());
    budget.keep(vector.storedLength());
    byte[] blob = new byte[vector.blobLength()];
    ByteBuffer buffer = ByteBuffer.wrap(blob).order(ByteOrder.LITTLE_ENDIAN);
    for (JsonValue number : numbers) {
      checkKind(field.type(), number.kind());
      vector.type().write(number.number(), buffer);
    }
    return Bytes.wrap(blob);
  }

  private IndexedValue value(IndexField field, List<Bytes> elements, Budget budget) {
    return switch (field.type()) {
      case TAG -> new IndexedValue.Tags(tags(field, elements, budget), sortKey(field, elements));
      case TEXT -> new IndexedValue.Texts(elements, sortKey(field, elements));
      case NUMERIC -> new IndexedValue.Numbers(elements.stream().map(e -> number(e)).toList());
      case GEO -> new IndexedValue.Points(elements.stream().map(e -> point(e)).toList());
      case VECTOR ->
          new IndexedValue.Vectors(elements.stream().map(field.vector()::checked).toList());
    };
  }

  private Bytes sortKey(IndexField field, List<Bytes> strings) {
    Bytes first = strings.isEmpty() ? Bytes.EMPTY : strings.getFirst();
    boolean isNormalized = field.has(Flag.SORTABLE) && !field.has(Flag.UNF) && !definition.isJson();
    return isNormalized ? field.tag(first) : first;
  }

  private static List<Bytes> tags(IndexField field, List<Bytes> strings, Budget budget) {
    Set<Bytes> tags = new LinkedHashSet<>();
    for (Bytes string : strings) {
      if (field.separator().isEmpty()) {
        tags.add(field.tag(string));
        continue;
      }
      int start = 0;
      for (int end = 0; end <= string.length(); end++) {
        if (end == string.length() || string.at(end) == field.separator().at(0)) {
          budget.hold(BYTES_PER_TAG + (long) end - start);
          tags.add(field.tag(TextTokenizer.trim(string, start, end)));
          start = end + 1;
        }
      }
    }
    if (!field.has(Flag.INDEXEMPTY)) {
      tags.remove(Bytes.EMPTY);
    }
    return List.copyOf(tags);
  }

  private static double number(Bytes text) {
    double number = SearchNumbers.parse(text);
    if (Double.isNaN(number)) {
      throw new SearchException("invalid numeric value");
    }
    return number;
  }

  private static IndexedValue.Point point(Bytes text) {
    IndexedValue.Point point = IndexedValue.Point.parse(text);
    if (point == null) {
      throw new SearchException("invalid geo value: expected longitude,latitude");
    }
    return point;
  }

  /**
   * Stops paths such as {@code $..*..*..*}, whose cost grows much faster than the document. It
   * counts steps and not time, so all replicas refuse the same documents.
   */
  private static final class Budget implements DocumentBudget {
    private long stepsLeft = 16 << 20;
    private long heap;
    private long values;
    private long copies;

    JsonValue open(SourceDocument document, int paths) {
      JsonSource json = document.json().apply(this);
      stepsLeft += (128 + 16L * paths) * json.length();
      return json.root();
    }

    @Override
    public void work(long steps) {
      stepsLeft -= steps;
      if (stepsLeft < 0) {
        throw new SearchException("The JSONPath needs too much work: use a simpler one");
      }
    }

    @Override
    public void hold(long bytes) {
      heap += bytes;
      check(heap <= MAX_HEAP_BYTES, "too many values");
    }

    /** A string is copied twice while it is decoded. */
    @Override
    public void holdBriefly(long bytes) {
      copies += bytes;
      check(copies <= 2L * (MAX_VALUE_BYTES + "\"\"".length()), "a string above 24 MiB");
    }

    /** Counts the content of a value. */
    void keep(long bytes) {
      values += bytes;
      check(values <= MAX_VALUE_BYTES, "more than 24 MiB of values");
      hold(bytes);
    }

    private static void check(boolean fits, String excess) {
      if (!fits) {
        throw new SearchException("The document has " + excess + ": split it");
      }
    }
  }
}
