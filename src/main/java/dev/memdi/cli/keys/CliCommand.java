package dev.memdi.cli.keys;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.cli.admin.DrainCommand;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.admin.MembershipCommands;
import dev.memdi.cli.admin.MonitoringCommands;
import dev.memdi.cli.admin.SettingCommands;
import dev.memdi.cli.admin.ShardCommands;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.CommandEnvironment;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.terminal.HelpGroups;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code memdi cli}: reads and changes keys from a terminal or a script. */
@Command(
    name = "cli",
    description = {
      "Reads and changes keys, and runs any Redis command. Without a command, it asks for commands: on a terminal with completion"
          + " and a history, and otherwise a line each from standard input.",
      "",
      "  memdi cli set greeting hello",
      "  memdi cli get greeting",
      "  memdi cli -n 1 llen jobs",
      "  memdi cli < commands.txt",
      ""
    })
public final class CliCommand extends RemoteCommand implements CommandEnvironment {
  private final Map<String, String> environment;
  private final StandardStreams streams;

  @Parameters(hidden = true)
  private List<String> unknown = new ArrayList<>();

  private CliCommand(Map<String, String> environment, StandardStreams streams) {
    this.environment = new TreeMap<>(environment);
    this.streams = streams;
  }

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      converter = NotEmpty.class,
      description = "The keyspace, for all commands (default: MEMDI_KEYSPACE, or default).")
  void keyspace(String name) {
    environment.put(KeyCommand.KEYSPACE, name);
  }

  @Option(
      names = {"-n", "--database"},
      paramLabel = "N",
      converter = DatabaseNumber.class,
      description = "The database, for all commands (default: MEMDI_DB, or 0).")
  void database(String number) {
    environment.put(DatabaseNumber.VARIABLE, number);
  }

  /** The command with only the subcommand of this name, or else with all. */
  public static CommandLine create(Map<String, String> environment, String name) {
    return create(environment, StandardStreams.ofProcess(), List.of(), name);
  }

  /**
   * @param more further subcommands
   * @param name of the subcommand that will run, if it is known: reading the options of the others
   *     takes longer than a request
   */
  static CommandLine create(
      Map<String, String> environment, StandardStreams streams, List<Object> more, String name) {
    List<Object> keyCommands = keyCommands();
    List<Object> clusterCommands = clusterCommands();
    List<Object> all = Stream.of(keyCommands, clusterCommands, more).flatMap(List::stream).toList();
    List<Object> named = all.stream().filter(each -> nameOf(each).equals(name)).toList();
    CommandLine cli = new CommandLine(new CliCommand(environment, streams));
    (named.isEmpty() ? all : named).forEach(cli::addSubcommand);
    cli.addSubcommand(new HelpCommand()).setSubcommandsCaseInsensitive(true);
    cli.getCommandSpec().usageMessage().sortOptions(true);
    cli.getCommandSpec().parser().stopAtPositional(true); // nothing runs after an unknown command
    cli.getCommandSpec().preprocessor((arguments, _, _, _) -> prepare(cli, arguments));
    new HelpGroups()
        .add("Keys", keyCommands.stream().map(CliCommand::nameOf).toList())
        .add("The cluster", clusterCommands.stream().map(CliCommand::nameOf).toList())
        .applyTo(cli);
    Optional.ofNullable(cli.getSubcommands().get("call")) // its arguments may begin with a dash
        .ifPresent(call -> call.setStopAtPositional(true));
    cli.setAllowSubcommandsAsOptionParameters(true); // a keyspace may be named keys
    // otherwise @name is replaced by a file, and the value -hello asks for help
    return cli.setExpandAtFiles(false).setPosixClusteredShortOptionsAllowed(false);
  }

  private static String nameOf(Object command) {
    return command.getClass().getAnnotation(Command.class).name();
  }

  /** Whether a word in lower case is a command on keys, or a Redis command. */
  public static boolean isCommand(String word) {
    return RedisArguments.summaries().containsKey(word)
        || keyCommands().stream()
            .map(command -> command.getClass().getAnnotation(Command.class))
            .anyMatch(it -> it.name().equals(word) || List.of(it.aliases()).contains(word));
  }

  /**
   * Puts {@code --} before a form that only Redis has, so that no subcommand takes it. Refuses
   * redis-cli's {@code -h HOST}, which would only print the help.
   *
   * @param stack the arguments, of which the first is the last
   * @return false, since the arguments are still to be parsed
   */
  private static boolean prepare(CommandLine cli, List<String> stack) {
    List<String> arguments = stack.reversed();
    int at = 0;
    while (at < arguments.size()
        && arguments.get(at).matches("(?s)(-n|--at|--keyspace|--database)(=.*)?")) {
      at += arguments.get(at).contains("=") ? 1 : 2;
    }
    if (at + 1 < arguments.size() && arguments.get(at).equals("-h")) {
      String next = arguments.get(at + 1).toLowerCase(Locale.ROOT);
      if (!next.startsWith("-") && !cli.getSubcommands().containsKey(next)) {
        throw new UnmatchedArgumentException(cli, List.of("-h"));
      }
    }
    if (at < arguments.size()
        && new RedisArguments(arguments.subList(at, arguments.size())).isOnlyOfRedis()) {
      stack.add(stack.size() - at, "--");
    }
    return false;
  }

  private static List<Object> keyCommands() {
    return List.of(
        new ValueCommands.GetValue(),
        new ValueCommands.SetValue(),
        new AnyKeyCommands.Delete(),
        new ValueCommands.Increment(),
        new ValueCommands.Append(),
        new ValueCommands.CompareAndSet(),
        new AnyKeyCommands.Exists(),
        new AnyKeyCommands.Type(),
        new AnyKeyCommands.Ttl(),
        new AnyKeyCommands.Expire(),
        new AnyKeyCommands.Persist(),
        new CollectionCommands.GetField(),
        new CollectionCommands.ListFields(),
        new CollectionCommands.SetFields(),
        new CollectionCommands.DeleteFields(),
        new CollectionCommands.ListMembers(),
        new CollectionCommands.AddMembers(),
        new CollectionCommands.RemoveMembers(),
        new CallCommand(),
        new ListingCommands.Scan(),
        new ListingCommands.Match(),
        new ListingCommands.Count(),
        new ListingCommands.Largest(),
        new WatchKeysCommand(),
        new BatchKeysCommand());
  }

  private static List<Object> clusterCommands() {
    return List.of(
        new Ping(),
        new MonitoringCommands.Health(),
        new MembershipCommands.Nodes(),
        new ShardCommands.Shards(),
        new MonitoringCommands.Top(),
        new ShardCommands.Lead(),
        new ShardCommands.ChangePrimary(),
        new MembershipCommands.Stop(),
        new ShardCommands.Moves(),
        new ShardCommands.Move(),
        new DrainCommand(),
        new MembershipCommands.Remove(),
        new MonitoringCommands.Operations(),
        new SettingCommands.Show(),
        new KeyspaceCommand());
  }

  /** The variables of the process, with the options that stand before the command. */
  @Override
  public Map<String, String> variables() {
    return environment;
  }

  @Override
  public StandardStreams streams() {
    return streams;
  }

  @Override
  public Integer call() throws IOException {
    if (!unknown.isEmpty()) {
      RedisArguments command = new RedisArguments(unknown);
      if (!RedisArguments.summaries().containsKey(command.name())) {
        throw usageError(
            "there is no command '%s'".formatted(TerminalText.masked(unknown.getFirst())));
      }
      if (command.lateOption().isPresent()) {
        throw usageError(
            "%s must come before %s; if it is a value, put call before %2$s"
                .formatted(command.lateOption().get(), command.name()));
      }
      return CallCommand.run(spec.commandLine(), List.of(), unknown);
    }
    require(streams.in().isPresent(), "the line has no command");
    var _ = at.nodes(); // refuses a wrong address before the first command
    at.given().ifPresent(urls -> environment.put(NodesOption.VARIABLE, urls));
    PrintWriter out = spec.commandLine().getOut();
    Repl repl = new Repl(environment, streams, out, spec.commandLine().getErr());
    if (StandardStreams.terminal().isEmpty()) {
      return repl.run(streams.in().get());
    }
    try (Terminal terminal = TerminalBuilder.builder().system(true).build()) {
      repl.run(terminal, Path.of(System.getProperty("user.home"), ".memdi", "history"));
    }
    return ExitCode.OK;
  }

  @Command(name = "ping", description = "Checks that a node answers; status checks the cluster.")
  static final class Ping extends ClusterCommand {
    @Override
    protected void run(NodeClient node) throws IOException {
      String answer = node.send(Endpoint.LIVE);
      var _ = parse(answer);
      print(answer, "PONG");
    }
  }
}
