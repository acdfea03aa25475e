package dev.memdi.command.stream;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.rdb.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The ID of an entry of a stream. Both numbers are unsigned. */
record EntryId(long millis, long sequence) {
  static final EntryId MIN = new EntryId(0, 0);
  static final EntryId MAX = new EntryId(-1, -1);

  private static final int MAX_LENGTH = 127;

  /** Parses {@code 5-1} or {@code 5}, which is {@code 5-0}. */
  static EntryId of(Bytes argument) {
    return valid(parse(argument, 0, argument.length(), 0));
  }

  /** Parses all arguments from that position on. */
  static List<EntryId> allOf(Arguments in, int from) {
    List<EntryId> ids = new ArrayList<>();
    for (int at = from; at < in.size(); at++) {
      ids.add(of(in.argument(at)));
    }
    return ids;
  }

  /** Parses an ID, {@code -} or {@code +}. */
  static EntryId orExtreme(Bytes argument, long missingSequence) {
    if (is(argument, '-')) {
      return MIN;
    }
    return is(argument, '+') ? MAX : valid(parse(argument, 0, argument.length(), missingSequence));
  }

  /** The first ID of an interval. A parenthesis excludes the ID behind it. */
  static EntryId start(Bytes argument) {
    if (!isExclusive(argument)) {
      return orExtreme(argument, 0);
    }
    EntryId id = valid(parse(argument, 1, argument.length(), 0));
    if (id.equals(MAX)) {
      throw new CommandException("ERR invalid start ID for the interval");
    }
    return id.next();
  }

  /** The last ID of an interval. */
  static EntryId end(Bytes argument) {
    if (!isExclusive(argument)) {
      return orExtreme(argument, -1);
    }
    EntryId id = valid(parse(argument, 1, argument.length(), -1));
    if (id.equals(MIN)) {
      throw new CommandException("ERR invalid end ID for the interval");
    }
    return new EntryId(id.sequence == 0 ? id.millis - 1 : id.millis, id.sequence - 1);
  }

  /** Parses a part of an argument; null if that is no ID. */
  static @Nullable EntryId parse(Bytes argument, int from, int to, long missingSequence) {
    if (to - from > MAX_LENGTH) {
      return null;
    }
    String text = Arguments.latin1(argument);
    int dash = text.indexOf('-', from, to);
    try {
      return new EntryId(
          Long.parseUnsignedLong(text, from, dash < 0 ? to : dash, 10),
          dash < 0 ? missingSequence : Long.parseUnsignedLong(text, dash + 1, to, 10));
    } catch (NumberFormatException e) {
      return null;
    }
  }

  static EntryId valid(@Nullable EntryId id) {
    if (id == null) {
      throw new CommandException("ERR Invalid stream ID specified as stream command argument");
    }
    return id;
  }

  /** Whether the argument is a symbol such as {@code $}. */
  static boolean is(Bytes argument, char symbol) {
    return argument.length() == 1 && argument.at(0) == symbol;
  }

  private static boolean isExclusive(Bytes argument) {
    return argument.length() > 1 && argument.at(0) == '(';
  }

  /** The ID after this one, which must not be {@link #MAX}. */
  EntryId next() {
    return new EntryId(sequence == -1 ? millis + 1 : millis, sequence + 1);
  }

  boolean isAfter(EntryId other) {
    return millis == other.millis
        ? Long.compareUnsigned(sequence, other.sequence) > 0
        : Long.compareUnsigned(millis, other.millis) > 0;
  }

  Bytes packed() {
    return new StreamEncoder().id(this).done();
  }

  StreamId toRdb() {
    return new StreamId(millis, sequence);
  }

  Bytes word() {
    return Bytes.utf8(
        (millis | sequence) >= 0
            ? millis + "-" + sequence
            : Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence));
  }

  ReplyValue reply() {
    return ReplyValue.bulk(word());
  }
}
