package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import dev.memdi.document.JsonKind;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonValue;
import dev.memdi.document.MergePatch;
import dev.memdi.document.ParsedJson;
import dev.memdi.document.TextEdits;
import java.util.List;

/** The commands that set, merge, clear and delete values of any kind. */
final class DocumentWrites {
  private static final Bytes ZERO = Bytes.utf8("0");

  private DocumentWrites() {}

  static ReplyValue set(DocumentCall call) {
    String condition = call.in.size() > 4 ? call.in.option(4) : "";
    boolean mayCreate = !condition.equals("XX");
    boolean mayReplace = !condition.equals("NX");
    call.in.expectEnd(mayCreate && mayReplace ? 4 : 5);
    return setAt(call, 1, mayCreate, mayReplace, Cause.JSON_SET) ? ReplyValue.OK : ReplyValue.NULL;
  }

  static ReplyValue setMany(DocumentCall call) {
    if (call.in.size() % 3 != 1) {
      throw CommandException.arity(call.in.command());
    }
    for (int at = 1; at < call.in.size(); at += 3) {
      if (!setAt(call, at, true, true, Cause.JSON_MSET)) {
        throw DocumentCall.noSuchPath(call.path(at + 1));
      }
    }
    return ReplyValue.OK;
  }

  /** Takes a key, a path and a value from the arguments. Returns whether it has set anything. */
  private static boolean setAt(
      DocumentCall call, int at, boolean mayCreate, boolean mayReplace, Cause cause) {
    JsonPath path = call.path(at + 1);
    ParsedJson json = call.json(at + 2);
    StoredDocument document = call.document(at);
    if (path.isRoot() && document.exists() && mayReplace) {
      document.replace(json, cause);
      return true;
    }
    List<JsonValue> matches = document.exists() ? path.find(document.root()) : List.of();
    if (matches.isEmpty()) {
      return mayCreate && create(document, path, json, cause);
    } else if (mayReplace) {
      for (JsonValue match : TextEdits.outermost(matches)) {
        document.edits().replace(match, json.textAt(match.depth()));
      }
      document.commit(cause);
    }
    return mayReplace;
  }

  /** Creates the document or the member that a path names. Returns false if it has no parent. */
  private static boolean create(
      StoredDocument document, JsonPath path, ParsedJson json, Cause cause) {
    if (path.isRoot()) {
      document.replace(json, cause);
      return true;
    } else if (!document.exists()) {
      throw CommandException.missingKey("ERR new objects must be created at the root");
    } else if (!path.isSingular()) {
      throw new CommandException(
          "ERR wrong static path: nothing matches, and a new member needs a path of names and indexes");
    }
    Bytes name = path.lastName();
    if (name == null) {
      throw new CommandException("ERR array index out of range");
    }
    JsonValue parent = path.findParent(document.root());
    if (parent == null || !parent.isObject()) {
      return false;
    } else if (cause == Cause.JSON_MERGE && json.value().kind() == JsonKind.NULL) {
      return true; // the patch removes a member that is absent already
    }
    document
        .edits()
        .addMember(parent, !parent.hasChildren(), name, json.textAt(parent.depth() + 1));
    document.commit(cause);
    return true;
  }

  static ReplyValue merge(DocumentCall call) {
    JsonPath path = call.path(2);
    ParsedJson patch = call.json(3);
    StoredDocument document = call.document(1);
    List<JsonValue> matches = document.exists() ? path.find(document.root()) : List.of();
    if (matches.isEmpty()) {
      return create(document, path, patch, Cause.JSON_MERGE) ? ReplyValue.OK : ReplyValue.NULL;
    }
    MergePatch.apply(matches, patch, document.edits());
    document.commit(Cause.JSON_MERGE);
    return ReplyValue.OK;
  }

  static ReplyValue delete(DocumentCall call) {
    call.in.requireAtMost(3);
    JsonPath path = call.path(2);
    StoredDocument document = call.document(1);
    if (!document.exists()) {
      return ReplyValue.integer(0);
    } else if (path.isRoot()) {
      document.delete(Cause.JSON_DEL);
      return ReplyValue.integer(1);
    }
    List<JsonValue> matches = TextEdits.outermost(path.find(document.root()));
    document.edits().remove(matches);
    document.commit(Cause.JSON_DEL);
    return ReplyValue.integer(matches.size());
  }

  static ReplyValue clear(DocumentCall call) {
    call.in.requireAtMost(3);
    JsonPath path = call.path(2);
    StoredDocument document = call.document(1);
    int cleared = 0;
    for (JsonValue match : TextEdits.outermost(path.find(document.root()))) {
      if (match.hasChildren()) {
        document.edits().clear(match);
        cleared++;
      } else if (match.kind().isNumeric() && match.number() != 0) {
        document.edits().replace(match, ZERO);
        cleared++;
      }
    }
    document.commit(Cause.JSON_CLEAR);
    return ReplyValue.integer(cleared);
  }
}
