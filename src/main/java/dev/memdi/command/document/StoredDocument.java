package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Key;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.JsonSource;
import dev.memdi.document.JsonValue;
import dev.memdi.document.ParsedJson;
import dev.memdi.document.TextEdits;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The JSON document of a key, for one read or one change. */
public final class StoredDocument {
  private final Keys keys;
  private final Key key;
  private final CollectionView collection;
  private final PieceLayout layout;
  private final CommandBudget budget;
  private final TextEdits edits;
  private @Nullable PieceTree tree;

  StoredDocument(
      Keys keys, Key key, CollectionView collection, PieceLayout layout, CommandBudget budget) {
    this.keys = keys;
    this.key = key;
    this.collection = collection;
    this.layout = layout;
    this.budget = budget;
    this.edits = new TextEdits(budget);
  }

  /** Reads a document on demand, from a lookup of its elements and their number. */
  public static JsonSource source(
      Function<Bytes, @Nullable Bytes> elements, LongSupplier count, DocumentBudget budget) {
    return new PieceTree(elements, count, budget);
  }

  boolean exists() {
    return collection.exists();
  }

  /** Throws Redis' error if the key does not exist. */
  JsonValue root() {
    return tree().root();
  }

  /** The changes that {@link #commit} will apply. */
  TextEdits edits() {
    return edits;
  }

  /** Sets the whole document. The key keeps its TTL. */
  void replace(ParsedJson json, Cause cause) {
    write(json);
    collection.changed(cause);
  }

  void delete(Cause cause) {
    collection.part(0).removeRange(null, null);
    collection.changed(cause);
  }

  /** Applies the edits, and reports the event if there are any. */
  void commit(Cause cause) {
    List<TextEdits.Edit> ordered = edits.inOrder();
    if (ordered.isEmpty()) {
      return;
    }
    long growth = 0;
    long added = 0;
    for (TextEdits.Edit edit : ordered) {
      growth += edit.growth();
      added += edit.text().length();
    }
    if (growth > 0) {
      keys.checkLength(key, tree().length() + growth);
    }
    budget.hold(added);
    budget.allowCopyOf(added);
    withWriter(writer -> writer.apply(tree(), ordered));
    collection.changed(cause);
  }

  /** Like {@link #replace}, but the caller reports the change. */
  void write(ParsedJson json) {
    Bytes compact = json.textAt(0);
    keys.checkLength(key, compact.length());
    withWriter(writer -> writer.store(compact));
  }

  /** The writer keeps no node. The transaction counts those that it stores and replaces. */
  private void withWriter(Consumer<PieceTreeWriter> task) {
    keys.skim(() -> task.accept(new PieceTreeWriter(collection.part(0), layout, budget)));
  }

  private PieceTree tree() {
    if (tree == null) {
      if (!exists()) {
        throw CommandException.missingKey(
            "ERR could not perform this operation on a key that doesn't exist");
      }
      tree = new PieceTree(this::skim, () -> collection.part(0).size(), budget);
      budget.allowFor(key, tree.length());
    }
    return tree;
  }

  private @Nullable Bytes skim(Bytes name) {
    @Nullable Bytes[] found = new Bytes[1];
    keys.skim(() -> found[0] = collection.part(0).get(name));
    return found[0];
  }
}
