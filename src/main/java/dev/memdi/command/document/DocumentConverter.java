package dev.memdi.command.document;

import static dev.memdi.command.document.PieceLayout.STANDARD;

import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.command.CollectionView;
import dev.memdi.command.Keys;
import dev.memdi.command.PieceConverter;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.DocumentException;
import dev.memdi.document.ParsedJson;
import dev.memdi.rdb.ModuleType;
import dev.memdi.rdb.Piece;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Converts a document to its text. It holds all nodes, since only the index tells their order. */
final class DocumentConverter implements PieceConverter {
  private final Map<Bytes, Bytes> nodes = new LinkedHashMap<>();

  @Override
  public List<Piece> add(int part, List<Element> elements) {
    elements.forEach(element -> nodes.put(element.name(), element.value()));
    return List.of();
  }

  @Override
  public List<Piece> end() {
    Bytes text = new PieceTree(nodes::get, nodes::size, DocumentBudget.UNLIMITED).root().text();
    return List.of(new Piece.ModuleValue(ModuleType.JSON, text));
  }

  @Override
  public void read(Keys keys, Key key, CollectionView stored, Consumer<Piece> visitor) {
    var document = new StoredDocument(keys, key, stored, STANDARD, new CommandBudget(keys));
    visitor.accept(new Piece.ModuleValue(ModuleType.JSON, document.root().text()));
  }

  @Override
  public void restore(Keys keys, Key key, CollectionView stored, Bytes bytes) {
    CommandBudget budget = new CommandBudget(keys);
    budget.allowFor(bytes.length());
    try {
      new StoredDocument(keys, key, stored, STANDARD, budget).write(ParsedJson.of(bytes, budget));
    } catch (DocumentException invalid) {
      throw DocumentCall.errorOf(invalid);
    }
  }
}
