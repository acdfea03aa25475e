package dev.memdi.command.set;

import static dev.memdi.command.KeySpec.Access.READ;
import static dev.memdi.command.KeySpec.Access.WRITE;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.PackedList;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CollectionView;
import dev.memdi.command.CollectionView.Part;
import dev.memdi.command.CommandException;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.command.PartAlgebra;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Commands on several sets, such as {@code SINTER} and {@code SMOVE}. */
public final class SetAlgebraCommands {
  private SetAlgebraCommands() {}

  /** Computes the members of a result, in the order of their bytes. */
  private interface Algebra {
    List<Bytes> of(List<Part> sets);
  }

  public static List<DataCommand> rows() {
    Algebra inter = SetAlgebraCommands::intersection;
    Algebra union = SetAlgebraCommands::union;
    Algebra diff = SetAlgebraCommands::difference;
    return List.of(
        returning("sinter", inter, "Returns the members that all sets have"),
        returning("sunion", union, "Returns the members that any of the sets has"),
        returning("sdiff", diff, "Returns the members that only the first set has"),
        storing(Cause.SINTERSTORE, inter, "Stores the members that all sets have"),
        storing(Cause.SUNIONSTORE, union, "Stores the members that any of the sets has"),
        storing(Cause.SDIFFSTORE, diff, "Stores the members that only the first set has"),
        DataCommand.read(
                "sintercard",
                -3,
                SetAlgebraCommands::count,
                "Counts the members that all sets have")
            .keys(KeySpec.counted(1, READ)),
        DataCommand.update("smove", 4, SetAlgebraCommands::move, "Moves a member to another set")
            .keys(KeySpec.ONE.then(KeySpec.at(2, WRITE)))
            .fast());
  }

  private static DataCommand returning(String name, Algebra algebra, String summary) {
    DataCommand.Action action =
        (in, keys) -> ReplyValue.set(PackedList.bulks(algebra.of(sets(in, keys, 1, in.size()))));
    return DataCommand.read(name, -2, action, summary).keys(KeySpec.range(1, -1, 1, READ));
  }

  private static DataCommand storing(Cause cause, Algebra algebra, String summary) {
    DataCommand.Action action =
        (in, keys) -> {
          List<Bytes> members = algebra.of(sets(in, keys, 2, in.size()));
          CollectionView target = keys.replacement(in.key(1), CollectionType.SET);
          Part stored = target.part(0);
          target.fill(() -> members.forEach(member -> stored.put(member, Bytes.EMPTY)));
          target.changed(cause);
          return ReplyValue.integer(members.size());
        };
    return DataCommand.write(cause.event(), -3, action, summary)
        .keys(KeySpec.at(1, WRITE).then(KeySpec.range(2, -1, 1, READ)))
        .denyOom();
  }

  private static ReplyValue count(Arguments in, Keys keys) {
    long sets = in.integer(1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
    if (sets > in.size() - 2) {
      throw new CommandException("ERR Number of keys can't be greater than number of args");
    }
    int end = 2 + (int) sets;
    long limit = 0;
    for (int at = end; at < in.size(); at += 2) {
      if (!in.option(at).equals("LIMIT")) {
        throw CommandException.syntax();
      }
      limit = in.integer(at + 1, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
    }
    long most = limit; // 0 is none
    long[] found = {0};
    PartAlgebra.intersection(bySize(sets(in, keys, 2, end)), (_, _) -> ++found[0] != most);
    return ReplyValue.integer(found[0]);
  }

  private static ReplyValue move(Arguments in, Keys keys) {
    CollectionView source = keys.collection(in.key(1), CollectionType.SET);
    if (!source.exists()) {
      return ReplyValue.flag(false);
    }
    CollectionView target = keys.collection(in.key(2), CollectionType.SET);
    Bytes member = in.argument(3);
    boolean found = source.part(0).get(member) != null;
    if (found && !in.key(1).equals(in.key(2))) {
      source.part(0).remove(member);
      source.changed(Cause.SREM);
      if (target.part(0).get(member) == null) {
        target.part(0).put(member, Bytes.EMPTY);
        target.changed(Cause.SADD);
      }
    }
    return ReplyValue.flag(found);
  }

  /** Opens all sets first, since a key of another type is an error whatever the result is. */
  private static List<Part> sets(Arguments in, Keys keys, int from, int to) {
    List<Part> sets = new ArrayList<>();
    for (int at = from; at < to; at++) {
      sets.add(keys.collection(in.key(at), CollectionType.SET).part(0));
    }
    return sets;
  }

  /** The smallest first. */
  private static List<Part> bySize(List<Part> sets) {
    record Sized(Part set, long size) {}
    return sets.stream()
        .map(set -> new Sized(set, set.size()))
        .sorted(Comparator.comparingLong(Sized::size))
        .map(Sized::set)
        .toList();
  }

  private static List<Bytes> intersection(List<Part> sets) {
    PackedReplies found = new PackedReplies();
    PartAlgebra.intersection(
        bySize(sets), (it, _) -> found.addBulk(it.nameArray(), it.nameFrom(), it.nameTo()));
    return PackedList.strings(found);
  }

  private static List<Bytes> union(List<Part> sets) {
    List<Bytes> found = new PackedList<>();
    @Nullable Bytes[] last = new Bytes[1];
    PartAlgebra.merge(
        sets,
        (member, _) -> {
          if (!Objects.equals(member.name(), last[0])) {
            last[0] = member.name();
            found.add(member.name());
          }
        });
    return found;
  }

  private static List<Bytes> difference(List<Part> sets) {
    List<Bytes> found = new PackedList<>();
    PartAlgebra.difference(sets, at -> sets.get(at).size(), member -> found.add(member.name()));
    return found;
  }
}
