package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Database;
import dev.memdi.api.Element;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.command.sortedset.Scores;
import dev.memdi.command.stream.CopiedStream;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.RdbListener;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Turns the entries of a shard's copy into keys of an RDB file. */
final class CopyTranslator {
  private final RdbListener out;
  private final Map<Bytes, Piece.Field> fields = new LinkedHashMap<>(); // their TTLs come later
  private @Nullable CopiedStream stream;
  private boolean isInKey;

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
      if (part != null && entry.key().equals(ScriptCommand.LIBRARIES)) {
        for (Element field : part.elements()) {
          if (field.name().at(0) == ScriptCommand.LIBRARY_TEXT) {
            out.library(field.value());
          }
        }
      }
      return false;
    }
    if (begins) {
      String type =
          part == null
              ? "string"
              : part.type() == CollectionType.SORTED_SET ? "zset" : part.type().text();
      long deadline = entry.ttl().map(left -> millis + left.toMillis()).orElse(RdbKey.NEVER);
      out.key(new RdbKey(database, Database.name(entry.key()), type, deadline));
      isInKey = true;
    }
    if (part == null) {
      out.piece(new Piece.Text(entry.value(), true, true));
    } else {
      add(millis, part);
    }
    return begins;
  }

  private void add(long millis, CollectionPart part) throws IOException {
    List<Element> elements = part.elements();
    switch (part.type()) {
      case LIST -> out.piece(new Piece.Items(elements.stream().map(Element::value).toList()));
      case SET -> out.piece(new Piece.Members(elements.stream().map(Element::name).toList()));
      case SORTED_SET -> {
        if (part.part() == 0) {
          out.piece(
              new Piece.Scores(
                  elements.stream()
                      .map(it -> new Piece.Score(it.name(), Scores.decode(it.value())))
                      .toList()));
        }
      }
      case HASH -> {
        for (Element it : elements) {
          if (RemoteKeyspace.hasFieldTtls(part)) {
            fields.computeIfPresent(
                it.name(),
                (name, field) ->
                    new Piece.Field(name, field.value(), millis + RemoteKeyspace.millisLeft(it)));
          } else {
            fields.put(it.name(), new Piece.Field(it.name(), it.value(), RdbKey.NEVER));
          }
        }
      }
      case STREAM -> {
        CopiedStream copied = stream == null ? new CopiedStream() : stream;
        stream = copied;
        for (Element it : elements) {
          Optional<Piece> entry = copied.add(part.part(), it);
          if (entry.isPresent()) {
            out.piece(entry.get());
          }
        }
      }
    }
  }

  void endKey() throws IOException {
    if (!fields.isEmpty()) {
      out.piece(new Piece.Fields(List.copyOf(fields.values())));
    }
    for (Piece piece : stream == null ? List.<Piece>of() : stream.end()) {
      out.piece(piece);
    }
    if (isInKey) {
      out.endOfKey();
    }
    fields.clear();
    stream = null;
    isInKey = false;
  }
}
