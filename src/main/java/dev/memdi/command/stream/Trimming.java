package dev.memdi.command.stream;

import dev.memdi.api.Element;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The options {@code MAXLEN}, {@code MINID} and {@code LIMIT} of one command, and its policy. */
final class Trimming {
  /** With {@code ~}, entries go in whole blocks, as they do with Redis' default settings. */
  static final int BLOCK = 100;

  private static final long DEFAULT_LIMIT = 100L * BLOCK;
  private static final long ABSENT = -1;
  private static final int BYTES_PER_ID = 40;

  private long maxLength = ABSENT;
  private @Nullable EntryId minId;
  private long limit = ABSENT;
  private boolean isApproximate;
  private String policy = "";

  /** Reads an option. Returns the position after it, or {@code at} if there is none. */
  int read(Arguments in, int at) {
    String option = in.option(at);
    if (policy.isEmpty() && EntryDeletion.POLICIES.contains(option) && in.hasNewOptions()) {
      policy = option;
      return at + 1;
    }
    if (at + 1 >= in.size()) {
      return at;
    }
    if (option.equals("LIMIT")) {
      limit = in.atLeast(at + 1, 0, "ERR The LIMIT argument must be >= 0.");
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
      maxLength = in.atLeast(threshold, 0, "ERR The MAXLEN argument must be >= 0.");
    } else {
      minId = EntryId.of(in.argument(threshold));
    }
    return threshold + 1;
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
  long apply(Keys keys, StreamView stream) {
    if (!isWanted()) {
      return 0;
    }
    boolean keepsReferences = policy.isEmpty() || policy.equals("KEEPREF");
    if (minId != null && !isApproximate && keepsReferences) {
      return stream.removeBefore(minId);
    }
    long count = minId == null ? stream.header.length - maxLength : stream.countBefore(minId);
    if (isApproximate && limit != 0) {
      count = Math.min(count, limit == ABSENT ? DEFAULT_LIMIT : limit);
    }
    if (isApproximate && keepsReferences && count > 0 && count < stream.header.length) {
      count -= Math.floorMod(stream.header.added - stream.header.length + count, BLOCK);
    }
    if (count <= 0) {
      return 0;
    }
    if (policy.equals("ACKED")) {
      return removeAcknowledged(keys, stream, count);
    } else if (policy.equals("DELREF")) {
      acknowledgeFirst(stream, count);
    }
    stream.removeFirst(count);
    return count;
  }

  private static void acknowledgeFirst(StreamView stream, long count) {
    EntryId last = StreamView.idOf(stream.part(StreamView.ENTRIES).at(count - 1));
    for (ConsumerGroup group : ConsumerGroup.all(stream)) {
      List<EntryId> ids = new ArrayList<>();
      group.scanPending(null, stream.header.first, last, pending -> ids.add(pending.id()));
      ids.stream().filter(id -> stream.get(id) != null).forEach(group::acknowledge);
      group.store();
    }
  }

  /** Removes at most {@code max} entries, and steps over those that are pending. */
  private long removeAcknowledged(Keys keys, StreamView stream, long max) {
    List<ConsumerGroup> groups = ConsumerGroup.all(stream);
    EntryId end = EntryId.MAX; // the last ID that all groups have delivered
    EntryId firstPending = EntryId.MAX;
    for (ConsumerGroup group : groups) {
      end = end.isAfter(group.lastDelivered()) ? group.lastDelivered() : end;
      ConsumerGroup.Pending first = group.firstPending(stream.header.first, false);
      firstPending = first != null && firstPending.isAfter(first.id()) ? first.id() : firstPending;
    }
    // The entries before the first pending one go at once, however many they are.
    long leading =
        Math.min(max, stream.countBefore(firstPending.isAfter(end) ? end.next() : firstPending));
    List<EntryId> later = new ArrayList<>();
    if (leading < max && end.isAfter(firstPending)) {
      Predicate<Element> visitor =
          entry -> {
            EntryId id = StreamView.idOf(entry);
            if (minId != null && !minId.isAfter(id)) {
              return false;
            } else if (groups.stream().allMatch(group -> group.pending(id) == null)) {
              keys.hold(1, BYTES_PER_ID);
              later.add(id);
            }
            return leading + later.size() < max;
          };
      EntryId from = firstPending;
      EntryId to = end;
      keys.skim(() -> stream.scan(from, to, false, visitor));
    }
    if (leading > 0) {
      stream.removeFirst(leading);
    }
    later.forEach(stream::trim);
    return leading + later.size();
  }
}
