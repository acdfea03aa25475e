package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.RuledCommand;
import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.protocol.WireRequest;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds commands by name, for the dispatcher, {@code COMMAND} and docs/redis-commands.md. */
public final class CommandTable {
  private final TreeMap<String, Command> commands = new TreeMap<>();

  /** Commands without subcommands, by their name in lower and in upper case. */
  private final Map<Bytes, Optional<Command>> asWritten = new HashMap<>();

  private final List<RuledCommand> ruled;

  public CommandTable(List<Command> rows) {
    for (Command row : rows) {
      if (commands.put(row.name(), row) != null) {
        throw new IllegalArgumentException("two commands have the name " + row.name());
      }
    }
    ruled = commands.values().stream().map(CommandTable::toRuled).toList();
    for (Command command : topLevel()) {
      if (subcommands(command).isEmpty()) {
        asWritten.put(Bytes.utf8(command.name()), Optional.of(command));
        asWritten.put(Bytes.utf8(command.name().toUpperCase(Locale.ROOT)), Optional.of(command));
      }
    }
  }

  private static RuledCommand toRuled(Command command) {
    return new RuledCommand(
        command.name(),
        command.categories().stream().map(Category::text).collect(Collectors.toSet()),
        command.needs());
  }

  /** The commands without a parent, by name. */
  public List<Command> topLevel() {
    return commands.values().stream().filter(command -> !command.isSubcommand()).toList();
  }

  public List<Command> subcommands(Command parent) {
    return List.copyOf(commands.subMap(parent.name() + "|", parent.name() + "}").values());
  }

  public Collection<Command> all() {
    return Collections.unmodifiableCollection(commands.values());
  }

  /** The commands as the rules of users name them. */
  public List<RuledCommand> ruled() {
    return ruled;
  }

  public Optional<Command> named(String name) {
    return Optional.ofNullable(commands.get(name));
  }

  /** The command or subcommand of a request. */
  public Optional<Command> find(List<Bytes> arguments) {
    Optional<Command> found = asWritten.get(arguments.get(0)); // getFirst is megamorphic
    return found != null ? found : findInAnyCase(arguments);
  }

  private Optional<Command> findInAnyCase(List<Bytes> arguments) {
    Command command = commands.get(Arguments.lower(arguments.getFirst()));
    if (command == null || arguments.size() == 1 || subcommands(command).isEmpty()) {
      return Optional.ofNullable(command);
    }
    return named(command.name() + "|" + Arguments.lower(arguments.get(1)));
  }

  /**
   * The error for a request for which {@link #find} returns no command. It echoes the arguments, as
   * Redis does, unless one of them may be a secret: clients log such errors.
   */
  CommandException unknown(WireRequest request, boolean maySecretsBeIn) {
    if (request.error() != null) {
      return new CommandException(request.error());
    }
    List<Bytes> arguments = request.words();
    if (commands.containsKey(request.name())) {
      return new CommandException(
          "ERR unknown subcommand '%s'. Try %s HELP."
              .formatted(
                  WireRequest.shortened(arguments.get(1)),
                  request.name().toUpperCase(Locale.ROOT)));
    }
    if (request.name().matches("p?sync")) { // redis-cli --rdb, and replicas of Redis
      return new CommandException(
          "ERR unknown command '%s': for an RDB file, run: memdi export"
              .formatted(arguments.getFirst().utf8()));
    }
    StringBuilder line =
        new StringBuilder("ERR unknown command '")
            .append(WireRequest.shortened(arguments.getFirst()))
            .append("', with args beginning with: ");
    int begin = line.length();
    for (int i = 1;
        !maySecretsBeIn && i < arguments.size() && line.length() - begin < WireRequest.SHOWN;
        i++) {
      line.append('\'').append(WireRequest.shortened(arguments.get(i))).append("' ");
    }
    return new CommandException(line.toString());
  }
}
