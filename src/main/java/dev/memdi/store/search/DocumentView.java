package dev.memdi.store.search;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.command.document.StoredDocument;
import dev.memdi.search.SourceDocument;
import dev.memdi.table.BPlusTree;
import dev.memdi.table.ElementReader;
import dev.memdi.table.FieldDeadlines;
import dev.memdi.table.LiveFields;
import dev.memdi.table.OrderedCells;
import dev.memdi.table.StoredValue;
import dev.memdi.table.Table;
import dev.memdi.table.layered.LayeredView;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The documents of an index in one view of the table. A key or a field is gone once an entry has a
 * stamp at or after its deadline, even if it is still stored.
 */
record DocumentView(
    IndexScope scope, Table.View table, long revision, long stamp, IndexMemory.Turnover turnover) {

  /** Null unless the key holds a document. */
  @Nullable StoredValue get(Key key) {
    StoredValue stored = table.keys().get(key.bytes().array());
    return stored != null && isDocument(stored) ? stored : null;
  }

  boolean isDocument(StoredValue stored) {
    return scope.hasType(stored) && scope.hasName(stored) && !stored.isDue(stamp);
  }

  /** Visits all keys under the prefixes above {@code after}. Returns whether it reached the end. */
  boolean scan(@Nullable Key after, BPlusTree.Visitor visitor) {
    Bytes first =
        after == null ? Bytes.EMPTY : Bytes.wrap(OrderedCells.after(after.bytes().array()));
    boolean[] continues = {true};
    for (Bytes prefix : scope.prefixes()) {
      Bytes from = first.compareTo(prefix) > 0 ? first : prefix;
      if (continues[0] && from.startsWith(prefix)) {
        table
            .keys()
            .scan(
                from.array(),
                OrderedCells.behind(prefix.array()),
                stored -> continues[0] = visitor.visit(stored));
      }
    }
    return continues[0];
  }

  /** At least the number of keys that a scan visits. An engine would read them to count them. */
  long maxKeys() {
    List<Bytes> counted = table instanceof LayeredView ? List.of(Bytes.EMPTY) : scope.prefixes();
    return counted.stream().mapToLong(prefix -> table.keys().count(prefix.array())).sum();
  }

  ElementReader elements(StoredValue document) {
    return new ElementReader(LiveFields.of(table.elements(), document, stamp), document.number());
  }

  /** Reports the length of each element before it is copied. */
  SourceDocument source(StoredValue document, IntConsumer reading) {
    ElementReader elements = elements(document);
    Function<Bytes, @Nullable Bytes> values = name -> value(elements, name, reading);
    return scope.type() == CollectionType.JSON
        ? SourceDocument.inPieces(budget -> StoredDocument.source(values, elements::count, budget))
        : SourceDocument.hash(values);
  }

  /** When the next of its visible fields expires, or {@link StoredValue#NO_DEADLINE}. */
  long nextFieldDeadline(StoredValue document) {
    return document.hasDueField(stamp)
        ? new FieldDeadlines(table.elements(), document.number()).firstAfter(stamp)
        : document.firstFieldDeadline();
  }

  private static @Nullable Bytes value(ElementReader elements, Bytes name, IntConsumer reading) {
    StoredValue element = elements.get(name);
    reading.accept(element == null ? 0 : element.length());
    return element == null ? null : element.value();
  }
}
