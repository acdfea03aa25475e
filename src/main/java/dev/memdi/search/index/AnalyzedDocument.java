package dev.memdi.search.index;

import dev.memdi.api.Bytes;
import dev.memdi.search.DocumentDefaults;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.IndexField;
import dev.memdi.search.IndexField.Flag;
import dev.memdi.search.IndexedValue;
import dev.memdi.search.Language;
import dev.memdi.search.SearchException;
import dev.memdi.search.TextTokenizer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/** The terms, numbers and column values that a segment takes from a document. */
final class AnalyzedDocument {
  /** Enough for about half a million words. It must fit beside the data in a heap of 256 MiB. */
  private static final long MAX_HEAP_BYTES = 32 << 20;

  /** An oversized document stays on the heap in this form. */
  private static final long MAX_OVERSIZED_BYTES = 2 << 20;

  record Token(BytesRef term, int position) {}

  /** A number, or the latitude of a point. */
  record Coordinate(int field, double value) {}

  final IndexedDocument document;
  final List<Token> tokens = new ArrayList<>();
  final List<Coordinate> coordinates = new ArrayList<>();

  /** For each field, its sort key or its {@link #packed} numbers. */
  final @Nullable Bytes[] columns;

  /** Whether a term is too long for Lucene. */
  boolean isOversized;

  long heapBytes = 200;
  private final Language language;
  private int position;

  /** Also sets the document's statistics and size. */
  AnalyzedDocument(
      IndexedDocument document, IndexDefinition definition, List<IndexedValue> values) {
    this.document = document;
    DocumentDefaults defaults = definition.defaults();
    var traits =
        values.getLast() instanceof IndexedValue.Traits own
            ? own
            : new IndexedValue.Traits(defaults.language(), defaults.score());
    language = traits.language();
    document.score = traits.score();
    columns = new Bytes[definition.fields().size()];
    for (IndexField field : definition.fields()) {
      IndexedValue value = values.get(field.position());
      Bytes column = column(field, value);
      columns[field.position()] = column;
      int bytes = column == null ? 0 : 4 + column.length();
      document.bytes += bytes;
      heapBytes += 32 + bytes;
      if (value instanceof IndexedValue.Absent && field.has(Flag.INDEXMISSING)) {
        add(term(TermKind.MISSING, field, Bytes.EMPTY));
      } else if (!field.has(Flag.NOINDEX)) {
        switch (value) {
          case IndexedValue.Tags tags ->
              tags.tags().forEach(tag -> add(term(TermKind.PLAIN, field, tag)));
          case IndexedValue.Texts texts -> addTexts(field, texts.texts(), definition.stopWords());
          case IndexedValue.Numbers numbers ->
              numbers.numbers().forEach(number -> add(field, number));
          case IndexedValue.Points points ->
              points.points().forEach(point -> add(field, point.latitude()));
          case IndexedValue.Absent _, IndexedValue.Vectors _, IndexedValue.Traits _ -> {}
        }
      }
    }
    document.bytes = isOversized ? 2 * heapBytes : 16 + document.bytes * 5 / 4;
  }

  /** The numbers, or the longitude and latitude of each point, as doubles. */
  static Bytes packed(IndexedValue value) {
    if (value instanceof IndexedValue.Numbers(var numbers)) {
      ByteBuffer buffer = ByteBuffer.allocate(Double.BYTES * numbers.size());
      numbers.forEach(buffer::putDouble);
      return Bytes.wrap(buffer.array());
    }
    List<IndexedValue.Point> points = ((IndexedValue.Points) value).points();
    ByteBuffer buffer = ByteBuffer.allocate(2 * Double.BYTES * points.size());
    points.forEach(point -> buffer.putDouble(point.longitude()).putDouble(point.latitude()));
    return Bytes.wrap(buffer.array());
  }

  /** A column has only the start of a longer sort key. */
  static int keptSortBytes(IndexField field) {
    return field.has(Flag.SORTABLE) ? 4096 : 256;
  }

  static Bytes sortKey(IndexedValue value) {
    return value instanceof IndexedValue.Tags tags
        ? tags.sortKey()
        : ((IndexedValue.Texts) value).sortKey();
  }

  private static @Nullable Bytes column(IndexField field, IndexedValue value) {
    return switch (value) {
      case IndexedValue.Tags _, IndexedValue.Texts _ -> {
        Bytes key = sortKey(value);
        yield Bytes.copyOf(key.array(), 0, Math.min(key.length(), keptSortBytes(field)));
      }
      case IndexedValue.Numbers _, IndexedValue.Points _ -> packed(value);
      case IndexedValue.Absent _, IndexedValue.Vectors _, IndexedValue.Traits _ -> null;
    };
  }

  private void addTexts(IndexField field, List<Bytes> texts, Set<Bytes> stopWords) {
    Map<Bytes, Word> known = new HashMap<>();
    for (Bytes text : texts) {
      var words = new TextTokenizer(text, stopWords, language);
      Bytes next = text.isEmpty() && field.has(Flag.INDEXEMPTY) ? text : words.next();
      for (; next != null; next = words.next()) {
        Word word = known.computeIfAbsent(next, first -> new Word(field, first));
        document.maxFrequency = Math.max(document.maxFrequency, ++word.frequency);
        document.length++;
        document.weightedLength += (float) field.weight();
        add(word.plain);
        if (word.stem != null) {
          add(word.stem);
        }
        position++;
      }
      position++; // no phrase spans two strings of an array
    }
    position -= texts.isEmpty() ? 0 : 1; // for TFIDF, the next field follows without a gap
  }

  private BytesRef term(TermKind kind, IndexField field, Bytes text) {
    BytesRef term = kind.term(field, text);
    isOversized |= term.length > IndexWriter.MAX_TERM_LENGTH;
    heapBytes += 130 + term.length;
    // Documents share their short terms in the dictionary, but seldom their long ones.
    document.bytes += text.length() < 12 ? 2 : 4 + text.length();
    return term;
  }

  private void add(BytesRef term) {
    tokens.add(new Token(term, position));
    document.bytes += 2;
    heapBytes += 28;
    if (heapBytes > MAX_HEAP_BYTES) {
      throw new SearchException("The document has too many words to be indexed: split it");
    } else if (isOversized && heapBytes > MAX_OVERSIZED_BYTES) {
      throw new SearchException("The document is too large for a word or tag above 32 KiB");
    }
  }

  private void add(IndexField field, double number) {
    coordinates.add(new Coordinate(field.position(), number));
    heapBytes += 32;
    document.bytes += 10;
  }

  /** The terms that all occurrences of a word in a field share. */
  private final class Word {
    final BytesRef plain;
    final @Nullable BytesRef stem;
    int frequency;

    Word(IndexField field, Bytes text) {
      Bytes stemmed = field.has(Flag.NOSTEM) ? text : Stemmers.stem(text, language);
      plain = term(TermKind.PLAIN, field, text);
      stem = stemmed.equals(text) ? null : term(TermKind.STEM, field, stemmed);
    }
  }
}
