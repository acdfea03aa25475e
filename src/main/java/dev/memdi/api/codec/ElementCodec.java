package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.PackedList;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes queries and edits of collections, as a tag and fields. Edits are stored on
 * disk, so tags must never change their meaning.
 */
final class ElementCodec {
  private static final int SIZE = 1;
  private static final int NAMED = 2;
  private static final int ALL = 3;
  private static final int PAGE = 4;
  private static final int SAMPLE = 5;
  private static final int MEMORY = 6;

  private static final int PUT = 1;
  private static final int REMOVE = 2;
  private static final int TAKE = 3;
  private static final int INCREASE = 4;
  private static final int INCREASE_DECIMAL = 5;
  private static final int RETIME = 6;
  private static final int RESTORE = 7;
  private static final int PATCH = 8;

  private ElementCodec() {}

  static void putType(CollectionType type, ByteWriter out) {
    out.putByte(type.code());
  }

  static CollectionType takeType(ByteReader in) {
    int code = in.takeByte();
    return CollectionType.of(code)
        .orElseThrow(() -> new MalformedBytesException("unknown type of a collection: " + code));
  }

  static void writeQuery(ElementQuery query, ByteWriter out) {
    switch (query) {
      case ElementQuery.Size() -> out.putByte(SIZE);
      case ElementQuery.Memory() -> out.putByte(MEMORY);
      case ElementQuery.Named(List<Bytes> names) -> out.tag(NAMED).putList(names, out::putBytes);
      case ElementQuery.All(boolean values) -> out.tag(ALL).putBoolean(values);
      case ElementQuery.Page(Optional<Bytes> after, int limit) -> {
        out.putByte(PAGE);
        out.putOptional(after, out::putBytes);
        out.putVarint(limit);
      }
      case ElementQuery.Sample sample -> {
        out.putByte(SAMPLE);
        putSample(sample, out);
      }
    }
  }

  static ElementQuery readQuery(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case SIZE -> new ElementQuery.Size();
      case MEMORY -> new ElementQuery.Memory();
      case NAMED -> new ElementQuery.Named(takeNames(in));
      case ALL -> new ElementQuery.All(in.takeBoolean());
      case PAGE -> {
        Optional<Bytes> after = in.takeBoolean() ? Optional.of(in.takeBytes()) : Optional.empty();
        int limit = (int) in.takeUpTo(Integer.MAX_VALUE, "the limit of a page");
        if (limit < 1) {
          throw new MalformedBytesException("the limit of a page must be at least 1");
        }
        yield new ElementQuery.Page(after, limit);
      }
      case SAMPLE -> takeSample(in);
      default -> throw new MalformedBytesException("unknown tag of a query: " + tag);
    };
  }

  static void writeEdit(ElementEdit edit, ByteWriter out) {
    switch (edit) {
      case ElementEdit.Put(List<Element> elements, boolean replace) -> {
        out.putByte(PUT);
        out.putBoolean(replace);
        putElements(elements, out);
      }
      case ElementEdit.Remove(List<Bytes> names) -> out.tag(REMOVE).putList(names, out::putBytes);
      case ElementEdit.Take(ElementQuery.Sample sample) -> {
        out.putByte(TAKE);
        putSample(sample, out);
      }
      case ElementEdit.Increase(Bytes name, long delta) -> {
        out.putByte(INCREASE);
        out.putBytes(name);
        out.putSigned(delta);
      }
      case ElementEdit.IncreaseDecimal(Bytes name, BigDecimal delta) -> {
        out.putByte(INCREASE_DECIMAL);
        out.putBytes(name);
        StepCodec.putDecimal(delta, out);
      }
      case ElementEdit.Retime(Optional<Duration> ttl) ->
          out.tag(RETIME).putVarint(ttl.map(Duration::toMillis).orElse(0L));
      case ElementEdit.Restore(int part, boolean first, List<Element> elements) -> {
        out.putByte(RESTORE);
        putPiece(part, first, elements, out);
      }
      case ElementEdit.Patch(int part, List<Element> elements, List<Bytes> removed) -> {
        out.putByte(PATCH);
        putPiece(part, false, elements, out);
        out.putList(removed, out::putBytes);
      }
    }
  }

  static ElementEdit readEdit(ByteReader in) {
    int tag = in.takeByte();
    return switch (tag) {
      case PUT -> {
        boolean replace = in.takeBoolean();
        yield new ElementEdit.Put(takeElements(in), replace);
      }
      case REMOVE -> new ElementEdit.Remove(takeNames(in));
      case TAKE -> new ElementEdit.Take(takeSample(in));
      case INCREASE -> new ElementEdit.Increase(in.takeBytes(), in.takeSigned());
      case INCREASE_DECIMAL ->
          new ElementEdit.IncreaseDecimal(in.takeBytes(), StepCodec.takeDecimal(in));
      case RETIME -> {
        long millis = in.takeUpTo(Long.MAX_VALUE, "a TTL");
        yield new ElementEdit.Retime(
            millis == 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis)));
      }
      case RESTORE -> takePiece(in);
      case PATCH -> {
        ElementEdit.Restore piece = takePiece(in);
        yield new ElementEdit.Patch(piece.part(), piece.elements(), takeNames(in));
      }
      default -> throw new MalformedBytesException("unknown tag of an edit: " + tag);
    };
  }

  /** For part 0, the first byte is just {@code first}, as stored data have it. */
  static void putPiece(int part, boolean first, List<Element> elements, ByteWriter out) {
    out.putByte(first ? 1 : 2 * part);
    putElements(elements, out);
  }

  static ElementEdit.Restore takePiece(ByteReader in) {
    int place = in.takeByte();
    if (place >= 2 * ElementEdit.Restore.PARTS || (place > 1 && place % 2 == 1)) {
      throw new MalformedBytesException("unknown part of a collection: " + place);
    }
    return new ElementEdit.Restore(place / 2, place == 1, takeElements(in));
  }

  static void putElements(List<Element> elements, ByteWriter out) {
    out.putVarint(elements.size());
    for (Element element : elements) {
      out.putBytes(element.name());
      out.putBytes(element.value());
    }
  }

  static List<Element> takeElements(ByteReader in) {
    Element[] elements = new Element[in.takeCount("elements", DecodeBudget.STRING)];
    for (int i = 0; i < elements.length; i++) {
      elements[i] = new Element(in.takeBytes(), in.takeBytes());
    }
    return List.of(elements); // so that an edit need not copy it
  }

  /** Like {@link #takeElements}, for a result that may wait for its client. */
  static List<Element> takePacked(ByteReader in) {
    List<Element> elements = new PackedList<>();
    for (int left = in.takeCount("elements", DecodeBudget.STRING); left > 0; left--) {
      elements.add(new Element(in.takeBytes(), in.takeBytes()));
    }
    return elements;
  }

  private static List<Bytes> takeNames(ByteReader in) {
    return in.takeList("names", DecodeBudget.STRING, in::takeBytes);
  }

  private static void putSample(ElementQuery.Sample sample, ByteWriter out) {
    out.putLong(sample.seed());
    out.putVarint(sample.count());
    out.putBoolean(sample.distinct());
  }

  private static ElementQuery.Sample takeSample(ByteReader in) {
    return new ElementQuery.Sample(
        in.takeLong(), (int) in.takeUpTo(Integer.MAX_VALUE, "a sample's size"), in.takeBoolean());
  }
}
