package dev.memdi.rdb;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The commands that add a piece to a key. They are Redis' own, except for {@code XRESTORE}: Redis
 * has no command that sets the times of a consumer, or makes a deleted entry pending.
 */
public final class PieceCommands {
  private PieceCommands() {}

  /**
   * The arguments of each command, in order. A collection must not exist before its first piece.
   */
  public static List<List<Bytes>> of(Bytes key, Piece piece) {
    return switch (piece) {
      case Piece.Text text -> List.of(words(text.isFirst() ? "SET" : "APPEND", key, text.bytes()));
      case Piece.Items(var values) -> List.of(words("RPUSH", key, values));
      case Piece.Members(var members) -> List.of(words("SADD", key, members));
      case Piece.Scores(var scores) -> {
        List<Bytes> words = words("ZADD", key);
        scores.forEach(each -> append(words, each.score(), each.member()));
        yield List.of(words);
      }
      case Piece.Fields(var fields) -> fields(key, fields);
      case Piece.Entry(var id, var fields) -> List.of(words("XADD", key, id, fields));
      case Piece.Counters(var last, long added, var highestDeleted) ->
          List.of(words("XRESTORE", key, "COUNTERS", last, added, highestDeleted));
      case Piece.Group(var name, var lastDelivered, long read) ->
          List.of(words("XGROUP", "CREATE", key, name, lastDelivered, "ENTRIESREAD", read));
      case Piece.Pending(var group, var deliveries) -> {
        List<Bytes> words = words("XRESTORE", key, "PENDING", group);
        deliveries.forEach(each -> append(words, each.id(), each.time(), each.count()));
        yield List.of(words);
      }
      case Piece.Consumer(var group, var name, long seenAt, long activeAt, var owned) ->
          List.of(words("XRESTORE", key, "CONSUMER", group, name, seenAt, activeAt, owned));
    };
  }

  private static List<List<Bytes>> fields(Bytes key, List<Piece.Field> fields) {
    List<Bytes> set = words("HSET", key);
    Map<Long, List<Bytes>> byExpiry = new LinkedHashMap<>();
    for (Piece.Field field : fields) {
      append(set, field.name(), field.value());
      if (field.expiresAt() != RdbKey.NEVER) {
        byExpiry.computeIfAbsent(field.expiresAt(), _ -> new ArrayList<>()).add(field.name());
      }
    }
    List<List<Bytes>> commands = new ArrayList<>(List.of(set));
    byExpiry.forEach(
        (at, names) -> commands.add(words("HPEXPIREAT", key, at, "FIELDS", names.size(), names)));
    return commands;
  }

  /** The arguments of a command, from bytes, texts, numbers and lists of these. */
  public static List<Bytes> words(Object... parts) {
    List<Bytes> words = new ArrayList<>(parts.length);
    append(words, parts);
    return words;
  }

  private static void append(List<Bytes> words, Object... parts) {
    for (Object part : parts) {
      switch (part) {
        case Bytes word -> words.add(word);
        case List<?> several -> append(words, several.toArray());
        default -> words.add(Bytes.utf8(part.toString()));
      }
    }
  }
}
