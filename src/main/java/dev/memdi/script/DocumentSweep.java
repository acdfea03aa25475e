package dev.memdi.script;

import dev.memdi.access.Prefixes;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.command.ScriptKeys;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.document.IncompleteDocumentException;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.search.DocumentReader;
import dev.memdi.search.IndexDefinition;
import dev.memdi.search.SearchException;
import dev.memdi.search.SourceDocument;
import dev.memdi.search.aggregate.DocumentFilter;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Deletes one page of an index's documents. It reads the keys, so it also works while the index is
 * building or has failed. Keys of other types and documents that the index leaves out remain.
 */
final class DocumentSweep {
  /** The bounds of a page, during which all shards are locked. */
  static final int MAX_KEYS = 256;

  private static final long MAX_BYTES = 1 << 20;

  private final ScriptKeys keys;
  private final IndexDefinition definition;
  private final DocumentReader reader;
  private final DocumentFilter filter;
  private long bytes;

  DocumentSweep(ScriptKeys keys, IndexDefinition definition) {
    this.keys = keys;
    this.definition = definition;
    this.reader = new DocumentReader(definition);
    this.filter = new DocumentFilter(definition, reader);
  }

  /** Returns the page's last key if more may follow. */
  Optional<Key> deletePage(Optional<Key> after) {
    int left = MAX_KEYS;
    for (Bytes prefix : new Prefixes(definition.prefixes()).inOrder()) {
      if (Database.of(new Key(prefix)) != 0) {
        continue; // it spells the prefix of another database
      }
      for (Key key : keys.names(prefix, after, left)) {
        if (isIndexed(key)) {
          var _ = run(new Step.Make(Operation.Delete.of(key))).result(0);
        }
        bytes += key.bytes().length();
        if (--left == 0 || bytes >= MAX_BYTES) {
          return Optional.of(key);
        }
      }
    }
    return Optional.empty();
  }

  private boolean isIndexed(Key key) {
    CollectionType type = definition.isJson() ? CollectionType.JSON : CollectionType.HASH;
    if (!(run(new Step.Peek(key)).result(0) instanceof Result.Found found)
        || !found.value().utf8().equals(type.text())) {
      return false;
    }
    try {
      SourceDocument document =
          definition.isJson()
              ? SourceDocument.json(text(key))
              : SourceDocument.hash(name -> field(key, name));
      var _ = reader.values(document);
      boolean isAdmitted = filter.admits(key, document);
      bytes += filter.bytesUsed();
      return isAdmitted;
    } catch (SearchException e) {
      return false;
    } catch (CommandException e) {
      if (CommandException.line(e.refusal()).contains(IncompleteDocumentException.ADVICE)) {
        return false;
      }
      throw e;
    }
  }

  private Bytes text(Key key) {
    Step get = DataCommands.step(List.of(Bytes.utf8("JSON.GET"), key.bytes()), 0, 0, 0);
    return counted(((ReplyValue.Bulk) run(get).replied(0)).bytes());
  }

  private @Nullable Bytes field(Key key, Bytes name) {
    var read =
        new Operation.Elements(key, CollectionType.HASH, new ElementQuery.Named(List.of(name)));
    List<Element> found = run(new Step.Inspect(read)).elements(0);
    return found.isEmpty() ? null : counted(found.getFirst().value());
  }

  private Bytes counted(Bytes value) {
    bytes += value.length();
    return value;
  }

  private StepAnswers run(Step step) {
    return new StepAnswers(keys.run(step));
  }
}
