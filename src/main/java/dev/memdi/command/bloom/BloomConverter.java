package dev.memdi.command.bloom;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.command.PieceConverter;
import dev.memdi.rdb.ModuleType;
import dev.memdi.rdb.Piece;
import java.util.List;

/** Converts a filter for {@code DUMP} and back: the name and the value of each element in turn. */
final class BloomConverter implements PieceConverter {

  @Override
  public List<Piece> add(int part, List<Element> elements) {
    ByteWriter out = new ByteWriter();
    for (Element element : elements) {
      out.putBytes(element.name());
      out.putBytes(element.value());
    }
    return List.of(new Piece.ModuleValue(ModuleType.BLOOM, out.toBytes()));
  }

  @Override
  public void restore(Keys keys, Key key, CollectionView collection, Bytes bytes) {
    try {
      for (ByteReader in = new ByteReader(bytes); in.remaining() > 0; ) {
        if (collection.part(0).put(in.takeBytes(), in.takeBytes()) != null) {
          throw CommandException.badData("the filter has a block twice");
        }
      }
    } catch (MalformedBytesException _) {
      throw CommandException.badData("the filter is cut short");
    }
    BloomFilter.check(collection);
  }
}
