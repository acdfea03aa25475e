package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.server;
import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.command.scan.Glob;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** {@code COMMAND}: details of all commands, from the {@link CommandTable}. */
public final class CommandCommands {
  /** Several times the whole table. A short name can stand for a long description. */
  private static final int MAX_DESCRIBED = 4096;

  private CommandCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        server("command", -1, CommandCommands::everything),
        server("command|count", 2, CommandCommands::count),
        server("command|info", -2, CommandCommands::info),
        server("command|docs", -2, CommandCommands::docs),
        server("command|list", -2, CommandCommands::list),
        server("command|getkeys", -3, call -> getKeys(call, false)),
        server("command|getkeysandflags", -3, call -> getKeys(call, true)),
        help("command"));
  }

  private static Plan count(Call call) {
    return Plan.now(Reply.integer(call.backend().commands().topLevel().size()));
  }

  private static Plan everything(Call call) {
    CommandTable commands = call.backend().commands();
    return Plan.now(Reply.arrayOf(commands.topLevel(), command -> describe(command, commands)));
  }

  private static Reply describe(Command command, CommandTable commands) {
    KeySpec keys = command.keys();
    List<Reply> categories =
        command.categories().stream().map(category -> Reply.simple("@" + category.text())).toList();
    return Reply.array(
        Reply.bulk(command.name()),
        Reply.integer(command.arity()),
        Reply.set(command.flags().stream().map(Command.Flag::text).map(Reply::simple).toList()),
        Reply.integer(keys.first()),
        Reply.integer(keys.last()),
        Reply.integer(keys.step()),
        Reply.set(categories),
        Reply.array(), // tips
        Reply.array(), // key specifications: clients use the numbers above, or GETKEYS
        Reply.arrayOf(commands.subcommands(command), sub -> describe(sub, commands)));
  }

  private static Plan info(Call call) {
    CommandTable commands = call.backend().commands();
    if (call.size() == 2) {
      return everything(call);
    }
    List<Reply> found = new ArrayList<>();
    int described = 0;
    for (int at = 2; at < call.size(); at++) {
      Optional<Command> named = commands.named(Arguments.lower(call.argument(at)));
      described += named.map(command -> 1 + commands.subcommands(command).size()).orElse(0);
      if (described > MAX_DESCRIBED) {
        throw new CommandException(
            "ERR the reply would describe over %d commands: name each only once"
                .formatted(MAX_DESCRIBED));
      }
      found.add(named.map(command -> describe(command, commands)).orElse(Reply.NULL));
    }
    return Plan.now(Reply.array(found));
  }

  private static Plan docs(Call call) {
    CommandTable commands = call.backend().commands();
    Map<String, Reply> docs = new LinkedHashMap<>();
    if (call.size() == 2) {
      commands.topLevel().forEach(command -> docs.put(command.name(), doc(command, commands)));
    }
    for (int at = 2; at < call.size(); at++) {
      commands
          .named(Arguments.lower(call.argument(at)))
          .ifPresent(command -> docs.computeIfAbsent(command.name(), _ -> doc(command, commands)));
    }
    return Plan.now(Reply.map(docs));
  }

  private static Reply doc(Command command, CommandTable commands) {
    Map<String, Reply> doc = new LinkedHashMap<>();
    doc.put("summary", Reply.bulk(command.summary()));
    doc.put("group", Reply.bulk(command.group()));
    List<Command> subcommands = commands.subcommands(command);
    if (!subcommands.isEmpty()) {
      Map<String, Reply> docs = new LinkedHashMap<>();
      subcommands.forEach(sub -> docs.put(sub.name(), doc(sub, commands)));
      doc.put("subcommands", Reply.map(docs));
    }
    return Reply.map(doc);
  }

  private static Plan list(Call call) {
    Predicate<Command> wanted = command -> true;
    if (call.size() > 2) {
      if (call.size() != 5 || !call.option(2).equals("FILTERBY")) {
        throw CommandException.syntax();
      }
      wanted =
          switch (call.option(3)) {
            case "PATTERN" -> {
              Glob glob = Glob.of(Bytes.utf8(call.text(4).toLowerCase(Locale.ROOT)));
              yield command -> glob.matches(Bytes.utf8(command.name()));
            }
            case "ACLCAT" -> {
              Optional<Category> category = Category.named(Arguments.latin1(call.argument(4)));
              yield command -> category.filter(command::isIn).isPresent();
            }
            case "MODULE" -> {
              String module = call.text(4);
              yield command -> BuiltInModule.provides(module, command);
            }
            default -> throw CommandException.syntax();
          };
    }
    return Plan.now(names(call, wanted));
  }

  /** The names of all commands and subcommands that match. */
  static Reply names(Call call, Predicate<Command> wanted) {
    return Reply.array(
        call.backend().commands().all().stream()
            .filter(wanted)
            .map(command -> Reply.bulk(command.name()))
            .toList());
  }

  private static Plan getKeys(Call call, boolean withFlags) {
    List<Bytes> arguments = call.words().subList(2, call.size());
    Optional<Command> named = call.backend().commands().find(arguments);
    Command command =
        named.orElseThrow(() -> new CommandException("ERR Invalid command specified"));
    KeySpec keys = command.keys();
    if ((keys.first() == 0 && !keys.isMovable())
        || command.isIn(Category.PUBSUB)) { // channels are not keys
      throw new CommandException("ERR The command has no key arguments");
    }
    refuseIf(!command.takes(arguments.size()), "Invalid number of arguments specified for command");
    List<Reply> found = new ArrayList<>();
    for (KeySpec.Use use : keys.find(arguments)) {
      Reply key = Reply.bulk(arguments.get(use.position()));
      found.add(withFlags ? Reply.array(key, flags(command, use)) : key);
    }
    refuseIf(
        found.isEmpty() && !command.has(Command.Flag.NO_MANDATORY_KEYS),
        "Invalid arguments specified for command");
    return Plan.now(Reply.array(found));
  }

  /** The flags tell the permissions that a key needs, and not the kind of its change. */
  private static Reply flags(Command command, KeySpec.Use use) {
    List<String> flags =
        switch (command.has(Command.Flag.WRITE) ? use.access() : KeySpec.Access.READ) {
          case READ -> List.of("RO", "access");
          case WRITE -> List.of("RW", "update");
          case READ_WRITE -> List.of("RW", "access", "update");
        };
    return Reply.set(flags.stream().map(Reply::simple).toList());
  }
}
