package dev.memdi.cli.migration;

import static dev.memdi.cli.migration.CommandReplay.upper;
import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.search.SearchArguments;
import dev.memdi.search.SearchException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Rebuilds the arguments of {@code FT.CREATE} from the {@code FT.INFO} of Redis or Valkey. Unknown
 * options are passed on, so that the parser of definitions refuses them by name.
 */
final class RedisIndexInfo {
  /** The values that are reported for options that were not given. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "LANGUAGE_FIELD", "__language",
          "SCORE_FIELD", "__score",
          "PAYLOAD_FIELD", "__payload");

  private RedisIndexInfo() {}

  /** The arguments after the name, from the reply of {@code FT.INFO}. */
  static List<Bytes> definition(ReplyValue reply) throws RedisConnection.ErrorReply {
    Map<String, Object> info = pairs(RedisConnection.nested(reply));
    List<Object> out = new ArrayList<>();
    pairs(info.getOrDefault("INDEX_DEFINITION", List.of()))
        .forEach((name, value) -> out.add(option(name, arguments(value))));
    out.add(info.getOrDefault("INDEX_OPTIONS", List.of()));
    for (String name : List.of("STOPWORDS_LIST", "STOPWORDS")) {
      if (info.get(name) instanceof List<?> words) {
        out.add(arguments("STOPWORDS", words.size(), words));
      }
    }
    out.add("SCHEMA");
    if (info.get("ATTRIBUTES") instanceof List<?> attributes) {
      attributes.forEach(it -> out.add(field(new SearchArguments(arguments(it)))));
    }
    return arguments(out);
  }

  private static Map<String, Object> pairs(Object reply) {
    Map<String, Object> pairs = new LinkedHashMap<>();
    List<?> items = reply instanceof List<?> list ? list : List.of();
    for (int at = 1; at < items.size(); at += 2) {
      if (items.get(at - 1) instanceof Bytes name) {
        pairs.put(upper(name), items.get(at));
      }
    }
    return pairs;
  }

  private static List<Bytes> option(String name, List<Bytes> value) {
    if (value.isEmpty()
        || value.equals(List.of(Bytes.EMPTY))
        || value.equals(arguments(DEFAULTS.getOrDefault(name, "")))) {
      return List.of();
    }
    return switch (name) {
      case "KEY_TYPE" -> arguments("ON", value);
      case "PREFIXES" -> arguments("PREFIX", value.size(), value);
      case "DEFAULT_SCORE" -> arguments("SCORE", value);
      case "DEFAULT_LANGUAGE" -> arguments("LANGUAGE", value);
      case "INDEXES_ALL" -> List.of(); // it changes no result
      default -> arguments(name, value);
    };
  }

  private static List<Bytes> field(SearchArguments in) {
    List<Object> head = new ArrayList<>();
    List<Bytes> vector = new ArrayList<>();
    List<Object> options = new ArrayList<>();
    while (in.hasNext()) {
      String name = upper(in.next("an option"));
      switch (name) {
        case "IDENTIFIER", "TYPE" -> head.add(in.next(name));
        case "ATTRIBUTE" -> head.add(arguments("AS", in.next(name)));
        case "INDEX" -> {} // Valkey nests the options of a vector
        case "ALGORITHM" -> {
          var _ = in.accept("NAME");
          head.add(in.next(name));
        }
        case "DATA_TYPE" -> vector.addAll(arguments("TYPE", in.next(name)));
        case "DIM", "DIMENSIONS" -> vector.addAll(arguments("DIM", in.next(name)));
        case "DISTANCE_METRIC", "M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON" ->
            vector.addAll(arguments(name, in.next(name)));
        case "WEIGHT", "SEPARATOR" -> {
          Bytes value = in.next(name);
          options.add(value.isEmpty() ? List.of() : arguments(name, value));
        }
        case "USER_INDEXED_MEMORY", "SIZE", "CAPACITY", "BLOCK_SIZE", "WITH_SUFFIX_TRIE" -> {
          var _ = in.next(name);
        }
        default -> {
          if (in.accept("1") || !in.accept("0")) { // Valkey gives each flag a value
            options.add(name.equals("NO_STEM") ? "NOSTEM" : name);
          }
        }
      }
    }
    if (vector.isEmpty() && !head.isEmpty() && head.getLast().equals(Bytes.utf8("VECTOR"))) {
      throw new SearchException("this server's FT.INFO lacks the options of vector fields");
    }
    return arguments(
        head, vector.isEmpty() ? List.of() : arguments(vector.size(), vector), options);
  }
}
