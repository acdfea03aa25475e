package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import dev.memdi.document.DocumentException;
import dev.memdi.document.JsonKind;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonValue;
import dev.memdi.document.ParsedJson;
import dev.memdi.document.TextEdits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;

/** One run of a JSON command: its arguments, and the rules for replies that most commands share. */
final class DocumentCall {
  /** The heap, and the steps of work, for each byte of a path that is parsed. */
  private static final int COST_OF_PATH = 64;

  /** A reply, and what finds it again for a value that matches twice. */
  private static final int COST_OF_MATCH = 96;

  final Arguments in;
  final Keys keys;
  final CommandBudget budget;
  private final PieceLayout layout;

  DocumentCall(Arguments in, Keys keys, PieceLayout layout) {
    this.in = in;
    this.keys = keys;
    this.layout = layout;
    this.budget = new CommandBudget(keys);
  }

  static CommandException errorOf(DocumentException invalid) {
    String message = String.valueOf(invalid.getMessage());
    return invalid.isUnsupported()
        ? CommandException.own(message)
        : new CommandException("ERR " + message);
  }

  static CommandException noSuchPath(JsonPath path) {
    return new CommandException("ERR Path '" + path.text() + "' does not exist");
  }

  StoredDocument document(int at) {
    Key key = in.key(at);
    return new StoredDocument(keys, key, keys.collection(key, CollectionType.JSON), layout, budget);
  }

  /** A path that is left out is the legacy path of the root. */
  JsonPath path(int at) {
    if (at >= in.size()) {
      return JsonPath.ROOT;
    }
    Bytes text = in.argument(at);
    budget.allowFor(text.length());
    budget.hold((long) COST_OF_PATH * text.length());
    budget.work((long) COST_OF_PATH / 4 * text.length());
    return JsonPath.parse(text, filtersOf(in.context().level()), budget);
  }

  private static JsonPath.Filters filtersOf(int level) {
    if (!Feature.PATH_FILTERS.isIn(level)) {
      return JsonPath.Filters.OF_SINGLE_VALUES;
    }
    return Feature.PATH_PATTERNS.isIn(level)
        ? JsonPath.Filters.ALL
        : JsonPath.Filters.WITH_FEWER_PATTERNS;
  }

  ParsedJson json(int at) {
    budget.allowFor(in.argument(at).length());
    return ParsedJson.of(in.argument(at), budget);
  }

  long integer(int at, long otherwise) {
    return at < in.size() ? in.integer(at) : otherwise;
  }

  /** Replies for each match, with null for those of another kind. A legacy path has its first. */
  ReplyValue read(JsonPath path, JsonKind kind, Function<JsonValue, ReplyValue> reader) {
    JsonValue root = document(1).root();
    if (!path.isLegacy()) {
      return ReplyValue.array(
          PackedList.of(
              path.find(root), match -> is(kind, match) ? reader.apply(match) : ReplyValue.NULL));
    }
    JsonValue first = path.findFirst(root);
    if (first == null) {
      throw noSuchPath(path);
    } else if (!is(kind, first)) {
      throw wrongKind(kind, first);
    }
    return reader.apply(first);
  }

  /**
   * Changes each match of a kind once, and replies like {@link #read}. A legacy path also changes
   * all its matches, and has the reply of the last.
   */
  ReplyValue change(
      JsonPath path,
      JsonKind kind,
      Cause cause,
      BiFunction<JsonValue, TextEdits, ReplyValue> editor) {
    StoredDocument document = document(1);
    List<JsonValue> matches = path.find(document.root());
    keys.hold(matches.size(), COST_OF_MATCH);
    keys.spend(matches.size());
    Map<Integer, ReplyValue> changed = new LinkedHashMap<>();
    List<ReplyValue> replies = new ArrayList<>(matches.size());
    ReplyValue last = null;
    for (JsonValue match : matches) {
      if (is(kind, match)) {
        last = changed.computeIfAbsent(match.start(), _ -> editor.apply(match, document.edits()));
        budget.hold(last instanceof ReplyValue.Bulk(Bytes text) ? text.length() : 0);
        replies.add(last);
      } else {
        replies.add(ReplyValue.NULL);
      }
    }
    ReplyValue reply = path.isLegacy() ? last : ReplyValue.array(replies);
    if (reply == null) {
      throw matches.isEmpty() ? noSuchPath(path) : wrongKind(kind, matches.getFirst());
    }
    document.commit(cause);
    return reply;
  }

  /** An argument that must be JSON of that kind. */
  JsonValue value(int at, JsonKind kind) {
    JsonValue value = json(at).value();
    if (!is(kind, value)) {
      throw new CommandException(
          "ERR expected a JSON " + kind.text() + " as the value, but found " + value.kind().text());
    }
    return value;
  }

  private static boolean is(JsonKind kind, JsonValue value) {
    return kind == JsonKind.NUMBER ? value.kind().isNumeric() : value.kind() == kind;
  }

  private static CommandException wrongKind(JsonKind expected, JsonValue found) {
    return new CommandException(
        "WRONGTYPE wrong type of path value - expected %s but found %s"
            .formatted(expected.text(), found.kind().text()));
  }
}
