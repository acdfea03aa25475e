package dev.memdi.api.codec;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Result;
import java.util.List;

/**
 * Elements of a collection in a snapshot of a shard or in a backup. There, an entry has them as its
 * value. A large collection takes several entries that follow each other.
 *
 * @param part of the type's layout; the parts of a collection ascend. Part 1 of a hash has the
 *     milliseconds that fields have left, in 8 bytes
 * @param first whether these are the collection's first elements
 */
public record CollectionPart(CollectionType type, int part, boolean first, List<Element> elements) {
  public CollectionPart {
    elements = List.copyOf(elements);
  }

  /** Elements of part 0. */
  public CollectionPart(CollectionType type, boolean first, List<Element> elements) {
    this(type, 0, first, elements);
  }

  /** Whether it is more than the members of a set or the fields of a hash. */
  public boolean needsCommands() {
    return type.needsCommands() || part != 0;
  }

  /** The edit that writes these elements. */
  public ElementEdit toEdit() {
    return needsCommands()
        ? new ElementEdit.Restore(part, first, elements)
        : new ElementEdit.Put(elements, true);
  }

  public Bytes toBytes() {
    ByteWriter out = new ByteWriter();
    ElementCodec.putType(type, out);
    ElementCodec.putPiece(part, first, elements, out);
    return out.toBytes();
  }

  /** Throws {@link MalformedBytesException}. */
  public static CollectionPart of(Bytes bytes) {
    return read(new ByteReader(bytes));
  }

  /** Reads up to the end. Throws {@link MalformedBytesException}. */
  public static CollectionPart read(ByteReader in) {
    CollectionType type = ElementCodec.takeType(in);
    ElementEdit.Restore piece = ElementCodec.takePiece(in);
    in.expectEnd();
    return new CollectionPart(type, piece.part(), piece.first(), piece.elements());
  }

  /** The entries of a page with which a collection begins: one for each key. */
  public static List<Result.Entry> firstOf(List<Result.Entry> page) {
    return page.stream().filter(entry -> of(entry.value()).first).toList();
  }
}
