package dev.memdi.command.set;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Numbers;
import java.util.Comparator;
import java.util.List;

/**
 * Redis keeps a small set of integers in numeric order, and programs rely on that. The Redis
 * protocol and scripts sort such replies. The other edges have promised the order of the bytes.
 */
public final class IntegerOrder {
  /** Redis' default of {@code set-max-intset-entries}. */
  public static final int MAX_MEMBERS = 512;

  /** The order of members that are all integers. */
  public static final Comparator<Bytes> NUMERIC =
      Comparator.comparingLong(member -> Numbers.integer(member).orElseThrow());

  private IntegerOrder() {}

  /** Whether the reply of a command may be a whole set. */
  public static boolean concerns(DataCommand command) {
    return switch (command.name()) {
      case "smembers", "sunion", "sinter", "sdiff", "spop", "srandmember" -> true;
      default -> false;
    };
  }

  /** The reply of a command in Redis' order. */
  public static ReplyValue of(DataCommand command, List<Bytes> words, ReplyValue reply) {
    if (!(reply instanceof ReplyValue.Aggregate(ReplyValue.Shape shape, List<ReplyValue> items))
        || items.size() > MAX_MEMBERS
        || !concerns(command)
        || (command.name().equals("srandmember") && words.getLast().at(0) == '-')) {
      return reply;
    }
    Bytes before = Bytes.EMPTY;
    for (ReplyValue item : items) {
      // A sample of a set is not in the order of the bytes, and stays as random as it is.
      if (member(item).compareTo(before) <= 0 || !Numbers.isInteger(member(item))) {
        return reply;
      }
      before = member(item);
    }
    return new ReplyValue.Aggregate(
        shape, items.stream().sorted(Comparator.comparing(IntegerOrder::member, NUMERIC)).toList());
  }

  private static Bytes member(ReplyValue item) {
    return ((ReplyValue.Bulk) item).bytes();
  }
}
