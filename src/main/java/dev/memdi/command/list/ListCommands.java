package dev.memdi.command.list;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;
import static dev.memdi.command.DataCommand.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.Element;
import dev.memdi.api.PackedList;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.List;

/** Commands on lists, such as {@code LPUSH}. */
public final class ListCommands {
  private ListCommands() {}

  public static List<DataCommand> rows() {
    List<DataCommand> rows = new ArrayList<>(ListPopCommands.rows());
    rows.addAll(
        List.of(
            pushing("lpush", true, true, "Adds elements at the head of a list"),
            pushing("rpush", false, true, "Adds elements at the tail of a list"),
            pushing("lpushx", true, false, "Adds elements at the head of a list that exists"),
            pushing("rpushx", false, false, "Adds elements at the tail of a list that exists"),
            read("llen", 2, ListCommands::length, "Counts the elements of a list").fast(),
            read("lindex", 3, ListCommands::index, "Returns the element of a list at an index"),
            read("lrange", 4, ListCommands::range, "Returns a range of a list"),
            read("lpos", -3, ListCommands::find, "Returns the indexes of a value in a list"),
            write("lset", 4, ListCommands::set, "Sets the element of a list at an index").denyOom(),
            write("linsert", 5, ListCommands::insert, "Adds an element next to another").denyOom(),
            write("lrem", 4, ListCommands::remove, "Removes elements with a value from a list"),
            write("ltrim", 4, ListCommands::trim, "Keeps only a range of a list")));
    return rows;
  }

  /**
   * Commands that Redis does not have. An index may have another element since a client read it.
   */
  public static List<DataCommand> comparingRows() {
    return List.of(
        update(
                "lcas",
                5,
                ListCommands::changeIfEqual,
                "LCAS key index expected new: sets the element at an index if it is as expected")
            .denyOom(),
        update(
            "ldelifeq",
            4,
            ListCommands::changeIfEqual,
            "LDELIFEQ key index value: removes the element at an index if it has the value"));
  }

  private static ReplyValue changeIfEqual(Arguments in, Keys keys) {
    long asked = in.integer(2);
    ListView list = new ListView(keys, in.key(1));
    long index = indexIn(list.size(), asked);
    Element element = index < 0 ? null : list.at(index);
    if (element == null || !element.value().equals(in.argument(3))) {
      return ReplyValue.flag(false);
    }
    if (in.size() > 4) {
      list.set(element, in.argument(4));
      list.changed(Cause.LSET);
    } else {
      list.remove(element);
      list.changed(Cause.LREM);
    }
    return ReplyValue.flag(true);
  }

  private static DataCommand pushing(String name, boolean left, boolean creates, String summary) {
    return write(name, -3, (in, keys) -> push(in, keys, left, creates), summary).denyOom().fast();
  }

  private static ReplyValue push(Arguments in, Keys keys, boolean left, boolean creates) {
    ListView list = new ListView(keys, in.key(1));
    if (creates || list.exists()) {
      list.push(left, in.all().subList(2, in.size()));
      list.changed(left ? Cause.LPUSH : Cause.RPUSH);
    }
    return ReplyValue.integer(list.size());
  }

  private static ReplyValue length(Arguments in, Keys keys) {
    return ReplyValue.integer(new ListView(keys, in.key(1)).size());
  }

  private static ReplyValue index(Arguments in, Keys keys) {
    ListView list = new ListView(keys, in.key(1));
    long index = list.exists() ? indexIn(list.size(), in.integer(2)) : -1;
    return index < 0 ? ReplyValue.NULL : ReplyValue.bulk(list.at(index).value());
  }

  private static ReplyValue set(Arguments in, Keys keys) {
    ListView list = new ListView(keys, in.key(1));
    if (!list.exists()) {
      throw CommandException.noSuchKey();
    }
    long index = indexIn(list.size(), in.integer(2));
    if (index < 0) {
      throw new CommandException("ERR index out of range");
    }
    list.set(list.at(index), in.argument(3));
    list.changed(Cause.LSET);
    return ReplyValue.OK;
  }

  /** The index from the head; negative if there is no such element. */
  private static long indexIn(long size, long index) {
    return index < 0 ? size + index : index < size ? index : -1;
  }

  private static ReplyValue range(Arguments in, Keys keys) {
    long start = in.integer(2);
    long stop = in.integer(3);
    ListView list = new ListView(keys, in.key(1));
    if (start == 0 && stop >= -1 && keys.allowsLargeData()) { // old logs count the size as work
      return reply(list.range(0, stop == -1 || stop == Long.MAX_VALUE ? Long.MAX_VALUE : stop + 1));
    }
    Span span = Span.of(start, stop, list.size());
    return reply(list.range(span.start, span.count));
  }

  private static ReplyValue trim(Arguments in, Keys keys) {
    long start = in.integer(2);
    long stop = in.integer(3);
    ListView list = new ListView(keys, in.key(1));
    if (list.exists()) {
      long size = list.size();
      Span kept = Span.of(start, stop, size);
      list.drop(false, size - kept.start - kept.count);
      list.drop(true, kept.start);
      list.changed(Cause.LTRIM);
    }
    return ReplyValue.OK;
  }

  /** The elements between two inclusive indexes, which count from the tail if negative. */
  private record Span(long start, long count) {
    static Span of(long start, long stop, long size) {
      long first = start < 0 ? Math.max(0, size + start) : start;
      long last = stop < 0 ? size + stop : Math.min(stop, size - 1);
      return first > last ? new Span(0, 0) : new Span(first, last - first + 1);
    }
  }

  private static ReplyValue insert(Arguments in, Keys keys) {
    boolean before = in.either(2, "BEFORE", "AFTER");
    ListView list = new ListView(keys, in.key(1));
    List<Element> pivot = matches(keys, list, in.argument(3), false, 1);
    if (pivot.isEmpty()) {
      return ReplyValue.integer(list.exists() ? -1 : 0);
    }
    list.insert(pivot.getFirst(), before, in.argument(4));
    list.changed(Cause.LINSERT);
    return ReplyValue.integer(list.size());
  }

  private static ReplyValue remove(Arguments in, Keys keys) {
    long count = in.integer(2);
    ListView list = new ListView(keys, in.key(1));
    List<Element> found =
        matches(keys, list, in.argument(3), count < 0, count < 0 ? -count : count);
    if (!found.isEmpty()) {
      found.forEach(list::remove);
      list.changed(Cause.LREM);
    }
    return ReplyValue.integer(found.size());
  }

  /** The first {@code max} elements with a value, or all unless {@code max} is positive. */
  private static List<Element> matches(
      Keys keys, ListView list, Bytes value, boolean backward, long max) {
    List<Element> found = new PackedList<>();
    list.search(
        keys, value, backward, match -> match == null || (found.add(match) && found.size() != max));
    return found;
  }

  private static ReplyValue find(Arguments in, Keys keys) {
    long rank = 1;
    long count = -1;
    long reach = 0;
    for (int at = 3; at < in.size(); at += 2) {
      switch (in.option(at)) {
        case "RANK" -> rank = rank(in, at + 1);
        case "COUNT" ->
            count = in.integer(at + 1, 0, Long.MAX_VALUE, "ERR COUNT can't be negative");
        case "MAXLEN" ->
            reach = in.integer(at + 1, 0, Long.MAX_VALUE, "ERR MAXLEN can't be negative");
        default -> throw CommandException.syntax();
      }
    }
    ListView list = new ListView(keys, in.key(1));
    List<ReplyValue> found =
        indexes(keys, list, in.argument(2), rank, count < 0 ? 1 : count, reach);
    if (count >= 0) {
      return ReplyValue.array(found);
    }
    return found.isEmpty() ? ReplyValue.NULL : found.getFirst();
  }

  private static long rank(Arguments in, int at) {
    long rank = in.negatable(at);
    if (rank == 0) {
      throw new CommandException(
          "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list");
    }
    return rank;
  }

  /** Up to {@code count} matches among {@code reach} elements; 0 is no limit for both. */
  private static List<ReplyValue> indexes(
      Keys keys, ListView list, Bytes value, long rank, long count, long reach) {
    List<ReplyValue> found = new PackedList<>();
    long last = list.size() - 1;
    long[] seen = {0};
    long[] matches = {0};
    list.search(
        keys,
        value,
        rank < 0,
        match -> {
          if (match != null && ++matches[0] >= Math.abs(rank)) {
            found.add(ReplyValue.integer(rank < 0 ? last - seen[0] : seen[0]));
          }
          return ++seen[0] != reach && (count == 0 || found.size() < count);
        });
    return found;
  }

  static ReplyValue reply(List<Bytes> values) {
    return ReplyValue.array(PackedList.bulks(values));
  }
}
