package dev.memdi.multijvm;

import dev.memdi.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;

/** Runs an operator's commands in the test's JVM. {@link TourIT} runs commands as processes. */
final class Commands {
  /** The exit code of a command, and all that it has printed. */
  record Said(int exitCode, String text) {}

  private Commands() {}

  /** Runs {@code memdi} with these arguments against a node. */
  static Said memdi(Node node, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--at", node.url("/").toString()));
    StringWriter text = new StringWriter();
    PrintWriter terminal = new PrintWriter(text, true);
    int exitCode =
        Main.commandLine(_ -> {})
            .setOut(terminal)
            .setErr(terminal)
            .execute(all.toArray(String[]::new));
    return new Said(exitCode, text.toString());
  }

  /** Rebuilds the catalog, and returns the command's output. */
  static String rebuildCatalog(Node node) {
    return memdi(node, "catalog", "rebuild", "--yes").text();
  }
}
