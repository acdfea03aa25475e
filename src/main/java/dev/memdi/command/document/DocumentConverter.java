package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.command.CollectionView;
import dev.memdi.command.Keys;
import dev.memdi.command.PieceConverter;
import dev.memdi.rdb.ModuleType;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Converts a document to its text. It holds all nodes, since only the index tells their order. */
final class DocumentConverter implements PieceConverter {
  private final List<Element> nodes = new ArrayList<>();

  @Override
  public List<Piece> add(int part, List<Element> elements) {
    nodes.addAll(elements);
    return List.of();
  }

  @Override
  public List<Piece> end() {
    return List.of(new Piece.ModuleValue(ModuleType.JSON, StoredDocument.text(nodes)));
  }

  @Override
  public void read(Keys keys, Key key, CollectionView stored, Consumer<Piece> visitor) {
    visitor.accept(new Piece.ModuleValue(ModuleType.JSON, StoredDocument.text(keys, key, stored)));
  }

  @Override
  public void restore(Keys keys, Key key, CollectionView stored, Bytes bytes) {
    StoredDocument.store(keys, key, stored, bytes);
  }
}
