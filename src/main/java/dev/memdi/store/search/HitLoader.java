package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.Result;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.SearchException;
import dev.memdi.search.SourceDocument;
import dev.memdi.search.index.Highlighter;
import dev.memdi.search.query.ParsedQuery;
import dev.memdi.search.shard.Hit;
import dev.memdi.search.shard.IndexAnswer;
import dev.memdi.search.shard.IndexRequest;
import dev.memdi.table.StoredValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Gives the hits of one search their requested content, from the view in which they match. */
final class HitLoader {
  private static final Bytes WHOLE_JSON = Bytes.utf8("$");

  /** Reading a hash of this weight takes less time than counting it first. */
  private static final int UNCOUNTED = 4 << 10;

  private final DocumentView view;
  private final DocumentReader reader;
  private final IndexRequest.Search search;
  private final long maxBytes;
  private final BooleanSupplier isLate;
  private final List<DocumentReader.Selector> selectors;
  private final IndexDefinition definition;
  private final @Nullable Highlighter highlighter;

  HitLoader(
      DocumentView view,
      DocumentReader reader,
      IndexDefinition definition,
      ParsedQuery query,
      IndexRequest.Search search,
      long maxBytes,
      BooleanSupplier isLate) {
    this.view = view;
    this.reader = reader;
    this.search = search;
    this.maxBytes = maxBytes;
    this.isLate = isLate;
    this.selectors =
        search.content().fields().stream()
            .map(field -> reader.selector(field.source(), field.asArray()))
            .toList();
    this.definition = definition;
    this.highlighter =
        search.content().highlight().isPresent()
            ? new Highlighter(definition, query, search, maxBytes, isLate)
            : null;
    if (highlighter != null
        && definition.isJson()
        && (search.content().whole() || search.query().returnsArrays())) {
      throw new SearchException(
          "HIGHLIGHT of JSON documents needs RETURN with their text fields, and DIALECT 1 or 2");
    }
  }

  IndexAnswer.Hits load(IndexAnswer.Hits found) {
    boolean isPage =
        search.order() instanceof IndexRequest.Order.ByKey
            && found.nearest() == IndexAnswer.Hits.NOT_KNN;
    List<Hit> loaded = new ArrayList<>();
    long bytes = 0;
    for (Hit hit : found.hits()) {
      Hit full = hit.with(search.content().includes(loaded.size()) ? content(hit) : List.of());
      bytes += full.bytes();
      if (bytes > maxBytes && isPage && !loaded.isEmpty()) {
        break;
      }
      checkBounds(bytes);
      loaded.add(full);
    }
    return new IndexAnswer.Hits(found.total(), found.nearest(), loaded);
  }

  private List<Bytes> content(Hit hit) {
    StoredValue stored = view.get(hit.key());
    if (stored == null) {
      return List.of(); // only with broken rules
    }
    try (var permit = new LargeDocumentPermit()) {
      return content(hit, stored, view.source(stored, permit::reading));
    }
  }

  private List<Bytes> content(Hit hit, StoredValue stored, SourceDocument source) {
    boolean whole = search.content().whole();
    List<Bytes> content = new ArrayList<>(whole ? hit.fields() : List.of());
    if (whole && stored.type() == CollectionType.JSON) {
      addSortField(source, hit, content);
      Collections.addAll(
          content, WHOLE_JSON, DocumentReader.whole(source, search.query().returnsArrays()));
    } else if (whole) {
      addHash(stored, source, hit, content);
    }

    long bytes = 0;
    for (int i = 0; i < selectors.size(); i++) {
      IndexRequest.Returned field = search.content().fields().get(i);
      Bytes distance = distance(hit, field.source());
      Bytes value = distance == null ? selectors.get(i).read(source) : distance;
      if (value != null) {
        value = highlighted(field.source(), value, source);
        Collections.addAll(content, field.name(), value);
        bytes += value.length();
      }
      checkBounds(bytes); // a request may name one large field many times
    }
    return content;
  }

  private void addSortField(SourceDocument json, Hit hit, List<Bytes> content) {
    if (search.order() instanceof IndexRequest.Order.ByField(Bytes field, _)
        && distance(hit, field) == null) {
      Bytes value = reader.selector(field, search.query().returnsArrays()).read(json);
      if (value != null) {
        Collections.addAll(content, field, value);
      }
    }
  }

  private void addHash(StoredValue hash, SourceDocument source, Hit hit, List<Bytes> content) {
    Result all = view.elements(hash).all(true, maxBytes, UNCOUNTED, () -> null);
    if (!(all instanceof Result.Elements(List<Element> fields, _))) {
      throw tooLarge();
    }
    for (Element field : fields) {
      if (distance(hit, field.name()) == null) {
        Collections.addAll(content, field.name(), highlighted(field.name(), field.value(), source));
      }
    }
  }

  /** {@code name} is that of a text field in the schema, or in the document. */
  private Bytes highlighted(Bytes name, Bytes value, SourceDocument source) {
    Highlighter tags = highlighter;
    if (tags == null) {
      return value;
    }
    return definition.fields().stream()
        .filter(it ->
            it.type() == IndexField.Type.TEXT
                && (it.identifier().equals(name) || it.name().equals(name)))
        .findFirst()
        .map(field -> tags.apply(field, value, reader.traits(source).language()))
        .orElse(value);
  }

  private static @Nullable Bytes distance(Hit hit, Bytes name) {
    for (int i = 0; i < hit.fields().size(); i += 2) {
      if (hit.fields().get(i).equals(name)) {
        return hit.fields().get(i + 1);
      }
    }
    return null;
  }

  private void checkBounds(long bytes) {
    if (bytes > maxBytes) {
      throw tooLarge();
    }
    if (isLate.getAsBoolean()) {
      throw new SearchException(IndexAnswer.Failure.TIMEOUT.line());
    }
  }

  private SearchException tooLarge() {
    String words = maxBytes + " bytes of memory: lower LIMIT, or RETURN fewer fields";
    return new SearchException(RefusalKind.LARGE_SEARCH.with(words).commandError().orElseThrow());
  }
}
