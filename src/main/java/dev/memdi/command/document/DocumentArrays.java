package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.JsonKind;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonValue;
import dev.memdi.document.ParsedJson;
import dev.memdi.document.TextJoiner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The commands that search and change arrays in a document. */
final class DocumentArrays {
  private DocumentArrays() {}

  static ReplyValue append(DocumentCall call) {
    return add(call, 3, null, Cause.JSON_ARRAPPEND);
  }

  static ReplyValue insert(DocumentCall call) {
    return add(call, 4, call.in.integer(3), Cause.JSON_ARRINSERT);
  }

  /** Inserts the arguments from {@code first} on at an index, or else at the end. */
  private static ReplyValue add(DocumentCall call, int first, @Nullable Long index, Cause cause) {
    JsonPath path = call.path(2);
    call.keys.hold(call.in.size(), DocumentBudget.ITEM_BYTES);
    List<ParsedJson> values = new ArrayList<>();
    for (int at = first; at < call.in.size(); at++) {
      values.add(call.json(at));
    }
    Map<Integer, Bytes> byDepth = new TreeMap<>(); // arrays of one depth share the text
    return call.change(
        path,
        JsonKind.ARRAY,
        cause,
        (array, edits) -> {
          long at = index == null ? array.size() : fromStart(index, array);
          if (at < 0 || at > array.size()) {
            throw new CommandException("ERR index out of bounds");
          }
          Bytes text = byDepth.computeIfAbsent(array.depth() + 1, it -> join(call, values, it));
          edits.insert(array, (int) at, text);
          return ReplyValue.integer((long) array.size() + values.size());
        });
  }

  private static Bytes join(DocumentCall call, List<ParsedJson> values, int depth) {
    TextJoiner text = new TextJoiner(call.budget);
    values.forEach(value -> text.add(value.textAt(depth)));
    return text.join();
  }

  static ReplyValue pop(DocumentCall call) {
    call.in.requireAtMost(4);
    long index = call.integer(3, -1);
    return call.change(
        call.path(2),
        JsonKind.ARRAY,
        Cause.JSON_ARRPOP,
        (array, edits) -> {
          JsonValue element = array.element(nearest(index, array));
          if (element == null) {
            return ReplyValue.NULL;
          }
          edits.remove(List.of(element));
          return ReplyValue.bulk(element.text());
        });
  }

  static ReplyValue trim(DocumentCall call) {
    long start = call.in.integer(3);
    long stop = call.in.integer(4);
    return call.change(
        call.path(2),
        JsonKind.ARRAY,
        Cause.JSON_ARRTRIM,
        (array, edits) -> {
          int first = nearest(start, array);
          int last = nearest(stop, array);
          if (array.size() == 0 || start >= array.size() || first > last) {
            edits.clear(array);
            return ReplyValue.integer(0);
          }
          edits.trim(array, first, last);
          return ReplyValue.integer(last - first + 1L);
        });
  }

  /** The end of the range is exclusive, and 0 stands for the end of the array. */
  static ReplyValue indexOf(DocumentCall call) {
    call.in.requireAtMost(6);
    JsonValue wanted = call.json(3).value();
    long start = call.integer(4, 0);
    long stop = call.integer(5, 0);
    return call.read(
        call.path(2),
        JsonKind.ARRAY,
        array -> {
          long end = stop == 0 ? Long.MAX_VALUE : fromStart(stop, array);
          int index = nearest(start, array);
          for (JsonValue it = array.element(index); it != null && index < end; it = it.next()) {
            if (it.isEqualTo(wanted, true)) {
              return ReplyValue.integer(index);
            }
            index++;
          }
          return ReplyValue.integer(-1);
        });
  }

  private static long fromStart(long index, JsonValue array) {
    return index < 0 ? index + array.size() : index;
  }

  /** Rounds an index to one that the array has; 0 if it is empty. */
  private static int nearest(long index, JsonValue array) {
    return index == 0 ? 0 : Math.clamp(fromStart(index, array), 0, Math.max(0, array.size() - 1));
  }
}
