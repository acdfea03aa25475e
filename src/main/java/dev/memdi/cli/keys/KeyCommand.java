package dev.memdi.cli.keys;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.Confirmation;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that reads or changes keys. */
@Command(
    footer = {
      "",
      NodeAuthentication.HELP,
      "",
      ClusterTls.HELP,
      "",
      "Exit codes: 0 done, 1 certainly not done, 2 the command line is wrong, 3 it may have been"
          + " done."
    })
abstract class KeyCommand extends ClusterCommand {
  /** The help of {@code --raw}. */
  static final String RAW = "In a pipe or a file, add no line break to a text.";

  private static final Pattern WRONG_TYPE =
      Pattern.compile("; the Redis command ([A-Z]+) reads it(, and so does GET \\S+)?$");

  private static final Pattern NEEDS_COMMAND =
      Pattern.compile(
          "; the Redis command ([LZX]RANGE|JSON\\.GET) reads it(: send it to POST /command)?$");

  /** The environment variable with the keyspace. */
  static final String KEYSPACE = "MEMDI_KEYSPACE";

  /** The exit code of a write whose outcome is unknown. */
  static final int UNKNOWN = 3;

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace (default: MEMDI_KEYSPACE in the environment, or default).")
  private String keyspace = "";

  @Option(
      names = {"-n", "--database"},
      paramLabel = "N",
      converter = DatabaseNumber.class,
      description = "The database (default: MEMDI_DB in the environment, or 0).")
  private String database = "";

  /** Empty for database 0. */
  final String database() {
    return chosenDatabase().equals("0") ? "" : chosenDatabase();
  }

  /** Empty if the user has chosen none. */
  final String chosenDatabase() {
    return database.isEmpty()
        ? environment().variables().getOrDefault(DatabaseNumber.VARIABLE, "")
        : database;
  }

  /** Empty for the default keyspace. */
  final String keyspace() {
    return keyspace.isEmpty() ? environment().variables().getOrDefault(KEYSPACE, "") : keyspace;
  }

  /** Whether the command changes something. */
  boolean isWrite() {
    return false;
  }

  @Override
  protected int exitCode(IOException error) {
    boolean unsent =
        error instanceof ConnectException
            || error instanceof UnknownHostException
            || error instanceof Confirmation.DeclinedException;
    boolean unknown =
        error instanceof NodeClient.RefusedException refused ? refused.mayBeDone() : !unsent;
    return isWrite() && unknown ? UNKNOWN : ExitCode.SOFTWARE;
  }

  @Override
  protected final String rephrase(String message) {
    return WRONG_TYPE
        .matcher(NEEDS_COMMAND.matcher(message).replaceFirst("; get reads it"))
        .replaceFirst(found -> "; " + found.group(1).toLowerCase(Locale.ROOT) + " reads it")
        .replace(
            "read them all, and write with their context",
            "get --all reads them, and set --context replaces them");
  }

  /** Sends a request for a key. Returns false if the key does not exist. */
  static boolean keyExists(IoSupplier<String> request) throws IOException {
    try {
      var _ = request.get();
      return true;
    } catch (NodeClient.RefusedException e) {
      if (e.is("not-found")) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Reads a key with its value, revision and TTL.
   *
   * @param read as in {@code ?read=}; empty for the keyspace's own
   */
  final JsonNode find(NodeClient node, String key, String read) throws IOException {
    ObjectNode keys = JsonNodeFactory.instance.objectNode();
    KeyText.put(keys.putArray("keys").addObject(), "key", key);
    JsonNode found =
        parse(node.send("POST", target("/mget", Map.of("read", read)), keys.toString()))
            .path("results")
            .path(0);
    if (found.has("problem")) { // it holds a collection
      throw new NodeClient.RefusedException(
          422, false, found.path("problem").asText(), "urn:memdi:wrong-type");
    }
    if (!found.path("found").asBoolean()) {
      throw new NodeClient.RefusedException(
          404,
          false,
          "the key '%s' does not exist".formatted(Bytes.wrap(TerminalText.encode(key))));
    }
    return found;
  }

  /** Runs a Redis command, and returns the node's answer. */
  final String call(NodeClient node, Map<String, String> parameters, List<String> words)
      throws IOException {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode all = body.putArray("words");
    words.forEach(word -> KeyText.put(all.addObject(), "value", word));
    String target = target("/command", parameters);
    return parameters.getOrDefault("timeout", "").isEmpty()
        ? node.postAndWait(target, body.toString()) // a long command has no limit on its time
        : node.send("POST", target, body.toString());
  }

  /** Prints the value that a key got. */
  final void printValue(String answer) throws IOException {
    if (!printedAsJson(answer)) {
      printValue(KeyText.value(parse(answer)), false);
    }
  }

  /**
   * Prints a value: escaped on a terminal, and else its exact bytes.
   *
   * @param raw whether to add no line break to a text; other bytes never get one
   */
  final void printValue(String value, boolean raw) {
    String safe = TerminalText.lines(value);
    boolean isPlain = safe.equals(value) && !raw;
    boolean failed;
    if (isPlain || environment().streams().isTerminal().getAsBoolean()) {
      out().println(safe);
      failed = !isOutputOpen();
    } else {
      PrintStream bytes = environment().streams().out();
      bytes.writeBytes(TerminalText.encode(value));
      if (!raw && TerminalText.isText(value)) {
        bytes.println();
      }
      failed = bytes.checkError();
    }
    if (failed && !isWrite()) {
      err().println("memdi: the value could not be written to standard output");
      fail();
    }
  }

  /** Whether standard output still takes text. It does not when the reader of a pipe has ended. */
  final boolean isOutputOpen() {
    return !unguardedOut().checkError() && !environment().streams().out().checkError();
  }

  /** Reads a file, or standard input for {@code -}. If that fails, nothing was sent. */
  final byte[] content(Path file) {
    try {
      return file.toString().equals("-")
          ? environment()
              .streams()
              .in()
              .orElseThrow(() -> usageError("standard input has the commands: name a file"))
              .readAllBytes()
          : Files.readAllBytes(file);
    } catch (IOException e) {
      throw usageError(
          switch (e) {
            case NoSuchFileException _ -> file + ": no such file";
            case AccessDeniedException _ -> file + ": permission denied";
            default -> file + ": " + e.getMessage();
          });
    }
  }

  /** Lists the keys of one type, or of all types if {@code type} is empty. */
  final Pages keyPages(NodeClient node, String prefix, String type, String show, long limit) {
    return new Pages(
        node, target("/kv", Map.of("prefix", prefix, "type", type)), show, limit, !type.isEmpty());
  }

  /** Users of Redis give a pattern where a prefix is wanted, and find nothing. */
  final void explainPrefix(String prefix, long found) {
    if (found == 0 && prefix.contains("*")) {
      err().println("memdi: this is a prefix, in which * is a letter; keys takes a pattern");
    }
  }

  static String path(String key) {
    return "/kv/" + escape(key);
  }

  /** A route with its parameters. Those that are empty are left out. */
  final String target(String route, Map<String, String> parameters) {
    Map<String, String> all = new TreeMap<>(parameters);
    all.put("keyspace", keyspace());
    all.putIfAbsent("database", database());
    all.values().removeIf(String::isEmpty);
    Stream<String> pairs =
        all.entrySet().stream().map(pair -> pair.getKey() + "=" + escape(pair.getValue()));
    return all.isEmpty() ? route : pairs.collect(Collectors.joining("&", route + "?", ""));
  }

  /** A command for the keys that begin with its argument, or for all keys. */
  abstract static class OfPrefix extends KeyCommand {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "How the keys begin.")
    String prefix = "";
  }

  /** A command that reads the key in its first argument. */
  abstract static class ReadingOneKey extends KeyCommand {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    /** Prints the elements of the key, each page as it arrives. */
    final void printElements(NodeClient node, String type, String read, long limit)
        throws IOException {
      CollectionListing.Printer printer =
          (json, lines) -> {
            if (!printedAsJson(json)) {
              lines.forEach(out()::println);
            }
            return isOutputOpen();
          };
      if (new CollectionListing(this, node, key, read).list(type, limit, printer)) {
        err().println("There are more: raise --limit.");
      }
    }
  }
}
