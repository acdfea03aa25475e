package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.RecordJson;
import dev.memdi.admin.json.VerdictJson;
import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.cli.terminal.Confirmation;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** A command that sends its requests to any node of a running cluster. */
@Command(
    footer = {
      "",
      NodeAuthentication.HELP,
      "",
      ClusterTls.HELP,
      "",
      "Exit codes: 0 success, 1 failure, 2 the command line is wrong."
    })
public abstract class ClusterCommand extends RemoteCommand {

  /** Longer than a change of leader takes, also on a busy machine. */
  private static final Duration SETTLES_IN = Duration.ofSeconds(2);

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

  private int exitCode = ExitCode.OK;

  @Option(names = "--json", description = "Print the answer of the node, which is JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    NodesOption.Nodes nodes = at.nodes();
    try {
      run(nodes.client());
      out().flush();
      return exitCode;
    } catch (IOException e) {
      out().flush();
      err().println("memdi: " + explain(e, nodes));
      return exitCode(e);
    }
  }

  /** Returns the exit code for an error. */
  protected int exitCode(IOException error) {
    return ExitCode.SOFTWARE;
  }

  /** Asks the node, and prints what it answers. */
  protected abstract void run(NodeClient node) throws IOException, InterruptedException;

  /** The command ends with the exit code of a failure, although the node has answered. */
  protected final void fail() {
    exitCode = ExitCode.SOFTWARE;
  }

  private String explain(IOException e, NodesOption.Nodes nodes) {
    String reason = NodeUrl.reason(e);
    return switch (e) {
      case NodeClient.RefusedException _ -> rephrase(reason);
      case Confirmation.DeclinedException _ -> reason;
      case ConnectException _, UnknownHostException _ ->
          "%s: %s; name a running node with --at URL".formatted(nodes, reason);
      case SocketException _ ->
          "%s: %s; the node has stopped, or this is not its HTTP port".formatted(nodes, reason);
      default -> "%s: %s".formatted(nodes, reason);
    };
  }

  /** Replaces HTTP parameters in a node's error message with this command's options. */
  protected String rephrase(String message) {
    return message;
  }

  /** Submits an operator's command, prints the response, and returns it. */
  protected final String submit(NodeClient node, Endpoint<VerdictJson> command) throws IOException {
    return submit(() -> node.send(command));
  }

  /** Submits an operator's command, prints the response, and returns it. */
  protected final String submit(IoSupplier<String> request) throws IOException {
    String answer;
    try {
      answer = request.get();
    } catch (NodeClient.RefusedException | ConnectException | UnknownHostException e) {
      throw e;
    } catch (IOException e) {
      throw new IOException(
          NodeUrl.reason(e) + "; the cluster may still have received the command", e);
    }
    if (!printedAsJson(answer)) {
      VerdictJson verdict = parse(answer, VerdictJson.class);
      out().println(verdict.message());
      verdict.obstacles().forEach(obstacle -> out().println("  " + obstacle));
      out().flush();
    }
    return answer;
  }

  /**
   * Reads a route that reports one moment of the cluster. A sound cluster changes leaders too, as
   * it does soon after its start. So the command waits briefly for a moment that is settled.
   *
   * @return the first settled answer, or else the last one
   */
  protected static <T> String readSettled(
      NodeClient node, Endpoint<T> route, Predicate<T> isSettled)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    String answer = node.send(route);
    while (!isSettled.test(parse(answer, route.response()))
        && System.nanoTime() - begun < SETTLES_IN.toNanos()) {
      Thread.sleep(PAUSE);
      answer = node.send(route);
    }
    return answer;
  }

  /** Describes the progress in a response. Returns empty after the end. */
  protected interface Progress<T> {
    Optional<String> of(T answer) throws IOException;
  }

  /** Polls a route and prints the progress. Returns the first response after the end. */
  protected final <T> String await(NodeClient node, Endpoint<T> route, Progress<T> progress)
      throws IOException, InterruptedException {
    String printed = "";
    long printedAt = System.nanoTime() - PROGRESS_INTERVAL.toNanos();
    for (String answer = node.send(route); ; answer = Retry.poll(node, route)) {
      Optional<String> state = progress.of(parse(answer, route.response()));
      if (state.isEmpty()) {
        return answer;
      }
      boolean isDue = System.nanoTime() - printedAt >= PROGRESS_INTERVAL.toNanos();
      if (isDue && !state.get().equals(printed)) {
        printed = state.get();
        printedAt = System.nanoTime();
        err().println(printed);
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  protected final boolean wantsJson() {
    return json;
  }

  /** Prints the response if {@code --json} is given, and returns whether it did. */
  protected final boolean printedAsJson(String answer) {
    if (json) {
      out().println(answer.strip());
    }
    return json;
  }

  /** Prints {@code answer} with {@code --json}, and otherwise {@code text}. */
  protected final void print(String answer, Object text) {
    out().println(json ? answer.strip() : text);
  }

  /** Reads an answer. */
  public static JsonNode parse(String answer) throws IOException {
    try {
      return NodeClient.JSON.readTree(answer);
    } catch (JsonProcessingException e) {
      throw new IOException("this is no answer of a memdi node: " + answer.strip(), e);
    }
  }

  /** Reads a response as one of the records in {@code dev.memdi.admin.json}. */
  public static <T> T parse(String answer, Class<T> type) throws IOException {
    try {
      return RecordJson.read(answer, type);
    } catch (JsonProcessingException e) {
      throw new IOException("this is no answer of a memdi node: " + answer.strip(), e);
    }
  }

  /** Returns the query of a route, with the timeout that a change of the catalog may need. */
  public static String query(Map<String, String> parameters) {
    StringBuilder query = new StringBuilder("?timeout=15s");
    parameters.forEach(
        (name, value) -> query.append('&').append(name).append('=').append(escape(value)));
    return query.toString();
  }

  /** A name as a part of a path or as the value of a parameter. */
  public static String escape(String name) {
    String bytes = new String(TerminalText.encode(name), ISO_8859_1); // one letter for each byte
    return URLEncoder.encode(bytes, ISO_8859_1).replace("+", "%20");
  }

  /** Standard output with control characters escaped, because responses are not trusted. */
  protected final PrintWriter out() {
    return TerminalText.guarded(unguardedOut());
  }

  protected final PrintWriter unguardedOut() {
    return spec.commandLine().getOut();
  }

  protected final PrintWriter err() {
    return TerminalText.guarded(spec.commandLine().getErr());
  }
}
