package dev.memdi.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.memdi.api.ReplyValue.Failure;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.RedisReplies;
import dev.memdi.cli.terminal.TerminalText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs any Redis command, or a transaction, and prints its reply. */
@Command(
    name = "call",
    description = {
      "Runs a Redis command, and prints its reply.",
      "",
      "  call scan 0",
      "  call --json zrange ranks 0 -1 withscores",
      "",
      "Options come first: all words from COMMAND on are the command. Leave out call if you need no"
          + " option, and memdi cli has no command of that name."
    })
final class CallCommand extends KeyWriteCommand {
  private final boolean waitsAsInRedis;
  private final List<RedisArguments> queued;

  @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "Its name and its arguments.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description =
          "The longest wait of a command on keys, also of a blocking one, such as 30s (default: the keyspace's).")
  private String timeout = "";

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Add the bytes of this file as the last argument; - is standard input.")
  private Optional<Path> file = Optional.empty();

  CallCommand() {
    this(false, List.of());
  }

  private CallCommand(boolean waitsAsInRedis, List<RedisArguments> queued) {
    this.waitsAsInRedis = waitsAsInRedis;
    this.queued = queued;
  }

  /**
   * Runs a command that was typed without {@code call}, and returns the exit code.
   *
   * @param cli has the environment, the output, and the handlers of errors
   * @param queued {@code MULTI} and the commands after it, if the arguments are {@code EXEC}
   */
  static int run(CommandLine cli, List<RedisArguments> queued, List<String> words) {
    CommandLine call = new CommandLine(new CallCommand(true, queued));
    call.getCommandSpec().parent(cli.getCommandSpec());
    return call.setOut(cli.getOut())
        .setErr(cli.getErr())
        .setExpandAtFiles(false)
        .setParameterExceptionHandler(cli.getParameterExceptionHandler())
        .setExecutionExceptionHandler(cli.getExecutionExceptionHandler())
        .execute(Stream.concat(Stream.of("--"), words.stream()).toArray(String[]::new));
  }

  @Override
  protected void run(NodeClient node) throws IOException {
    List<String> all = new ArrayList<>(words);
    file.ifPresent(path -> all.add(TerminalText.decode(content(path))));
    RedisArguments command = new RedisArguments(all);
    if (command.isOnKeys() && !(waitsAsInRedis && command.mayBlock())) {
      String answer = call(node, Map.of("ack", ack(), "timeout", timeout), all);
      JsonNode reply = parse(answer).path("reply");
      if (reply.has("error")) { // a script keeps the writes before its error
        throw new NodeClient.RefusedException(200, true, reply.path("error").asText());
      }
      printReply(reply);
      return;
    }
    if (queued.isEmpty() && command.substitute().isPresent()) {
      throw usageError(
          "%s holds for one connection, and each command has its own: %s"
              .formatted(command.name(), command.substitute().get()));
    }
    require(
        ack().isEmpty() && timeout.isEmpty(),
        "--ack and --timeout are for commands on keys, and not for " + command.name());
    try {
      runInConnection(node, command);
    } catch (IOException e) {
      if (!command.isEndless() || !Thread.currentThread().isInterrupted()) { // Ctrl-C
        throw e;
      }
    }
  }

  private void runInConnection(NodeClient node, RedisArguments command) throws IOException {
    List<RedisArguments> all = Stream.concat(queued.stream(), Stream.of(command)).toList();
    String target = target("/resp", Map.of("heartbeat", "true"));
    if (!queued.isEmpty()) {
      checkMulti(node, target);
    }
    try (RedisReplies replies = send(node, target, all)) {
      var _ = replies.next();
      for (RedisArguments each : queued) {
        JsonNode reply = replies.next();
        if (reply.has("error")) {
          String error = each.name() + ": " + reply.path("error").asText();
          if (each.name().equals("multi")) {
            throw new NodeClient.RefusedException(
                200, true, error + "; the commands may have run one by one");
          }
          err().println("memdi: " + error);
        }
      }
      do {
        JsonNode reply = replies.next();
        if (reply.has("error")) {
          String error = reply.path("error").asText();
          throw new NodeClient.RefusedException(
              200, Failure.codeOf(error).equals("UNKNOWN"), error);
        }
        printReply(reply);
        if (!queued.isEmpty() && reply.valueStream().anyMatch(one -> one.has("error"))) {
          throw new NodeClient.RefusedException(
              200, true, "a command of the transaction has failed; the others are done");
        }
      } while (command.isEndless() && isOutputOpen());
    }
  }

  /** The commands are sent at once. After a refused {@code MULTI} they would run one by one. */
  private void checkMulti(NodeClient node, String target) throws IOException {
    try (RedisReplies replies = send(node, target, List.of(queued.getFirst()))) {
      var _ = replies.next();
      JsonNode reply = replies.next();
      if (reply.has("error")) {
        throw new NodeClient.RefusedException(
            200, false, "multi: " + reply.path("error").asText() + "; nothing was run");
      }
    }
  }

  /** Sends the commands. The first reply is that of {@code HELLO}. */
  private static RedisReplies send(NodeClient node, String target, List<RedisArguments> commands)
      throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    // In version 3, the results of a query are seven levels deep.
    boolean isQuery = commands.getLast().name().matches("ft\\.(search|aggregate)");
    body.writeBytes((isQuery ? "HELLO 2\r\n" : "HELLO 3\r\n").getBytes(UTF_8));
    body.writeBytes(RedisReplies.requests(commands.stream().map(RedisArguments::bytes).toList()));
    if (!commands.getLast().isEndless()) {
      body.writeBytes("QUIT\r\n".getBytes(UTF_8));
    }
    JsonNodeFactory json = JsonNodeFactory.instance;
    return new RedisReplies(
        node,
        target,
        body.toByteArray(),
        text ->
            TerminalText.isText(text)
                ? json.textNode(text)
                : KeyText.put(json.objectNode(), "value", text));
  }

  private void printReply(JsonNode reply) {
    if (wantsJson()) {
      out().println(JsonNodeFactory.instance.objectNode().set("reply", reply).toString());
    } else if (reply.isArray() || reply.isNull()) {
      printNested(reply, "", "");
    } else {
      String text = KeyText.ofReply(reply);
      printValue(indentsReply() ? KeyText.indented(text) : text, false);
    }
  }

  /** A pipe gets the exact reply, and so does a user who has chosen a format. */
  private boolean indentsReply() {
    return words.getFirst().equalsIgnoreCase("JSON.GET")
        && environment().streams().isTerminal().getAsBoolean()
        && words.stream().skip(2).noneMatch(word -> word.matches("(?i)indent|newline|space"));
  }

  /**
   * Numbers the items of a list as redis-cli does.
   *
   * @param first what stands before the first line
   * @param further what stands before the other lines
   */
  private void printNested(JsonNode reply, String first, String further) {
    if (reply.has("error")) {
      out().println(first + "(error) " + TerminalText.word(reply.path("error").asText()));
    } else if (!reply.isArray()) {
      out().println(first + (reply.isNull() ? "(nil)" : shown(KeyText.ofReply(reply))));
    } else if (reply.isEmpty()) {
      out().println(first + "(empty list)");
    } else {
      String form = "%" + Integer.toString(reply.size()).length() + "s) ";
      for (int i = 0; i < reply.size(); i++) {
        String number = form.formatted(i + 1);
        printNested(
            reply.get(i),
            (i == 0 ? first : further) + number,
            further + " ".repeat(number.length()));
      }
    }
  }

  /** A value must not look like a missing one. */
  private static String shown(String value) {
    return value.equals("(nil)") ? "'(nil)'" : TerminalText.word(value);
  }
}
