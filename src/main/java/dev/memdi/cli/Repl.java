package dev.memdi.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.SyntaxError;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.ExitCode;

/** Reads commands from a terminal or from a file, and runs them one after the other. */
final class Repl {
  private static final String USE = "use";
  private static final List<String> ENDS = List.of("exit", "quit");

  private final Map<String, String> environment;
  private final PrintWriter out;
  private final PrintWriter err;

  /**
   * @param environment of the commands; {@code use} changes the keyspace in it
   */
  Repl(Map<String, String> environment, PrintWriter out, PrintWriter err) {
    this.environment = environment;
    this.out = out;
    this.err = err;
  }

  /** Runs commands until the input ends or one of them fails. Returns its exit code. */
  int run(BufferedReader commands) throws IOException {
    int number = 0;
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      number++;
      if (!line.isBlank() && !line.stripLeading().startsWith("#")) {
        int code = run(line);
        if (code != ExitCode.OK) {
          err.println("memdi: line " + number + " failed: what follows it was not run");
          return code;
        }
      }
    }
    return ExitCode.OK;
  }

  /** Talks to a person. */
  void run(Terminal terminal, Path history) throws IOException {
    LineReader reader =
        LineReaderBuilder.builder()
            .appName("memdi")
            .terminal(terminal)
            .completer(new KeyCompleter(descriptions(), this::keys))
            .highlighter(new CommandHighlighter(arguments(), !environment.containsKey("NO_COLOR")))
            .variable(LineReader.HISTORY_FILE, kept(history))
            .build();
    reader.setAutosuggestion(LineReader.SuggestionType.TAIL_TIP);
    while (true) {
      try {
        String line = reader.readLine(keyspace() + "> ");
        if (ENDS.contains(line.strip())) {
          return;
        }
        if (!line.isBlank()) {
          runUntilInterrupted(terminal, line);
        }
      } catch (UserInterruptException e) {
        // Ctrl-C discards the line
      } catch (EndOfFileException e) {
        return;
      }
    }
  }

  private String keyspace() {
    return environment.getOrDefault(KeyCommand.KEYSPACE, "default");
  }

  private Map<String, String> descriptions() {
    Map<String, String> descriptions = new TreeMap<>();
    descriptions.put(USE, "Changes the keyspace.");
    CliCommand.create(environment)
        .getSubcommands()
        .forEach((name, command) -> descriptions.put(name, description(command)));
    return descriptions;
  }

  private Map<String, List<String>> arguments() {
    Map<String, List<String>> arguments = new TreeMap<>();
    ENDS.forEach(end -> arguments.put(end, List.of()));
    arguments.put(USE, List.of("KEYSPACE"));
    CliCommand.create(environment)
        .getSubcommands()
        .forEach((name, command) ->
            arguments.put(
                name,
                command.getCommandSpec().positionalParameters().stream()
                    .map(CommandLine.Model.ArgSpec::paramLabel)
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
        CliCommand.create(environment)
            .setOut(new PrintWriter(answer))
            .setErr(new PrintWriter(Writer.nullWriter()))
            .execute("scan", "--json", "--limit", "50", "--", prefix);
    try {
      return code == ExitCode.OK
          ? ClusterCommand.parse(answer.toString())
              .path("entries")
              .valueStream()
              .map(KeyText::key)
              .toList()
          : List.of();
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Only its owner may read what was typed. */
  private static Path kept(Path history) throws IOException {
    if (!Files.exists(history)) {
      Files.createDirectories(history.toAbsolutePath().getParent());
      if (history.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        var owner =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
        Files.createFile(history, owner);
      } else {
        Files.createFile(history); // on Windows, it inherits the rights of the home directory
      }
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

  private int run(String line) {
    List<String> words;
    try {
      // with the cursor at the end, the parser would add an empty word after a space
      words = new DefaultParser().parse(line + " ", 0).words();
    } catch (SyntaxError e) {
      err.println("memdi: a quote is not closed");
      return ExitCode.USAGE;
    }
    if (words.isEmpty()) {
      return ExitCode.OK;
    }
    if (words.getFirst().equals(USE) && words.size() == 2) {
      environment.put(KeyCommand.KEYSPACE, words.get(1));
      return ExitCode.OK;
    }
    return CliCommand.create(environment)
        .setOut(out)
        .setErr(err)
        .setParameterExceptionHandler(this::explain)
        .setExecutionExceptionHandler(Repl::end)
        .execute(words.toArray(String[]::new));
  }

  private int explain(CommandLine.ParameterException e, String[] words) {
    if (words.length > 0 && !descriptions().containsKey(words[0])) {
      err.println("memdi: there is no command '%s'".formatted(words[0]));
      err.println("Try: --help");
      return ExitCode.USAGE;
    }
    err.println("memdi: " + e.getMessage());
    err.println("Try: " + (words.length == 0 ? "" : words[0] + " ") + "--help");
    return ExitCode.USAGE;
  }

  /** Ctrl-C is no failure. */
  private static int end(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (e instanceof InterruptedException) {
      return ExitCode.OK;
    }
    throw e;
  }
}
