package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.JsonFormat;
import dev.memdi.document.JsonKind;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonValue;
import dev.memdi.document.StringLiterals;
import dev.memdi.document.TextJoiner;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The commands that return values of a document, their types and their sizes. */
final class DocumentReads {
  private DocumentReads() {}

  static ReplyValue get(DocumentCall call) {
    Arguments in = call.in;
    Bytes indent = Bytes.EMPTY;
    Bytes newline = Bytes.EMPTY;
    Bytes space = Bytes.EMPTY;
    List<JsonPath> paths = new ArrayList<>(1);
    int at = 2;
    while (at < in.size()) {
      switch (in.option(at++)) {
        case "INDENT" -> indent = in.argument(at++);
        case "NEWLINE" -> newline = in.argument(at++);
        case "SPACE" -> space = in.argument(at++);
        case "NOESCAPE" -> {} // old clients send it, and it is the only behaviour
        default -> paths.add(call.path(at - 1));
      }
    }
    StoredDocument document = call.document(1);
    if (!document.exists()) {
      return ReplyValue.NULL;
    }
    TextJoiner text = new TextJoiner(call.budget);
    if (paths.size() > 1) {
      addByPath(paths, document.root(), text);
    } else {
      JsonPath path = paths.isEmpty() ? JsonPath.ROOT : paths.getFirst();
      if (!addMatches(path, path.isLegacy(), document.root(), text)) {
        throw DocumentCall.noSuchPath(path);
      }
    }
    return ReplyValue.bulk(new JsonFormat(indent, newline, space).apply(text.join(), call.budget));
  }

  private static void addByPath(List<JsonPath> paths, JsonValue root, TextJoiner text) {
    boolean areLegacy = paths.stream().allMatch(JsonPath::isLegacy);
    Map<Bytes, JsonPath> distinct = new LinkedHashMap<>();
    paths.forEach(path -> distinct.put(path.text(), path));
    text.open(true);
    for (JsonPath path : distinct.values()) {
      text.name(StringLiterals.quote(path.text()));
      if (!addMatches(path, areLegacy, root, text)) {
        throw DocumentCall.noSuchPath(path);
      }
    }
    text.close(true);
  }

  /** Adds the first match, or an array of all. Returns whether it has added anything. */
  private static boolean addMatches(
      JsonPath path, boolean onlyFirst, JsonValue root, TextJoiner text) {
    if (onlyFirst) {
      JsonValue first = path.findFirst(root);
      if (first != null) {
        text.add(first);
      }
      return first != null;
    }
    text.open(false);
    path.find(root).forEach(text::add);
    text.close(false);
    return true;
  }

  static ReplyValue getMany(DocumentCall call) {
    int last = call.in.size() - 1;
    JsonPath path = call.path(last);
    List<ReplyValue> replies = new PackedList<>();
    for (int at = 1; at < last; at++) {
      TextJoiner text = new TextJoiner(call.budget);
      boolean isFound =
          call.keys.collectionType(call.in.key(at)) == CollectionType.JSON
              && addMatches(path, path.isLegacy(), call.document(at).root(), text);
      Bytes found = isFound ? text.join() : Bytes.EMPTY;
      call.budget.allowCopyOf(found.length()); // for repeated keys; memory limits the reply
      replies.add(isFound ? ReplyValue.bulk(found) : ReplyValue.NULL);
    }
    return ReplyValue.array(replies);
  }

  static ReplyValue type(DocumentCall call) {
    call.in.requireAtMost(3);
    JsonPath path = call.path(2);
    StoredDocument document = call.document(1);
    if (!document.exists()) {
      return ReplyValue.NULL;
    }
    return path.isLegacy()
        ? typeOf(path.findFirst(document.root()))
        : ReplyValue.array(PackedList.of(path.find(document.root()), DocumentReads::typeOf));
  }

  private static ReplyValue typeOf(@Nullable JsonValue value) {
    return value == null ? ReplyValue.NULL : ReplyValue.text(value.kind().text());
  }

  static ReplyValue stringLength(DocumentCall call) {
    return describe(call, JsonKind.STRING, string -> ReplyValue.integer(string.stringLength()));
  }

  static ReplyValue arraySize(DocumentCall call) {
    return describe(call, JsonKind.ARRAY, array -> ReplyValue.integer(array.size()));
  }

  static ReplyValue objectSize(DocumentCall call) {
    return describe(call, JsonKind.OBJECT, object -> ReplyValue.integer(object.size()));
  }

  static ReplyValue names(DocumentCall call) {
    return describe(call, JsonKind.OBJECT, object -> namesOf(object, call.budget));
  }

  private static ReplyValue namesOf(JsonValue object, DocumentBudget budget) {
    List<ReplyValue> names = new PackedList<>();
    for (JsonValue member = object.first(); member != null; member = member.next()) {
      Bytes name = member.name();
      budget.hold((long) DocumentBudget.ITEM_BYTES + name.length());
      names.add(ReplyValue.bulk(name));
    }
    return ReplyValue.array(names);
  }

  /** With a legacy path, Redis returns null for a missing key, and also for a missing object. */
  private static ReplyValue describe(
      DocumentCall call, JsonKind kind, Function<JsonValue, ReplyValue> reader) {
    call.in.requireAtMost(3);
    JsonPath path = call.path(2);
    StoredDocument document = call.document(1);
    boolean isNull =
        path.isLegacy()
            && (!document.exists()
                || (kind == JsonKind.OBJECT && path.findFirst(document.root()) == null));
    return isNull ? ReplyValue.NULL : call.read(path, kind, reader);
  }
}
