package dev.memdi.document;

import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Applies a JSON Merge Patch (RFC 7396) as edits of only the members that it names. */
public final class MergePatch {
  // Looking up one name costs about as much as walking over this many bytes of members. Each lookup
  // also reads the index of a wide object, so their number is limited too.
  private static final int BYTES_PER_LOOKUP = 1024;
  private static final int MAX_LOOKUPS = 256;

  private MergePatch() {}

  /**
   * Merges a patch into the outermost targets. A patch of null removes targets that are members.
   */
  public static void apply(List<JsonValue> targets, ParsedJson patch, TextEdits edits) {
    List<JsonValue> removed = new ArrayList<>();
    for (JsonValue target : TextEdits.outermost(targets)) {
      merge(target, JsonValue.of(patch.textAt(target.depth()), target.budget()), edits, removed);
    }
    edits.remove(removed);
  }

  private static void merge(
      JsonValue target, JsonValue patch, TextEdits edits, List<JsonValue> removed) {
    if (patch.kind() == JsonKind.NULL && target.isMember()) {
      removed.add(target);
    } else if (patch.isObject() && target.isObject()) {
      mergeMembers(target, patch.members(), edits);
    } else {
      edits.replace(target, withoutNulls(patch));
    }
  }

  private static void mergeMembers(
      JsonValue object, Map<Bytes, JsonValue> patches, TextEdits edits) {
    List<JsonValue> removed = new ArrayList<>();
    for (JsonValue member : named(object, patches)) {
      merge(member, Objects.requireNonNull(patches.remove(member.quotedName())), edits, removed);
    }
    boolean isEmpty = edits.remove(removed) || !object.hasChildren();
    for (Map.Entry<Bytes, JsonValue> added : patches.entrySet()) {
      if (added.getValue().kind() != JsonKind.NULL) {
        edits.addMember(object, isEmpty, added.getKey(), withoutNulls(added.getValue()));
        isEmpty = false;
      }
    }
  }

  /** The members that have a patch, in the order of the text. */
  private static List<JsonValue> named(JsonValue object, Map<Bytes, JsonValue> patches) {
    List<JsonValue> found = new ArrayList<>();
    if (patches.size() > 1
        && patches.size() > Math.min(MAX_LOOKUPS, object.length() / BYTES_PER_LOOKUP)) {
      for (JsonValue member = object.first(); member != null; member = member.next()) {
        if (patches.containsKey(member.quotedName())) {
          found.add(member);
        }
      }
      return found;
    }
    for (Bytes name : patches.keySet()) {
      JsonValue member = object.member(name);
      if (member != null) {
        found.add(member);
      }
    }
    return TextEdits.outermost(found);
  }

  private static Bytes withoutNulls(JsonValue patch) {
    TextJoiner text = new TextJoiner(patch.budget());
    addWithoutNulls(patch, text);
    return text.join();
  }

  private static void addWithoutNulls(JsonValue patch, TextJoiner text) {
    if (!patch.isObject()) {
      text.add(patch);
      return;
    }
    text.open(true);
    patch
        .members()
        .forEach((name, member) -> {
          if (member.kind() != JsonKind.NULL) {
            text.name(name);
            addWithoutNulls(member, text);
          }
        });
    text.close(true);
  }
}
