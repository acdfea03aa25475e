package dev.memdi.command.stream;

import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import org.jspecify.annotations.Nullable;

/** The options {@code MAXLEN}, {@code MINID} and {@code LIMIT} of one command. */
final class Trimming {
  /** With {@code ~}, entries go in whole blocks, as they do with Redis' default settings. */
  static final int BLOCK = 100;

  private static final long DEFAULT_LIMIT = 100L * BLOCK;
  private static final long ABSENT = -1;

  private long maxLength = ABSENT;
  private @Nullable EntryId minId;
  private long limit = ABSENT;
  private boolean isApproximate;

  /** Reads an option. Returns the position after it, or {@code at} if there is none. */
  int read(Arguments in, int at) {
    if (at + 1 >= in.size()) {
      return at;
    }
    String option = in.option(at);
    if (option.equals("LIMIT")) {
      limit = notNegative(in, at + 1, option);
      return at + 2;
    }
    if (!option.equals("MAXLEN") && !option.equals("MINID")) {
      return at;
    }
    if (isWanted()) {
      throw new CommandException(
          "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
    }
    int threshold = at + 1;
    if (threshold + 1 < in.size()) {
      isApproximate = EntryId.is(in.argument(threshold), '~');
      threshold += isApproximate || EntryId.is(in.argument(threshold), '=') ? 1 : 0;
    }
    if (option.equals("MAXLEN")) {
      maxLength = notNegative(in, threshold, option);
    } else {
      minId = EntryId.of(in.argument(threshold));
    }
    return threshold + 1;
  }

  private static long notNegative(Arguments in, int at, String option) {
    long number = in.integer(at);
    if (number < 0) {
      throw new CommandException("ERR The " + option + " argument must be >= 0.");
    }
    return number;
  }

  /** Throws if the options do not fit together. */
  void check(boolean isRequired) {
    if (limit > 0 && !isWanted()) {
      throw new CommandException(
          "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
    }
    if (isRequired && !isWanted()) {
      throw new CommandException("ERR syntax error, XTRIM must be called with a trimming strategy");
    }
    if (limit != ABSENT && !isApproximate) {
      throw new CommandException(
          "ERR syntax error, LIMIT cannot be used without the special ~ option");
    }
  }

  private boolean isWanted() {
    return maxLength != ABSENT || minId != null;
  }

  /** Returns the number of removed entries. */
  long apply(StreamView stream) {
    if (!isWanted()) {
      return 0;
    }
    if (minId != null && !isApproximate) {
      return stream.removeBefore(minId);
    }
    long count = minId == null ? stream.header.length - maxLength : stream.countBefore(minId);
    if (isApproximate && limit != 0) {
      count = Math.min(count, limit == ABSENT ? DEFAULT_LIMIT : limit);
    }
    if (isApproximate && count > 0 && count < stream.header.length) {
      count -= Math.floorMod(stream.header.added - stream.header.length + count, BLOCK);
    }
    if (count <= 0) {
      return 0;
    }
    stream.removeFirst(count);
    return count;
  }
}
