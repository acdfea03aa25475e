package dev.memdi.edge.resp.command;

import dev.memdi.access.Need;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Action;
import dev.memdi.edge.resp.dispatch.Command.Flag;
import dev.memdi.edge.resp.dispatch.Command.Mode;
import dev.memdi.edge.resp.dispatch.CommandTable;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Declares a {@link Command} in one line, such as {@code read("strlen", 2,
 * StringCommands::strlen).fast()}. Its summary is in {@code command-summaries.properties}.
 */
public final class CommandRow {
  private final String name;
  private final int arity;
  private Action action;
  private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
  private final Set<Category> categories = EnumSet.noneOf(Category.class);
  private Need needs = Need.USER;
  private KeySpec keys = KeySpec.NONE;
  private Mode mode = Mode.BATCHED;
  private @Nullable String group; // null: that of the other rows of its class
  private boolean isParent;
  private boolean impliesCategories = true;

  private CommandRow(String name, int arity, Action action) {
    this.name = name;
    this.arity = arity;
    this.action = action;
  }

  /** A command without keys and flags, which any user may send. */
  public static CommandRow plain(String name, int arity, Action action) {
    return new CommandRow(name, arity, action);
  }

  /** A command that reads the key in its first argument. */
  public static CommandRow read(String name, int arity, Action action) {
    return plain(name, arity, action)
        .flags(Flag.READONLY)
        .needs(Need.READ)
        .keys(KeySpec.at(1, KeySpec.Access.READ));
  }

  /** A command that changes the key in its first argument. */
  public static CommandRow write(String name, int arity, Action action) {
    return plain(name, arity, action).flags(Flag.WRITE).needs(Need.WRITE).keys(KeySpec.ONE);
  }

  /** A command that uses no data, so Redis allows it while the data is loading or stale. */
  public static CommandRow server(String name, int arity, Action action) {
    return plain(name, arity, action).flags(Flag.LOADING, Flag.STALE);
  }

  /** A command that only has subcommands. */
  public static CommandRow parent(String name) {
    Action never =
        _ -> {
          throw new IllegalStateException("there is always a subcommand: " + name);
        };
    CommandRow row = plain(name, -2, never);
    row.isParent = true;
    return row;
  }

  /** The subcommand {@code HELP}, which lists the summaries of all subcommands of its parent. */
  public static CommandRow help(String parent) {
    return server(parent + "|help", 2, call -> helpText(parent, call.backend().commands()));
  }

  private static Plan helpText(String parent, CommandTable commands) {
    List<Reply> lines = new ArrayList<>();
    String name = parent.toUpperCase(Locale.ROOT);
    lines.add(Reply.simple(name + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"));
    for (Command command : commands.subcommands(commands.named(parent).orElseThrow())) {
      lines.add(
          Reply.simple(command.name().substring(parent.length() + 1).toUpperCase(Locale.ROOT)));
      lines.add(Reply.simple("    " + command.summary() + "."));
    }
    return Plan.now(Reply.array(lines));
  }

  public CommandRow flags(Flag... more) {
    flags.addAll(List.of(more));
    return this;
  }

  public CommandRow fast() {
    return flags(Flag.FAST);
  }

  /** The command may add data, so it is refused while memory is full. */
  public CommandRow denyOom() {
    return flags(Flag.DENYOOM);
  }

  public CommandRow noScript() {
    return flags(Flag.NOSCRIPT);
  }

  /** Redis counts the command as administrative; in memdi it needs {@code need}. */
  public CommandRow admin(Need need) {
    return flags(Flag.ADMIN, Flag.NOSCRIPT).needs(need);
  }

  /** A client may send the command before it has authenticated. */
  public CommandRow noAuth() {
    return flags(Flag.NOSCRIPT, Flag.NO_AUTH, Flag.ALLOW_BUSY).needs(Need.NOTHING);
  }

  public CommandRow needs(Need need) {
    needs = need;
    return this;
  }

  public CommandRow keys(KeySpec positions) {
    keys = positions;
    return this;
  }

  /** Runs {@code check} before the action. It throws to refuse the command. */
  public CommandRow checkedBy(Consumer<Call> check) {
    Action checked = action;
    action =
        call -> {
          check.accept(call);
          return checked.plan(call);
        };
    return this;
  }

  /** See {@link Mode#ALONE}. */
  public CommandRow alone() {
    mode = Mode.ALONE;
    return this;
  }

  /** See {@link Mode#NO_MULTI}. */
  public CommandRow noMulti() {
    mode = Mode.NO_MULTI;
    return this;
  }

  /** See {@link Mode#NEVER_QUEUED}. */
  public CommandRow neverQueued() {
    mode = Mode.NEVER_QUEUED;
    return this;
  }

  /** Adds ACL categories that follow neither from the flags nor from the group. */
  public CommandRow also(Category... more) {
    categories.addAll(List.of(more));
    return this;
  }

  /** Names all ACL categories besides those of the group. In Redis' modules, flags imply none. */
  public CommandRow onlyIn(Category... all) {
    impliesCategories = false;
    return also(all);
  }

  /** Puts the command into another group and category than the other rows of its class. */
  public CommandRow group(String other, Category category) {
    group = other;
    return also(category);
  }

  /** Creates the command. The group and its categories apply unless the row has its own group. */
  public Command toCommand(String ofClass, Set<Category> ofGroup, String summary) {
    Set<Category> named = EnumSet.copyOf(categories);
    if (group == null && !isParent) {
      named.addAll(ofGroup);
    }
    String in = group == null ? ofClass : group;
    Set<Category> all = impliesCategories ? Category.of(flags, named) : named;
    return new Command(name, arity, flags, needs, keys, in, all, summary, mode, action);
  }

  public String name() {
    return name;
  }
}
