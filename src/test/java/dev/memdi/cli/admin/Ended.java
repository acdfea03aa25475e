package dev.memdi.cli.admin;

import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/** What a command said, and how it ended. */
public record Ended(int code, String out, String err) {
  /** Standard error without the progress that a backup or a restore prints on a slow machine. */
  String complaints() {
    return err.replaceAll("(?m)^.*: (.* in total so far|\\d+ of \\d+ keys? written)\\R", "");
  }

  public static Ended run(Object command, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        new CommandLine(command)
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(arguments);
    return new Ended(code, out.toString(), err.toString());
  }
}
