package dev.memdi.cli.keys;

import dev.memdi.admin.json.AccessJson;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.TextFile;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.cli.terminal.UndecodedText;
import dev.memdi.config.DurableFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Parameters;

/** Reads commands from a terminal or from a file, and runs them one after the other. */
final class Repl {
  private static final List<String> ENDS = List.of("exit", "quit");

  /** They look like a space, or like nothing, and come with text that was copied from a page. */
  private static final Pattern FALSE_SPACE =
      Pattern.compile("[\\u00A0\\u2007\\u202F\\u200B\\u2060\\uFEFF]");

  private final Map<String, String> environment;
  private final StandardStreams streams;
  private final PrintWriter out;
  private final PrintWriter err;
  private final Set<String> ownNames;

  /** {@code MULTI} and the commands after it. {@code EXEC} sends them in one connection. */
  private final List<RedisArguments> queued = new ArrayList<>();

  /**
   * @param environment of the commands; {@code use} changes the keyspace in it
   */
  Repl(Map<String, String> environment, StandardStreams streams, PrintWriter out, PrintWriter err) {
    this.environment = environment;
    this.streams = streams.withoutInput();
    this.out = out;
    this.err = err;
    this.ownNames = Set.copyOf(commands("").getSubcommands().keySet());
  }

  /** Runs commands until the input ends or one of them fails. Returns its exit code. */
  int run(InputStream commands) throws IOException {
    var lines = new TextFile.Lines(commands);
    try {
      for (String line = lines.next(); line != null && !isEnd(line); line = lines.next()) {
        int code = run(line);
        if (code != ExitCode.OK) {
          err.println("memdi: line " + lines.number() + " failed: what follows it was not run");
          return code;
        }
      }
      if (!queued.isEmpty()) {
        err.println("memdi: multi has no exec: the commands after it were not run");
        return ExitCode.USAGE;
      }
      return ExitCode.OK;
    } catch (TextFile.NotUtf8Exception e) {
      err.println("memdi: " + e.getMessage());
      err.println("memdi: that line and what follows it were not run");
      return ExitCode.USAGE;
    }
  }

  private static boolean isEnd(String line) {
    return ENDS.contains(line.strip().toLowerCase(Locale.ROOT));
  }

  /** Runs the interactive shell. */
  void run(Terminal terminal, Path history) throws IOException {
    LineReader reader =
        LineReaderBuilder.builder()
            .appName("memdi")
            .terminal(terminal)
            .parser((line, cursor, _) -> CommandWords.before(line, cursor))
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // of ! and backslashes
            .option(LineReader.Option.HISTORY_REDUCE_BLANKS, false)
            .completer(new KeyCompleter(descriptions(), this::keys))
            .highlighter(new CommandHighlighter(arguments(), !environment.containsKey("NO_COLOR")))
            .history(new WithoutSecrets())
            .build();
    try {
      reader.setVariable(LineReader.HISTORY_FILE, createPrivate(history));
    } catch (IOException _) {
      // The user of a container has no home directory.
      terminal.writer().println("The history is not saved: can't create " + history);
    }
    reader.setAutosuggestion(LineReader.SuggestionType.TAIL_TIP);
    while (true) {
      try {
        String line = reader.readLine(prompt());
        if (isEnd(line)) {
          return;
        }
        Optional<String> damage = UndecodedText.problem(line, terminal.encoding().name());
        if (damage.isPresent()) {
          err.println("memdi: the line " + damage.get());
        } else {
          runUntilInterrupted(terminal, line);
        }
      } catch (UserInterruptException e) {
        // Ctrl-C discards the line
      } catch (EndOfFileException e) {
        return;
      }
    }
  }

  private String prompt() {
    String database = environment.getOrDefault(DatabaseNumber.VARIABLE, "");
    return environment.getOrDefault(KeyCommand.KEYSPACE, "default")
        + (database.matches("0?") ? "" : "[" + database + "]")
        + (queued.isEmpty() ? "> " : "(TX)> ");
  }

  private static final class WithoutSecrets extends DefaultHistory {
    @Override
    public void add(Instant time, String line) {
      if (!RedisArguments.hasSecret(line)) {
        super.add(time, line);
      }
    }
  }

  /** All commands, or only the one of this name. */
  private CommandLine commands(String name) {
    return CliCommand.create(environment, streams, List.of(new Use(), new Select()), name);
  }

  private Map<String, String> descriptions() {
    Map<String, String> descriptions = new TreeMap<>();
    commands("")
        .getSubcommands()
        .forEach((name, command) -> descriptions.put(name, description(command)));
    return descriptions;
  }

  private Map<String, List<String>> arguments() {
    Map<String, List<String>> arguments = new TreeMap<>();
    ENDS.forEach(end -> arguments.put(end, List.of()));
    RedisArguments.summaries().keySet().forEach(name -> arguments.put(name, List.of()));
    commands("")
        .getSubcommands()
        .forEach((name, command) ->
            arguments.put(
                name,
                command.getCommandSpec().positionalParameters().stream()
                    .filter(argument -> !argument.hidden())
                    .flatMap(argument -> Stream.of(argument.paramLabel().split(" ", -1)))
                    .toList()));
    return arguments;
  }

  private static String description(CommandLine command) {
    String[] lines = command.getCommandSpec().usageMessage().description();
    return lines.length == 0 ? "" : lines[0];
  }

  /** Some keys that begin with {@code prefix}; none if no node answers. */
  private List<String> keys(String prefix) {
    StringWriter answer = new StringWriter();
    int code =
        commands("scan")
            .setOut(new PrintWriter(answer))
            .setErr(new PrintWriter(Writer.nullWriter()))
            .execute("scan", "--json", "--limit", "50", "--", prefix);
    List<String> keys = new ArrayList<>();
    try {
      for (String page : answer.toString().lines().toList()) {
        ClusterCommand.parse(page).path("entries").forEach(entry -> keys.add(KeyText.key(entry)));
      }
    } catch (IOException e) {
      return List.of();
    }
    return code == ExitCode.OK ? keys : List.of();
  }

  /** Creates the history file so that only its owner can read it. */
  private static Path createPrivate(Path history) throws IOException {
    if (!Files.exists(history)) {
      Files.createDirectories(history.toAbsolutePath().getParent());
      // on Windows, it inherits the permissions of the home directory
      Files.createFile(history, DurableFile.privateMode(history));
    }
    return history;
  }

  /**
   * Ctrl-C ends the command, and not the program. A virtual thread can be interrupted in a read.
   */
  private void runUntilInterrupted(Terminal terminal, String line) {
    Thread command = Thread.ofVirtual().start(() -> run(line));
    Terminal.SignalHandler before = terminal.handle(Terminal.Signal.INT, _ -> command.interrupt());
    try {
      command.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      terminal.handle(Terminal.Signal.INT, before);
    }
  }

  /** Runs the commands in a text until one fails. Text that was pasted may have several. */
  private int run(String text) {
    int code = ExitCode.OK;
    String rest = text;
    while (code == ExitCode.OK && !rest.isBlank() && !Thread.currentThread().isInterrupted()) {
      if (rest.stripLeading().startsWith("#")) {
        rest = rest.stripLeading().replaceFirst("[^\\n]*", "");
      } else {
        CommandWords words = new CommandWords(rest.stripLeading());
        code = run(words);
        if (code != ExitCode.OK) {
          nameFalseSpace(String.join(" ", words.words()));
        }
        rest = words.rest();
      }
    }
    return code;
  }

  private int run(CommandWords words) {
    if (words.problem().isPresent()) {
      err.println("memdi: " + words.problem().get());
      return ExitCode.USAGE;
    }
    RedisArguments redis = new RedisArguments(words.words());
    if (!queued.isEmpty() || (redis.name().equals("multi") && redis.words().size() == 1)) {
      return runInTransaction(redis);
    }
    boolean isOwn = ownNames.contains(redis.name()) || redis.name().startsWith("-");
    return withOutput(isOwn ? redis.name() : "call").execute(words.words().toArray(String[]::new));
  }

  private CommandLine withOutput(String name) {
    return commands(name)
        .setOut(out)
        .setErr(err)
        .setParameterExceptionHandler(this::explain)
        .setExecutionExceptionHandler(Repl::end);
  }

  /** In a transaction each line is a Redis command, also {@code set} and {@code get}. */
  private int runInTransaction(RedisArguments line) {
    boolean isCall = line.name().equals("call") && line.words().size() > 1;
    RedisArguments command =
        isCall ? new RedisArguments(line.words().subList(1, line.words().size())) : line;
    if (command.name().equals("exec")) {
      List<RedisArguments> all = List.copyOf(queued);
      queued.clear();
      CommandLine cli = withOutput("call");
      var _ = cli.parseArgs(); // picocli runs a command only below one that was parsed
      int code = CallCommand.run(cli, all, command.words());
      all.stream()
          .filter(each -> code == ExitCode.OK && each.name().equals("select"))
          .forEach(select -> environment.put(DatabaseNumber.VARIABLE, select.words().getLast()));
      return code;
    }
    if (command.name().matches("discard|reset")) {
      queued.clear();
    } else if (command.name().equals("multi") && !queued.isEmpty()) {
      err.println("memdi: a transaction is open already: end it with exec or discard");
      return ExitCode.USAGE;
    } else if (!isCall && command.lateOption().isPresent()) {
      err.printf(
          "memdi: a transaction takes no %s; if it is a value, put call before %s%n",
          command.lateOption().get(), command.name());
      return ExitCode.USAGE;
    } else {
      queued.add(command);
    }
    out.println(queued.size() > 1 ? "QUEUED" : "OK");
    out.flush();
    return ExitCode.OK;
  }

  private void nameFalseSpace(String line) {
    Matcher found = FALSE_SPACE.matcher(line);
    if (found.find()) {
      int letter = found.group().charAt(0);
      err.printf(
          "memdi: the line has a %s (U+%04X), which separates no words: type a plain space%n",
          Character.getName(letter).toLowerCase(Locale.ROOT), letter);
    }
  }

  private int explain(CommandLine.ParameterException e, String[] words) {
    String command = e.getCommandLine().getCommandSpec().qualifiedName();
    err.println("memdi: " + TerminalText.masked(String.valueOf(e.getMessage())));
    err.println("Try: " + (command.substring("cli".length()) + " --help").strip());
    return ExitCode.USAGE;
  }

  /** Ctrl-C is no failure. */
  private static int end(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (e instanceof InterruptedException) {
      Thread.currentThread().interrupt(); // lines that were pasted after it are not run
      return ExitCode.OK;
    }
    throw e;
  }

  @Command(name = "select", description = "Changes the database.")
  final class Select extends ClusterCommand {
    @Parameters(
        paramLabel = "DATABASE",
        converter = DatabaseNumber.class,
        description = "Its number.")
    private String number = "";

    /** The node checks each later request, so no command runs in another database. */
    @Override
    protected void run(NodeClient node) {
      environment.put(DatabaseNumber.VARIABLE, number);
      out().println("OK");
    }
  }

  @Command(name = "use", description = "Changes the keyspace.")
  final class Use extends ClusterCommand {
    @Parameters(paramLabel = "KEYSPACE", description = "Its name.")
    private String name = "";

    /**
     * Asks for the user's permissions, since every user may read these, but not the cluster's
     * state.
     */
    @Override
    protected void run(NodeClient node) throws IOException {
      List<String> usable =
          node.get(Endpoint.ACCESS).keyspaces().stream().map(AccessJson.Keys::keyspace).toList();
      if (!usable.contains(name)) {
        throw new NodeClient.RefusedException(
            400,
            false,
            "there is no keyspace '%s' that you may use; there are: %s"
                .formatted(name, usable.isEmpty() ? "none" : String.join(", ", usable)));
      }
      environment.put(KeyCommand.KEYSPACE, name);
    }
  }
}
