package dev.memdi.command.list;

import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.KeySpec.Access.READ_WRITE;
import static dev.memdi.command.KeySpec.Access.WRITE;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.WaitRule;
import java.util.List;

/** Commands that take elements from an end of a list, such as {@code LPOP} and {@code BLMOVE}. */
final class ListPopCommands {
  private static final String WAITS = ", and waits if there is none";
  private static final WaitRule FOR_LIST = _ -> CollectionType.LIST;

  private ListPopCommands() {}

  static List<DataCommand> rows() {
    KeySpec beforeTimeout = KeySpec.range(1, -2, 1, READ_WRITE);
    String first = "Takes the first element of a list";
    String last = "Takes the last element of a list";
    String several = "Takes elements from the first of several lists that has any";
    String rotates = "Moves the last element of a list to the head of a list";
    String moves = "Moves an element from an end of a list to an end of a list";
    return List.of(
        update("lpop", -2, (in, keys) -> pop(in, keys, true), first).fast(),
        update("rpop", -2, (in, keys) -> pop(in, keys, false), last).fast(),
        update("blpop", -3, (in, keys) -> blockingPop(in, keys, true), first + WAITS)
            .keys(beforeTimeout)
            .blocking(FOR_LIST),
        update("brpop", -3, (in, keys) -> blockingPop(in, keys, false), last + WAITS)
            .keys(beforeTimeout)
            .blocking(FOR_LIST),
        update("lmpop", -4, (in, keys) -> popAny(in, keys, false), several)
            .keys(KeySpec.counted(1, READ_WRITE)),
        update("blmpop", -5, (in, keys) -> popAny(in, keys, true), several + WAITS)
            .keys(KeySpec.counted(2, READ_WRITE))
            .blocking(FOR_LIST),
        moving("rpoplpush", 3, false, false, rotates),
        moving("brpoplpush", 4, false, true, rotates + WAITS).blocking(FOR_LIST),
        moving("lmove", 5, true, false, moves),
        moving("blmove", 6, true, true, moves + WAITS).blocking(FOR_LIST));
  }

  private static DataCommand moving(
      String name, int arity, boolean namesEnds, boolean waits, String summary) {
    return update(name, arity, (in, keys) -> move(in, keys, namesEnds, waits), summary)
        .keys(KeySpec.ONE.then(KeySpec.at(2, WRITE)))
        .denyOom();
  }

  private static ReplyValue pop(Arguments in, Keys keys, boolean left) {
    in.requireAtMost(3);
    if (in.size() == 2) {
      ListView list = new ListView(keys, in.key(1));
      return list.exists() ? popOne(list, left) : ReplyValue.NULL;
    }
    long count = in.count(2);
    ListView list = new ListView(keys, in.key(1));
    return list.exists() ? popMany(list, left, count) : ReplyValue.NULL_ARRAY;
  }

  private static ReplyValue blockingPop(Arguments in, Keys keys, boolean left) {
    long timeout = in.timeout(in.size() - 1);
    for (int at = 1; at < in.size() - 1; at++) {
      ListView list = new ListView(keys, in.key(at));
      if (list.exists()) {
        return ReplyValue.array(ReplyValue.bulk(in.argument(at)), popOne(list, left));
      }
    }
    return keys.block(timeout, in.all());
  }

  private static ReplyValue popAny(Arguments in, Keys keys, boolean waits) {
    int first = waits ? 3 : 2;
    long lists = in.integer(first - 1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
    int end = first + (int) Math.min(lists, in.size());
    boolean left = in.either(end, "LEFT", "RIGHT");
    boolean counts = in.size() > end + 1 && in.option(end + 1).equals("COUNT");
    long count =
        counts ? in.integer(end + 2, 1, Long.MAX_VALUE, "ERR count should be greater than 0") : 1;
    in.expectEnd(end + (counts ? 3 : 1));
    long timeout = waits ? in.timeout(1) : 0;
    for (int at = first; at < end; at++) {
      ListView list = new ListView(keys, in.key(at));
      if (list.exists()) {
        return ReplyValue.array(ReplyValue.bulk(in.argument(at)), popMany(list, left, count));
      }
    }
    return waits ? keys.block(timeout, in.all()) : ReplyValue.NULL_ARRAY;
  }

  private static ReplyValue move(Arguments in, Keys keys, boolean namesEnds, boolean waits) {
    boolean fromLeft = namesEnds && in.either(3, "LEFT", "RIGHT");
    boolean toLeft = !namesEnds || in.either(4, "LEFT", "RIGHT");
    long timeout = waits ? in.timeout(in.size() - 1) : 0;
    ListView source = new ListView(keys, in.key(1));
    Bytes value = source.pop(fromLeft);
    if (value == null) {
      return waits ? keys.block(timeout, in.all()) : ReplyValue.NULL;
    }
    ListView target = new ListView(keys, in.key(2));
    target.push(toLeft, List.of(value));
    target.changed(toLeft ? Cause.LPUSH : Cause.RPUSH);
    source.changed(fromLeft ? Cause.LPOP : Cause.RPOP);
    return ReplyValue.bulk(value);
  }

  private static ReplyValue popOne(ListView list, boolean left) {
    Bytes value = list.pop(left);
    list.changed(left ? Cause.LPOP : Cause.RPOP);
    return ReplyValue.bulk(value);
  }

  private static ReplyValue popMany(ListView list, boolean left, long count) {
    List<Bytes> values = list.pop(left, count);
    if (count > 0) {
      list.changed(left ? Cause.LPOP : Cause.RPOP);
    }
    return ListCommands.reply(values);
  }
}
