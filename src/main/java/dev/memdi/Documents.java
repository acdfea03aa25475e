package dev.memdi;

import static dev.memdi.CommandAccess.bytes;
import static dev.memdi.CommandAccess.items;
import static dev.memdi.CommandAccess.present;

import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A view of {@link KeyValues} for keys that hold a JSON document. Values are JSON texts, so any
 * JSON library can read and write them, and a string needs its quotes.
 *
 * <p>A path is a JSONPath such as {@code $.items[0].price}, and may match several values. A path
 * that does not start with {@code $} throws {@link IllegalArgumentException}. Each method is
 * atomic. Methods are refused if the key holds something else, and in a leaderless keyspace.
 */
public final class Documents {
  private final CommandAccess commands;

  Documents(KeyValues store) {
    this.commands = new CommandAccess(store);
  }

  /** Reads a whole document. */
  public CompletionStage<Optional<String>> get(Key key) {
    return commands.read(Documents::text, "JSON.GET", key);
  }

  /** Reads each value that a path matches; none if the key does not exist. */
  public CompletionStage<List<String>> get(Key key, String path) {
    return commands.read(
        reply -> elements(text(reply).orElse("[]")), "JSON.GET", key, checked(path));
  }

  /** Creates or replaces a whole document. The key keeps its TTL. */
  public CompletionStage<Void> set(Key key, String json) {
    return commands.run("JSON.SET", key, "$", json);
  }

  /**
   * Replaces the values at a path, or adds a member to an object. Returns false if the member's
   * parent does not exist. Only the path {@code $} can create the key.
   */
  public CompletionStage<Boolean> set(Key key, String path, String json) {
    return commands.write(ReplyValue.OK::equals, "JSON.SET", key, checked(path), json);
  }

  /** Adds a member or, at {@code $}, a document. Returns false if nothing was added. */
  public CompletionStage<Boolean> setIfAbsent(Key key, String path, String json) {
    return commands.write(ReplyValue.OK::equals, "JSON.SET", key, checked(path), json, "NX");
  }

  /** Applies a merge patch (RFC 7396) at a path. A null in the patch removes its member. */
  public CompletionStage<Void> merge(Key key, String path, String patch) {
    return commands.run("JSON.MERGE", key, checked(path), patch);
  }

  /** Removes the values at a path, and returns their number. The path {@code $} deletes the key. */
  public CompletionStage<Long> remove(Key key, String path) {
    return commands.write(CommandAccess::integer, "JSON.DEL", key, checked(path));
  }

  /** Adds to the numbers at a path, and returns the sums. Skips matches of other types. */
  public CompletionStage<List<BigDecimal>> increment(Key key, String path, Number delta) {
    return commands.write(Documents::numbers, "JSON.NUMINCRBY", key, checked(path), delta);
  }

  /** Appends to the arrays at a path, and returns their sizes. Skips matches of other types. */
  public CompletionStage<List<Long>> append(Key key, String path, String json) {
    return commands.write(Documents::sizes, "JSON.ARRAPPEND", key, checked(path), json);
  }

  /** Redis' legacy paths have replies of other shapes. */
  private static String checked(String path) {
    if (!path.startsWith("$")) {
      throw new IllegalArgumentException("a path starts with $, as in $.name, but got: " + path);
    }
    return path;
  }

  private static Optional<String> text(ReplyValue reply) {
    return present(reply).map(json -> bytes(json).utf8());
  }

  private static List<Long> sizes(ReplyValue reply) {
    return items(reply).stream()
        .flatMap(item -> present(item).stream())
        .map(CommandAccess::integer)
        .toList();
  }

  private static List<BigDecimal> numbers(ReplyValue reply) {
    return elements(bytes(reply).utf8()).stream()
        .filter(sum -> !sum.equals("null"))
        .map(BigDecimal::new)
        .toList();
  }

  /** Splits a compact JSON array. The client's jar has no JSON parser. */
  private static List<String> elements(String array) {
    List<String> found = new ArrayList<>();
    int start = 1;
    int depth = 0;
    boolean inString = false;
    boolean escaped = false;
    for (int at = start; at < array.length(); at++) {
      char next = array.charAt(at);
      if (inString) {
        inString = escaped || next != '"';
        escaped = !escaped && next == '\\';
      } else if (next == '"') {
        inString = true;
      } else if (next == '[' || next == '{') {
        depth++;
      } else if (depth > 0) {
        depth -= next == ']' || next == '}' ? 1 : 0;
      } else if ((next == ',' || next == ']') && at > start) {
        found.add(array.substring(start, at));
        start = at + 1;
      }
    }
    return List.copyOf(found);
  }
}
