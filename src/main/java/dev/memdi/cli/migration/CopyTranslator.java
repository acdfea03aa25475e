package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.PieceConverter;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.types.DataTypes;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.RdbListener;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the entries of a shard's copy into keys of an RDB file. */
final class CopyTranslator {
  private final RdbListener out;
  private @Nullable PieceConverter collection;
  private Key key = new Key(Bytes.EMPTY); // of that collection

  CopyTranslator(RdbListener out) {
    this.out = out;
  }

  /** Returns whether the entry begins a key. */
  boolean add(long millis, Result.Entry entry, @Nullable CollectionPart part) throws IOException {
    boolean begins = part == null || part.first();
    if (begins) {
      endKey();
    }
    int database = Database.of(entry.key());
    if (database == Database.SCRIPTS) {
      for (Bytes text : libraries(entry, part)) {
        out.library(text);
      }
      return false;
    }
    if (begins) {
      String type = part == null ? "string" : part.type().text();
      long deadline = entry.ttl().map(left -> millis + left.toMillis()).orElse(RdbKey.NEVER);
      out.key(new RdbKey(database, Database.name(entry.key()), type, deadline));
    }
    if (part == null) {
      out.piece(new Piece.Text(entry.value(), true, true));
      out.endOfKey();
    } else {
      key = entry.key();
      collection = begins ? DataTypes.of(part.type()).converter(millis) : collection;
      write(Objects.requireNonNull(collection).add(part.part(), part.elements()));
    }
    return begins;
  }

  static List<Bytes> libraries(Result.Entry entry, @Nullable CollectionPart part) {
    return part == null || !entry.key().equals(ScriptCommand.LIBRARIES)
        ? List.of()
        : part.elements().stream()
            .filter(field -> field.name().at(0) == ScriptCommand.LIBRARY_TEXT)
            .map(Element::value)
            .toList();
  }

  void endKey() throws IOException {
    if (collection != null) {
      try {
        write(collection.end());
      } catch (IllegalStateException incomplete) {
        throw new ImportException(
            "%s: %s. Finish its restore, or delete the key"
                .formatted(ImportProblems.key(key), incomplete.getMessage()));
      }
      out.endOfKey();
    }
    collection = null;
  }

  private void write(List<Piece> pieces) throws IOException {
    for (Piece piece : pieces) {
      out.piece(piece);
    }
  }
}
