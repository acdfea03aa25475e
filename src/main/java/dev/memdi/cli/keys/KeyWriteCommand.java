package dev.memdi.cli.keys;

import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.NotEmpty;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes keys. */
abstract class KeyWriteCommand extends KeyCommand {
  @Option(
      names = "--ack",
      paramLabel = "ACK",
      description = "What the write waits for: leader, quorum or disk.")
  private String ack = "";

  @Override
  final boolean isWrite() {
    return true;
  }

  /** Empty for that of the keyspace. */
  final String ack() {
    return ack;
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

  /** The options that make a write depend on what the client has read. */
  static final class Conditions {
    @Option(
        names = "--if-revision",
        paramLabel = "N",
        converter = NotEmpty.class,
        description = "Only if the key is at this revision.")
    private Optional<String> revision = Optional.empty();

    @Option(
        names = "--context",
        paramLabel = "CONTEXT",
        converter = NotEmpty.class,
        description = "In a leaderless keyspace: only the siblings that get --all showed.")
    private Optional<String> context = Optional.empty();

    Map<String, String> headers() {
      Map<String, String> headers = new HashMap<>();
      revision.ifPresent(given -> headers.put("If-Match", '"' + given + '"'));
      context.ifPresent(given -> headers.put(NodeClient.CONTEXT, given));
      return headers;
    }
  }

  /** A command that changes the key in its first argument. */
  abstract static class OfOneKey extends KeyWriteCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    final String route(String operation, Map<String, String> parameters) {
      return route(key, operation, parameters);
    }
  }
}
