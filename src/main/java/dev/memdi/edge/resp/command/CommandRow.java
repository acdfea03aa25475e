package dev.memdi.edge.resp.command;

import dev.memdi.access.Need;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Creates the rows of the {@link dev.memdi.edge.resp.dispatch.CommandTable} for one group of
 * commands.
 *
 * @param named the ACL categories of the commands that do not follow from their flags
 */
public record CommandRow(String group, Set<Category> named) {
  public CommandRow(String group, Category... named) {
    this(group, Set.of(named));
  }

  /** A copy for commands that are also in another category. */
  public CommandRow also(Category other) {
    EnumSet<Category> all = EnumSet.of(other);
    all.addAll(named);
    return new CommandRow(group, all);
  }

  public Command batched(
      String name,
      int arity,
      String flags,
      Need needs,
      Command.Keys keys,
      String summary,
      Command.Action action) {
    return row(name, arity, flags, needs, keys, summary, Command.Turn.TOGETHER, action);
  }

  /** A command without keys. */
  public Command batched(
      String name, int arity, String flags, Need needs, String summary, Command.Action action) {
    return batched(name, arity, flags, needs, Command.Keys.NONE, summary, action);
  }

  public Command alone(
      String name, int arity, String flags, Need needs, String summary, Command.Action action) {
    return alone(name, arity, flags, needs, Command.Keys.NONE, summary, action);
  }

  public Command alone(
      String name,
      int arity,
      String flags,
      Need needs,
      Command.Keys keys,
      String summary,
      Command.Action action) {
    return row(name, arity, flags, needs, keys, summary, Command.Turn.ALONE, action);
  }

  public Command noMulti(
      String name, int arity, String flags, Need needs, String summary, Command.Action action) {
    return noMulti(name, arity, flags, needs, Command.Keys.NONE, summary, action);
  }

  public Command noMulti(
      String name,
      int arity,
      String flags,
      Need needs,
      Command.Keys keys,
      String summary,
      Command.Action action) {
    return row(name, arity, flags, needs, keys, summary, Command.Turn.NO_MULTI, action);
  }

  public Command transaction(
      String name,
      int arity,
      String flags,
      Need needs,
      Command.Keys keys,
      String summary,
      Command.Action action) {
    return row(name, arity, flags, needs, keys, summary, Command.Turn.TRANSACTION, action);
  }

  /** A command that only has subcommands. */
  public Command parent(String name, String summary) {
    return new CommandRow(group)
        .batched(
            name,
            -2,
            "",
            Need.USER,
            summary,
            call -> {
              throw new IllegalStateException("there is always a subcommand: " + name);
            });
  }

  private Command row(
      String name,
      int arity,
      String flags,
      Need needs,
      Command.Keys keys,
      String summary,
      Command.Turn turn,
      Command.Action action) {
    List<String> list = flags.isEmpty() ? List.of() : List.of(flags.split(","));
    return new Command(
        name, arity, list, needs, keys, group, Category.of(list, named), summary, turn, action);
  }
}
