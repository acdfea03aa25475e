package dev.memdi.command.hash;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.command.CollectionView;
import dev.memdi.command.Keys;
import dev.memdi.command.PieceConverter;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.RdbKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Converts a hash. It holds all fields, since their TTLs follow them. */
public final class HashConverter implements PieceConverter {
  private final Map<Bytes, Piece.Field> fields = new LinkedHashMap<>();
  private final long now;

  /** TTLs count from the Unix time {@code now}. */
  public HashConverter(long now) {
    this.now = now;
  }

  /** The elements of a part of any copy that are TTLs of fields. */
  public static List<Element> ttls(CollectionPart part) {
    return part.type() == CollectionType.HASH && part.part() == 1 ? part.elements() : List.of();
  }

  public static long millisLeft(Element ttl) {
    return new ByteReader(ttl.value()).takeLong();
  }

  @Override
  public List<Piece> add(int part, List<Element> elements) {
    for (Element it : elements) {
      if (part == 0) {
        fields.put(it.name(), new Piece.Field(it.name(), it.value(), RdbKey.NEVER));
      } else {
        expire(it.name(), millisLeft(it));
      }
    }
    return List.of();
  }

  @Override
  public List<Piece> end() {
    return List.of(new Piece.Fields(List.copyOf(fields.values())));
  }

  @Override
  public void read(Keys keys, Key key, CollectionView hash, Consumer<Piece> visitor) {
    Predicate<Element> convert =
        field -> {
          long deadline = hash.deadline(field.name());
          long expiresAt =
              deadline == CollectionView.NO_DEADLINE
                  ? RdbKey.NEVER
                  : now + (deadline - keys.shardTime());
          visitor.accept(
              new Piece.Fields(List.of(new Piece.Field(field.name(), field.value(), expiresAt))));
          return true;
        };
    hash.part(0).scan(null, null, false, convert);
  }

  private void expire(Bytes name, long left) {
    fields.computeIfPresent(name, (_, field) -> new Piece.Field(name, field.value(), now + left));
  }
}
