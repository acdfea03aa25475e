package dev.memdi.cli.keys;

import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes keys. */
abstract class KeyWriteCommand extends KeyCommand {
  /** The help of {@code --context}. */
  static final String CONTEXT =
      "In a leaderless keyspace: only the siblings that get --all showed.";

  @Option(
      names = "--ack",
      paramLabel = "ACK",
      description = "What the write waits for: leader, quorum or disk.")
  private String ack = "";

  @Override
  final boolean isWrite() {
    return true;
  }

  /**
   * The route for a change of a key.
   *
   * @param operation what follows the key in the path, as in {@code /incr}
   */
  final String route(String key, String operation, Map<String, String> parameters) {
    Map<String, String> all = new TreeMap<>(parameters);
    all.put("ack", ack);
    return target(path(key) + operation, all);
  }

  final void printOk(String answer) {
    if (!printed(answer)) {
      out().println("ok");
    }
  }

  /** A command that changes the key in its first argument. */
  abstract static class OfOneKey extends KeyWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    final String key() {
      return key;
    }

    final String route(String operation, Map<String, String> parameters) {
      return route(key, operation, parameters);
    }
  }
}
