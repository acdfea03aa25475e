package dev.memdi.command.stream;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands on the entries of a stream, such as {@code XADD}. */
public final class StreamCommands {
  private StreamCommands() {}

  /** All commands on streams, those of consumer groups included. */
  public static List<DataCommand> rows() {

    List<DataCommand> own =
        List.of(
            write(
                    "xadd",
                    -5,
                    StreamCommands::add,
                    "Appends an entry to a stream; NOMKSTREAM, MAXLEN, MINID, LIMIT, KEEPREF, DELREF, ACKED")
                .denyOom()
                .fast(),
            read("xlen", 2, StreamCommands::length, "Counts the entries of a stream").fast(),
            ranging("xrange", false, "Returns the entries between two IDs"),
            ranging("xrevrange", true, "Returns the entries between two IDs, the newest first"),
            write("xdel", -3, StreamCommands::delete, "Deletes entries of a stream").fast(),
            write(
                "xtrim",
                -4,
                StreamCommands::trim,
                "Deletes the oldest entries of a stream; MAXLEN, MINID, LIMIT, KEEPREF, DELREF, ACKED"),
            write(
                    "xsetid",
                    -3,
                    StreamCommands::setId,
                    "Sets the last ID of a stream; ENTRIESADDED, MAXDELETEDID")
                .denyOom()
                .fast());
    return Stream.of(
            own,
            StreamRead.rows(),
            ConsumerGroupCommands.rows(),
            PendingCommands.rows(),
            EntryDeletion.rows(),
            StreamInfoCommands.rows())
        .flatMap(List::stream)
        .toList();
  }

  private static DataCommand ranging(String name, boolean backward, String summary) {
    return read(name, -4, (in, keys) -> range(in, keys, backward), summary + "; COUNT");
  }

  private static ReplyValue add(Arguments in, Keys keys) {
    Trimming trimming = new Trimming();
    boolean creates = true;
    int at = 2;
    while (at < in.size() && !EntryId.is(in.argument(at), '*')) {
      int next = trimming.read(in, at);
      if (next > at) {
        at = next;
      } else if (in.option(at).equals("NOMKSTREAM")) {
        creates = false;
        at++;
      } else {
        break;
      }
    }
    Bytes argument = at < in.size() ? in.argument(at) : null;
    EntryId given = argument == null || EntryId.is(argument, '*') ? null : givenId(argument);
    trimming.check(false);
    int fields = in.size() - at - 1;
    if (argument == null || fields < 2 || fields % 2 != 0) {
      throw CommandException.arity(in.command());
    }
    boolean isWhole = argument.at(argument.length() - 1) != '*';
    if (isWhole && EntryId.MIN.equals(given)) {
      throw new CommandException("ERR The ID specified in XADD must be greater than 0-0");
    }
    StreamView stream = new StreamView(keys, in.key(1));
    if (!creates && !stream.exists()) {
      return ReplyValue.NULL;
    }
    EntryId id = newId(stream.header.last, given, isWhole, in.epochMillis());
    stream.add(id, in.all().subList(at + 1, in.size()));
    long trimmed = trimming.apply(keys, stream);
    stream.changed(Cause.XADD);
    if (trimmed > 0) {
      stream.changed(Cause.XTRIM);
    }
    return id.reply();
  }

  /** Parses an ID. {@code 5-*} gives {@code 5-0}. */
  private static EntryId givenId(Bytes argument) {
    int dash = argument.length() - 2;
    boolean isOpen =
        dash > 0 && argument.at(dash + 1) == '*' && Arguments.latin1(argument).indexOf('-') == dash;
    return isOpen ? EntryId.valid(EntryId.parse(argument, 0, dash, 0)) : EntryId.of(argument);
  }

  private static EntryId newId(EntryId last, @Nullable EntryId given, boolean isWhole, long now) {
    if (last.equals(EntryId.MAX)) {
      throw new CommandException(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
    }
    if (given == null) {
      EntryId byClock = new EntryId(Math.max(0, now), 0);
      return byClock.isAfter(last) ? byClock : last.next(); // this node's clock may be behind
    }
    EntryId id =
        !isWhole && given.millis() == last.millis()
            ? new EntryId(last.millis(), last.sequence() + 1) // an overflow is refused below
            : given;
    if (!id.isAfter(last)) {
      throw new CommandException(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
    return id;
  }

  private static ReplyValue length(Arguments in, Keys keys) {
    return ReplyValue.integer(new StreamView(keys, in.key(1)).header.length);
  }

  private static ReplyValue range(Arguments in, Keys keys, boolean backward) {
    EntryId start = EntryId.start(in.argument(backward ? 3 : 2));
    EntryId end = EntryId.end(in.argument(backward ? 2 : 3));
    long count = Long.MAX_VALUE;
    for (int at = 4; at < in.size(); at += 2) {
      if (!in.option(at).equals("COUNT")) {
        throw CommandException.syntax();
      }
      count = in.integer(at + 1);
    }
    StreamView stream = new StreamView(keys, in.key(1));
    return count <= 0 && stream.exists()
        ? ReplyValue.NULL_ARRAY
        : ReplyValue.array(stream.range(start, end, backward, count));
  }

  private static ReplyValue delete(Arguments in, Keys keys) {
    StreamView stream = new StreamView(keys, in.key(1));
    long deleted = 0;
    if (stream.exists()) {
      for (EntryId id : EntryId.allOf(in, 2)) {
        deleted += stream.delete(id) ? 1 : 0;
      }
    }
    if (deleted > 0) {
      stream.changed(Cause.XDEL);
    }
    return ReplyValue.integer(deleted);
  }

  private static ReplyValue trim(Arguments in, Keys keys) {
    Trimming trimming = new Trimming();
    for (int at = 2; at < in.size(); ) {
      int next = trimming.read(in, at);
      if (next == at) {
        throw CommandException.syntax();
      }
      at = next;
    }
    trimming.check(true);
    StreamView stream = new StreamView(keys, in.key(1));
    long trimmed = trimming.apply(keys, stream);
    if (trimmed > 0) {
      stream.changed(Cause.XTRIM);
    }
    return ReplyValue.integer(trimmed);
  }

  private static ReplyValue setId(Arguments in, Keys keys) {
    EntryId id = EntryId.of(in.argument(2));
    long added = -1;
    EntryId deleted = EntryId.MIN;
    for (int at = 3; at < in.size(); at += 2) {
      switch (in.option(at)) {
        case "ENTRIESADDED" -> added = in.atLeast(at + 1, 0, "ERR entries_added must be positive");
        case "MAXDELETEDID" -> {
          deleted = EntryId.of(in.argument(at + 1));
          checkNotBefore(id, deleted, "the provided max_deleted_entry_id");
        }
        default -> throw CommandException.syntax();
      }
    }
    StreamView stream = StreamView.existing(keys, in.key(1));
    checkNotBefore(id, stream.header.highestDeleted, "current max_deleted_entry_id");
    if (stream.header.length > 0) {
      checkNotBefore(id, StreamView.idOf(stream.top()), "the target stream top item");
    }
    if (added >= 0 && added < stream.header.length) {
      throw new CommandException(
          "ERR The entries_added specified in XSETID is smaller than the target stream length");
    }
    DeliveryIndex.beforeLastIdBecomes(id, stream, in.context().level());
    stream.setCounters(
        id,
        added < 0 ? stream.header.added : added,
        deleted.equals(EntryId.MIN) ? stream.header.highestDeleted : deleted);
    stream.changed(Cause.XSETID);
    return ReplyValue.OK;
  }

  private static void checkNotBefore(EntryId id, EntryId min, String what) {
    if (min.isAfter(id)) {
      throw new CommandException("ERR The ID specified in XSETID is smaller than " + what);
    }
  }
}
