package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Result;
import java.util.List;

/**
 * Elements of a collection in a snapshot of a shard or in a backup. There, an entry has them as its
 * value. A large collection takes several entries that follow each other.
 *
 * @param first whether these are the collection's first elements
 */
public record CollectionPart(CollectionType type, boolean first, List<Element> elements) {
  public CollectionPart {
    elements = List.copyOf(elements);
  }

  public Bytes toBytes() {
    ByteWriter out = new ByteWriter();
    ElementCodec.putType(type, out);
    out.putBoolean(first);
    ElementCodec.putElements(elements, out);
    return out.toBytes();
  }

  /** Throws {@link MalformedBytesException}. */
  public static CollectionPart of(Bytes bytes) {
    ByteReader in = new ByteReader(bytes);
    CollectionType type = ElementCodec.takeType(in);
    boolean first = in.takeBoolean();
    CollectionPart part = new CollectionPart(type, first, ElementCodec.takeElements(in));
    in.expectEnd();
    return part;
  }

  /** The entries of a page with which a collection begins: one for each key. */
  public static List<Result.Entry> firstOf(List<Result.Entry> page) {
    return page.stream().filter(entry -> of(entry.value()).first).toList();
  }
}
