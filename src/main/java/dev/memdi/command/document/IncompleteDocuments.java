package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.document.DocumentBudget;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the JSON documents in a snapshot that an interrupted restore has left in part. They lack a
 * child of their root, or are shorter than it states. It keeps no document.
 */
public final class IncompleteDocuments {
  private final Consumer<Key> found;
  private final Set<Bytes> missingChildren = new LinkedHashSet<>();
  private long missingBytes;
  private @Nullable Key key;

  public IncompleteDocuments(Consumer<Key> found) {
    this.found = found;
  }

  /** Takes the parts of all collections, in their order. */
  public void add(Result.Entry entry) {
    if (entry.value().at(0) != CollectionType.JSON.code()) {
      return;
    }
    CollectionPart part = CollectionPart.of(entry.value());
    if (part.first()) {
      end();
      key = entry.key();
    }
    for (Element element : part.elements()) {
      if (element.name().equals(PieceTree.ROOT)) {
        expect(element.value());
      }
      missingChildren.remove(element.name());
      missingBytes -= element.value().length();
    }
  }

  private void expect(Bytes root) {
    try {
      var tree = new PieceTree(_ -> root, () -> Integer.MAX_VALUE, DocumentBudget.UNLIMITED);
      missingBytes = tree.length();
      for (IndexEntries entry = new IndexEntries(tree.top); tree.height > 0 && entry.next(); ) {
        missingChildren.add(PieceTree.nameOf(entry.child()));
      }
    } catch (IncompleteDocumentException | IndexOutOfBoundsException | IllegalArgumentException _) {
      missingBytes = Long.MAX_VALUE; // a damaged root must not end the backup of other keys
    }
  }

  public void end() {
    if (key != null && (missingBytes > 0 || !missingChildren.isEmpty())) {
      found.accept(key);
    }
    missingBytes = 0;
    missingChildren.clear();
  }
}
