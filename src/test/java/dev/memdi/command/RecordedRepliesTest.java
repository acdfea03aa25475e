package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.CommandTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each command of the table has a pinned reply. A node gives the replies and notifications that
 * {@link RedisRecordingTest} has recorded from a real Redis. {@code own-replies.txt} has the rest.
 */
@Tag("cluster")
@Tag("ci")
class RecordedRepliesTest {
  private static final Path OWN = Path.of("src/test/resources/dev/memdi/command/own-replies.txt");
  private static final String ARROW = " => ";
  private static final String OTHER = "other ";

  /** Errors and nulls, and the replies for a missing key, show little of what a command does. */
  private static final Pattern TRIVIAL =
      Pattern.compile("(?s)-.*|\\+QUEUED|_|\"|[$*:]-[12]|[*~%:]0");

  private static RespNode node;

  @BeforeAll
  static void start() {
    node =
        RespNode.start(
            1,
            """
            memdi.cluster.shards = 1
            memdi.keyspaces = [
              { name = default }
              { name = recent, eviction = allkeys-lru }
              { name = frequent, eviction = allkeys-lfu }
              { name = notes, mode = leaderless, merge = siblings }
            ]
            """);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** A server that no client has used, of the node without its keys. */
  private static Supplier<RawRespClient> newServer() {
    int port = node.cluster().node(0).serveResp().orElseThrow().getPort();
    try (RawRespClient client = node.raw(0)) {
      assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    }
    return () -> new RawRespClient(port);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("dev.memdi.command.RandomComparison#all")
  @Tag("long")
  void randomCommandsGetTheRepliesOfRedis(RandomComparison type) throws IOException {
    type.play(() -> node.raw(0)).assertIsAsRecorded();
  }

  @Test
  void scriptedCommandsGetTheRepliesOfRedis() throws IOException {
    ComparisonScript.play(newServer()).assertIsAsRecorded();
  }

  @Test
  void otherCommandsGetTheirOwnReplies() throws IOException {
    List<String> wrong = new ArrayList<>();
    Supplier<RawRespClient> server = newServer();
    try (RawRespClient first = server.get();
        RawRespClient other = server.get()) {
      String id = idOf(first);
      String otherId = idOf(other);
      for (String template : ComparisonScript.lines(OWN)) {
        String line = template.replace("<id>", id).replace("<other>", otherId);
        RawRespClient client = line.startsWith(OTHER) ? other : first;
        String reply = client.call(request(line).toArray(String[]::new));
        if (!expected(line).matcher(reply).matches()) {
          wrong.add(line + "\n  received: " + reply);
        }
      }
    }
    assertThat(wrong).isEmpty();
  }

  private static String idOf(RawRespClient client) {
    return client.call("CLIENT", "ID").substring(1);
  }

  private static List<String> request(String line) {
    return ComparisonScript.words(
        line.substring(line.startsWith(OTHER) ? OTHER.length() : 0, line.indexOf(ARROW)));
  }

  private static Pattern expected(String line) {
    return Pattern.compile(
        Pattern.quote(
                ComparisonScript.withBytes(line.substring(line.indexOf(ARROW) + ARROW.length())))
            .replace("<x>", "\\E[0-9a-f]\\Q")
            .replace("...", "\\E.*\\Q")
            .replace("<n>", "\\E\\d+\\Q")
            .replace("\\n", "\\E\\r?\\n\\Q"),
        Pattern.DOTALL);
  }

  @Test
  void eachCommandHasAPinnedReply() throws IOException {
    CommandTable table = StandardCommands.table();
    Set<String> missing = new TreeSet<>();
    for (Command command : table.all()) {
      if (table.subcommands(command).isEmpty() || command.arity() == -1) {
        missing.add(command.name());
      }
    }
    List<String> recorded = new ArrayList<>(new Transcript(ComparisonScript.NAME).recorded());
    for (RandomComparison type : RandomComparison.all().toList()) {
      recorded.addAll(new Transcript(type.toString()).recorded());
    }
    recorded.stream()
        .map(line -> line.split(" ", 2))
        .filter(line -> !TRIVIAL.matcher(line[1]).matches())
        .forEach(line -> missing.remove(line[0]));
    ComparisonScript.lines(OWN)
        .forEach(line -> missing.remove(Transcript.commandOf(request(line))));

    assertThat(missing)
        .as("commands that need a line in comparison.txt or own-replies.txt")
        .isEmpty();
  }
}
