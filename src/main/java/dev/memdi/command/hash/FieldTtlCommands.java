package dev.memdi.command.hash;

import static dev.memdi.command.CollectionView.NO_DEADLINE;
import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.rdb.Piece;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/** Commands that set or read the TTLs of the fields of a hash, such as {@code HEXPIRE}. */
public final class FieldTtlCommands {
  // The replies for one field.
  private static final int NO_FIELD = -2;
  private static final int NO_TTL = -1;
  private static final int UNMET = 0;
  private static final int CHANGED = 1;
  private static final int DELETED = 2;

  /**
   * The end of a field, in shard time.
   *
   * @param earliest the next moment of the shard, whose clock may be ahead of the command's
   */
  record Deadline(long at, long earliest, boolean isPast) {
    static final Deadline PAST = new Deadline(0, 0, true);

    static Deadline parse(Arguments in, int position, Keys keys, long unit, boolean absolute) {
      long given = in.atLeast(position, 0, "ERR invalid expire time, must be >= 0");
      if (given > (Piece.Field.LATEST - (absolute ? 0 : in.epochMillis())) / unit) {
        throw new CommandException("ERR invalid expire time in '" + in.command() + "' command");
      }
      long ttl = given * unit - (absolute ? in.epochMillis() : 0);
      long at = (absolute ? keys.shardTimeAt(in.epochMillis()) : keys.shardTime()) + ttl;
      return new Deadline(at, keys.shardTime() + 1, ttl <= 0);
    }

    /** The field must exist. A past deadline deletes it. */
    void apply(CollectionView hash, Bytes field) {
      if (isPast) {
        hash.setDeadline(field, NO_DEADLINE);
        hash.part(0).remove(field);
      } else {
        hash.setDeadline(field, Math.max(at, earliest));
      }
    }

    Cause cause() {
      return isPast ? Cause.HDEL : Cause.HEXPIRE;
    }
  }

  private FieldTtlCommands() {}

  public static List<DataCommand> rows() {
    return List.of(
        setter("hexpire", 1000, false, "Sets the TTL of fields in seconds"),
        setter("hpexpire", 1, false, "Sets the TTL of fields in milliseconds"),
        setter("hexpireat", 1000, true, "Sets when fields expire, as a Unix time in seconds"),
        setter("hpexpireat", 1, true, "Sets when fields expire, as a Unix time in milliseconds"),
        getter("httl", 1000, false, "the TTL of fields in seconds"),
        getter("hpttl", 1, false, "the TTL of fields in milliseconds"),
        getter("hexpiretime", 1000, true, "when fields expire, as a Unix time in seconds"),
        getter("hpexpiretime", 1, true, "when fields expire, as a Unix time in milliseconds"),
        write("hpersist", -5, FieldTtlCommands::persist, "Removes the TTL of fields").fast());
  }

  private static DataCommand setter(String name, long unit, boolean absolute, String summary) {
    DataCommand.Action action = (in, keys) -> expire(in, keys, unit, absolute);
    return write(name, -6, action, summary + "; NX, XX, GT, LT").denyOom().fast();
  }

  private static DataCommand getter(String name, long unit, boolean absolute, String what) {
    DataCommand.Action action = (in, keys) -> ttl(in, keys, unit, absolute);
    return read(name, -5, action, "Returns " + what + "; -1: no TTL, -2: no such field").fast();
  }

  private static ReplyValue expire(Arguments in, Keys keys, long unit, boolean absolute) {
    CollectionView hash = keys.collection(in.key(1), CollectionType.HASH);
    Deadline deadline = Deadline.parse(in, 2, keys, unit, absolute);
    LongPredicate condition =
        switch (in.option(3)) {
          case "NX" -> old -> old == NO_DEADLINE;
          case "XX" -> old -> old != NO_DEADLINE;
          case "GT" -> old -> deadline.at > old;
          case "LT" -> old -> deadline.at < old;
          default -> null;
        };
    List<Bytes> fields =
        fields(in, condition == null ? 3 : 4, "ERR Parameter `numFields` should be greater than 0");
    List<ReplyValue> replies =
        each(
            hash,
            fields,
            field -> {
              if (condition != null && !condition.test(hash.deadline(field))) {
                return UNMET;
              }
              deadline.apply(hash, field);
              return deadline.isPast ? DELETED : CHANGED;
            });
    if (replies.contains(ReplyValue.integer(deadline.isPast ? DELETED : CHANGED))) {
      hash.changed(deadline.cause());
    }
    return ReplyValue.array(replies);
  }

  private static ReplyValue ttl(Arguments in, Keys keys, long unit, boolean absolute) {
    CollectionView hash = keys.collection(in.key(1), CollectionType.HASH);
    long zero = absolute ? keys.shardTimeAt(in.epochMillis()) - in.epochMillis() : keys.shardTime();
    return ReplyValue.array(
        each(
            hash,
            fields(in),
            field -> {
              long deadline = hash.deadline(field);
              return deadline == NO_DEADLINE ? NO_TTL : Math.ceilDiv(deadline - zero, unit);
            }));
  }

  private static ReplyValue persist(Arguments in, Keys keys) {
    CollectionView hash = keys.collection(in.key(1), CollectionType.HASH);
    List<ReplyValue> replies =
        each(hash, fields(in), field -> removeTtl(hash, field) ? CHANGED : NO_TTL);
    if (replies.contains(ReplyValue.integer(CHANGED))) {
      hash.changed(Cause.HPERSIST);
    }
    return ReplyValue.array(replies);
  }

  /** Returns whether the field had a TTL. */
  static boolean removeTtl(CollectionView hash, Bytes field) {
    boolean hasTtl = hash.deadline(field) != NO_DEADLINE;
    if (hasTtl) {
      hash.setDeadline(field, NO_DEADLINE);
    }
    return hasTtl;
  }

  private static List<ReplyValue> each(
      CollectionView hash, List<Bytes> fields, ToLongFunction<Bytes> ifPresent) {
    List<ReplyValue> replies = new ArrayList<>(fields.size());
    for (Bytes field : fields) {
      boolean present = hash.part(0).get(field) != null;
      replies.add(ReplyValue.integer(present ? ifPresent.applyAsLong(field) : NO_FIELD));
    }
    return replies;
  }

  static List<Bytes> fields(Arguments in) {
    return fields(in, 2, "ERR Number of fields must be a positive integer");
  }

  /** Parses {@code FIELDS count field...}. */
  private static List<Bytes> fields(Arguments in, int at, String badCount) {
    if (!in.option(at).equals("FIELDS")) {
      throw new CommandException(
          "ERR Mandatory argument FIELDS is missing or not at the right position");
    }
    if (in.integer(at + 1, 1, Long.MAX_VALUE, badCount) != in.size() - at - 2) {
      throw new CommandException(
          "ERR The `numfields` parameter must match the number of arguments");
    }
    return in.all().subList(at + 2, in.size());
  }
}
