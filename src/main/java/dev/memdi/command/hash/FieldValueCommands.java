package dev.memdi.command.hash;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.Keys;
import dev.memdi.command.hash.FieldTtlCommands.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Commands that read or write fields and change their TTLs, such as {@code HSETEX}. */
final class FieldValueCommands {
  private FieldValueCommands() {}

  static List<DataCommand> rows() {
    return Stream.of(
            DataCommand.update(
                "hgetdel",
                -5,
                FieldValueCommands::getAndDelete,
                "Deletes fields and returns their values"),
            DataCommand.update(
                "hgetex",
                -5,
                FieldValueCommands::getAndExpire,
                "Returns the values of fields and changes their TTLs; EX, PX, EXAT, PXAT, PERSIST"),
            DataCommand.write(
                    "hsetex",
                    -6,
                    FieldValueCommands::set,
                    "Sets fields and their TTLs; NX, XX, FNX, FXX, EX, PX, EXAT, PXAT, KEEPTTL")
                .denyOom())
        .map(DataCommand::fast)
        .toList();
  }

  private static ReplyValue getAndDelete(Arguments in, Keys keys) {
    CollectionView hash = keys.collection(in.key(1), CollectionType.HASH);
    return get(hash, FieldTtlCommands.fields(in), Deadline.PAST, false);
  }

  private static ReplyValue getAndExpire(Arguments in, Keys keys) {
    CollectionView hash = keys.collection(in.key(1), CollectionType.HASH);
    Options options = new Options(in, keys, false);
    return get(hash, options.items, options.deadline, options.hasTtlOption);
  }

  /**
   * Returns the values. Each field gets the deadline, or else loses its TTL with {@code persist}.
   */
  private static ReplyValue get(
      CollectionView hash, List<Bytes> fields, @Nullable Deadline deadline, boolean persist) {
    List<ReplyValue> values = new ArrayList<>(fields.size());
    boolean isChanged = false;
    for (Bytes field : fields) {
      Bytes value = hash.part(0).get(field);
      values.add(value == null ? ReplyValue.NULL : ReplyValue.bulk(value));
      if (value != null && deadline != null) {
        deadline.apply(hash, field);
        isChanged = true;
      } else if (value != null && persist) {
        isChanged |= FieldTtlCommands.removeTtl(hash, field);
      }
    }
    if (isChanged) {
      hash.changed(deadline == null ? Cause.HPERSIST : deadline.cause());
    }
    return ReplyValue.array(values);
  }

  private static ReplyValue set(Arguments in, Keys keys) {
    Options options = new Options(in, keys, true);
    CollectionView hash = keys.collection(in.key(1), CollectionType.HASH);
    if (options.keyCondition.equals(hash.exists() ? "NX" : "XX")) {
      return ReplyValue.integer(0);
    }
    List<Bytes> pairs = options.items;
    List<Bytes> fields =
        IntStream.range(0, pairs.size() / 2).mapToObj(i -> pairs.get(2 * i)).toList();
    boolean mustExist = options.condition.equals("FXX");
    if (!options.condition.isEmpty()
        && fields.stream().anyMatch(field -> (hash.part(0).get(field) != null) != mustExist)) {
      return ReplyValue.integer(0);
    }
    for (int at = 0; at < pairs.size(); at += 2) {
      // A new field may take the place of an expired one, whose deadline is still stored.
      if (!options.hasTtlOption || hash.part(0).get(pairs.get(at)) == null) {
        var _ = FieldTtlCommands.removeTtl(hash, pairs.get(at));
      }
      hash.part(0).put(pairs.get(at), pairs.get(at + 1));
    }
    hash.changed(Cause.HSET);
    Deadline deadline = options.deadline;
    if (deadline != null) {
      fields.stream().distinct().forEach(field -> deadline.apply(hash, field));
      hash.changed(deadline.cause());
    }
    return ReplyValue.integer(1);
  }

  /** The arguments of {@code HGETEX} or {@code HSETEX}, which may come in any order. */
  private static final class Options {
    /** The fields, or for {@code HSETEX} fields and values in turn. */
    List<Bytes> items = List.of();

    String condition = "";
    String keyCondition = "";
    @Nullable Deadline deadline;

    /** Without a deadline, the option is {@code PERSIST} or {@code KEEPTTL}. */
    boolean hasTtlOption;

    Options(Arguments in, Keys keys, boolean sets) {
      String untimed = sets ? "KEEPTTL" : "PERSIST";
      for (int at = 2; at < in.size(); ) {
        String option = in.option(at++);
        if (option.equals("FIELDS")) {
          readItems(in, at, sets ? 2 : 1);
          at += 1 + items.size();
        } else if (List.of("EX", "PX", "EXAT", "PXAT", untimed).contains(option)) {
          check(
              !hasTtlOption,
              "Only one of EX, PX, EXAT, PXAT or " + untimed + " arguments can be specified");
          hasTtlOption = true;
          if (!option.equals(untimed)) {
            check(at < in.size(), "missing expire time");
            deadline =
                Deadline.parse(
                    in, at++, keys, option.startsWith("P") ? 1 : 1000, option.endsWith("AT"));
          }
        } else if (sets && (option.equals("FNX") || option.equals("FXX"))) {
          check(condition.isEmpty(), "Only one of FXX or FNX arguments can be specified");
          condition = option;
        } else if (sets && (option.equals("NX") || option.equals("XX")) && in.hasNewOptions()) {
          keyCondition = Arguments.exclusive(option, keyCondition);
        } else {
          throw new CommandException("ERR unknown argument: " + in.argument(at - 1));
        }
      }
      check(!items.isEmpty(), "missing FIELDS argument");
    }

    private void readItems(Arguments in, int at, int width) {
      check(items.isEmpty(), "FIELDS keyword specified multiple times");
      if (at == in.size()) {
        throw CommandException.arity(in.command());
      }
      long end =
          at + 1 + width * in.integer(at, 1, Integer.MAX_VALUE, "ERR invalid number of fields");
      check(end <= in.size(), "wrong number of arguments");
      items = in.all().subList(at + 1, (int) end);
    }

    private static void check(boolean holds, String error) {
      if (!holds) {
        throw new CommandException("ERR " + error);
      }
    }
  }
}
