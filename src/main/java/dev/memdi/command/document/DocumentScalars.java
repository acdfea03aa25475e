package dev.memdi.command.document;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.CommandException;
import dev.memdi.command.Doubles;
import dev.memdi.document.DocumentBudget;
import dev.memdi.document.JsonKind;
import dev.memdi.document.JsonNumbers;
import dev.memdi.document.JsonPath;
import dev.memdi.document.JsonValue;
import dev.memdi.document.TextJoiner;
import java.util.List;

/** The commands that change booleans, numbers and strings in a document. */
final class DocumentScalars {
  private static final Bytes TRUE = Bytes.utf8("true");
  private static final Bytes FALSE = Bytes.utf8("false");
  private static final Bytes NULL = Bytes.utf8("null");

  private DocumentScalars() {}

  static ReplyValue toggle(DocumentCall call) {
    call.in.requireAtMost(3);
    JsonPath path = call.path(2);
    return call.change(
        path,
        JsonKind.BOOLEAN,
        Cause.JSON_TOGGLE,
        (flag, edits) -> {
          Bytes negated = flag.isTrue() ? FALSE : TRUE;
          edits.replace(flag, negated);
          return path.isLegacy() ? ReplyValue.bulk(negated) : ReplyValue.flag(!flag.isTrue());
        });
  }

  static ReplyValue append(DocumentCall call) {
    call.in.requireAtMost(4);
    JsonPath path = call.in.size() == 4 ? call.path(2) : JsonPath.ROOT;
    JsonValue suffix = call.value(call.in.size() - 1, JsonKind.STRING);
    Bytes literal = suffix.text();
    Bytes unquoted = Bytes.copyOf(literal.array(), 1, literal.length() - 1);
    long added = suffix.stringLength();
    return call.change(
        path,
        JsonKind.STRING,
        Cause.JSON_STRAPPEND,
        (string, edits) -> {
          edits.append(string, unquoted);
          return ReplyValue.integer(string.stringLength() + added);
        });
  }

  /** Replies with the results as one JSON text. */
  static ReplyValue calculate(DocumentCall call, boolean multiplies) {
    JsonPath path = call.path(2);
    JsonValue operand = call.value(3, JsonKind.NUMBER);
    Cause cause = multiplies ? Cause.JSON_NUMMULTBY : Cause.JSON_NUMINCRBY;
    ReplyValue reply =
        call.change(
            path,
            JsonKind.NUMBER,
            cause,
            (number, edits) -> {
              Bytes result = JsonNumbers.combine(number, operand, multiplies);
              if (result == null) {
                throw new CommandException("ERR result is not a number");
              }
              edits.replace(number, result);
              return ReplyValue.bulk(result);
            });
    if (!(reply instanceof ReplyValue.Aggregate results)) {
      return reply;
    }
    TextJoiner text = new TextJoiner(call.budget);
    text.open(false);
    results.items().forEach(it -> text.add(it instanceof ReplyValue.Bulk(Bytes sum) ? sum : NULL));
    text.close(false);
    return ReplyValue.bulk(text.join());
  }

  /** In RESP3, the reply of {@link #calculate} is an array of numbers, also for a legacy path. */
  static ReplyValue asNumbers(ReplyValue reply) {
    JsonValue results = JsonValue.of(((ReplyValue.Bulk) reply).bytes(), DocumentBudget.UNLIMITED);
    if (!results.isArray()) {
      return ReplyValue.array(asNumber(results));
    }
    List<ReplyValue> numbers = new PackedList<>();
    for (JsonValue result = results.first(); result != null; result = result.next()) {
      numbers.add(asNumber(result));
    }
    return ReplyValue.array(numbers);
  }

  private static ReplyValue asNumber(JsonValue value) {
    return switch (value.kind()) {
      case INTEGER -> ReplyValue.integer(value.integer());
      case NUMBER -> Doubles.reply(value.number());
      default -> ReplyValue.NULL;
    };
  }
}
