package dev.memdi.cli.admin;

import dev.memdi.cli.client.CommandEnvironment;
import dev.memdi.cli.terminal.StandardStreams;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The exit code and the output of a command. */
public record Ended(int code, String out, String err) {
  /** Standard error without the progress that a backup or a restore prints on a slow machine. */
  String complaints() {
    return err.replaceAll("(?m)^.*: (.* in total so far|\\d+ of \\d+ keys? written)\\R", "");
  }

  @CommandLine.Command(name = "memdi")
  private record Parent(Map<String, String> variables) implements CommandEnvironment {}

  @CommandLine.Command(name = "memdi")
  private record Piped(Map<String, String> variables, StandardStreams streams)
      implements CommandEnvironment {}

  /** Gives a command these variables, and these streams for bytes. */
  public static CommandLine with(
      Map<String, String> variables, StandardStreams streams, Object command) {
    return new CommandLine(new Piped(variables, streams)).addSubcommand(command);
  }

  /** Gives a command these environment variables. Otherwise it runs without any. */
  public static CommandLine with(Map<String, String> variables, Object command) {
    return new CommandLine(new Parent(variables)).addSubcommand(command);
  }

  public static Ended run(Object command, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine parent = command instanceof CommandLine given ? given : with(Map.of(), command);
    Stream<String> name = parent.getSubcommands().keySet().stream().limit(1);
    int code =
        parent
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(Stream.concat(name, Stream.of(arguments)).toArray(String[]::new));
    return new Ended(code, out.toString(), err.toString());
  }
}
