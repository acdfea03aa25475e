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
      case Piece.Text text ->
          List.of(arguments(text.isFirst() ? "SET" : "APPEND", key, text.bytes()));
      case Piece.ModuleValue(var type, var text) when type == ModuleType.JSON ->
          List.of(arguments("JSON.SET", key, "$", text));
      case Piece.ModuleValue _ ->
          List.of(arguments("RESTORE", key, 0, ValueWriter.payload(w -> w.accept(piece), _ -> {})));
      case Piece.Items(var values) -> List.of(arguments("RPUSH", key, values));
      case Piece.Members(var members) -> List.of(arguments("SADD", key, members));
      case Piece.Scores(var scores) -> {
        List<Bytes> arguments = arguments("ZADD", key);
        scores.forEach(each -> append(arguments, each.score(), each.member()));
        yield List.of(arguments);
      }
      case Piece.Fields(var fields) -> fields(key, fields);
      case Piece.Entry(var id, var fields) -> List.of(arguments("XADD", key, id, fields));
      case Piece.Counters(var last, long added, var highestDeleted) ->
          List.of(arguments("XRESTORE", key, "COUNTERS", last, added, highestDeleted));
      case Piece.Group(var name, var lastDelivered, long read) ->
          List.of(arguments("XGROUP", "CREATE", key, name, lastDelivered, "ENTRIESREAD", read));
      case Piece.Pending(var group, var deliveries) -> {
        List<Bytes> arguments = arguments("XRESTORE", key, "PENDING", group);
        deliveries.forEach(each -> append(arguments, each.id(), each.time(), each.count()));
        yield List.of(arguments);
      }
      case Piece.Consumer(var group, var name, long seenAt, long activeAt, var owned) ->
          List.of(arguments("XRESTORE", key, "CONSUMER", group, name, seenAt, activeAt, owned));
    };
  }

  private static List<List<Bytes>> fields(Bytes key, List<Piece.Field> fields) {
    List<Bytes> set = arguments("HSET", key);
    Map<Long, List<Bytes>> byExpiry = new LinkedHashMap<>();
    for (Piece.Field field : fields) {
      append(set, field.name(), field.value());
      if (field.expiresAt() != RdbKey.NEVER) {
        byExpiry.computeIfAbsent(field.expiresAt(), _ -> new ArrayList<>()).add(field.name());
      }
    }
    List<List<Bytes>> commands = new ArrayList<>(List.of(set));
    byExpiry.forEach((at, names) ->
        commands.add(arguments("HPEXPIREAT", key, at, "FIELDS", names.size(), names)));
    return commands;
  }

  /** The arguments of a command, from bytes, texts, numbers and lists of these. */
  public static List<Bytes> arguments(Object... parts) {
    List<Bytes> arguments = new ArrayList<>(parts.length);
    append(arguments, parts);
    return arguments;
  }

  private static void append(List<Bytes> arguments, Object... parts) {
    for (Object part : parts) {
      switch (part) {
        case Bytes argument -> arguments.add(argument);
        case List<?> several -> append(arguments, several.toArray());
        default -> arguments.add(Bytes.utf8(part.toString()));
      }
    }
  }
}
