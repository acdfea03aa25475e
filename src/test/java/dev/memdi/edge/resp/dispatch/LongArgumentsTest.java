package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.SampleRequests;
import dev.memdi.edge.resp.GuardedRespNode;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharesClusters
@Tag("long")
@Tag("ci")
class LongArgumentsTest {
  private static final String LONG = "?".repeat(5000);

  /** These would change the replies of later commands. */
  private static final Set<String> STATEFUL =
      Set.of("MONITOR", "MULTI", "QUIT", "RESET", "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE");

  @Test
  void noErrorRepeatsALongArgument() {
    List<List<String>> requests = new ArrayList<>(CommandNeedsTest.ofAllCommands());
    requests.add(List.of("CLIENT", "KILL", "USER", "x"));
    requests.add(List.of("CLIENT", "LIST", "TYPE", "x"));
    GuardedRespNode node = new GuardedRespNode();
    int shortened = 0;
    for (List<String> request : requests) {
      try (RawRespClient client =
          node.user("root", "read,write", "publish,subscribe", "status,operate,manage")) {
        for (int at = 1; at <= request.size() && !STATEFUL.contains(request.getFirst()); at++) {
          List<String> arguments = new ArrayList<>(request);
          if (at < arguments.size()) {
            arguments.remove(at);
          }
          arguments.add(at, LONG);
          String reply = replyAtOnce(client, arguments);
          if (reply.startsWith("-") || reply.startsWith("[-")) {
            assertThat(reply.length()).as("word %d of %s", at, request).isLessThan(2100);
            shortened += reply.contains("?...?") ? 1 : 0;
          }
        }
      }
    }
    assertThat(shortened).isGreaterThan(4);
  }

  /** In a transaction, a blocking command does not wait. */
  private static String replyAtOnce(RawRespClient client, List<String> arguments) {
    boolean blocks =
        StandardCommands.table()
            .find(SampleRequests.bytes(arguments))
            .filter(command -> command.has(Command.Flag.BLOCKING))
            .isPresent();
    if (!blocks) {
      return client.call(arguments.toArray(String[]::new));
    }
    client.call("MULTI");
    String queued = client.call(arguments.toArray(String[]::new));
    String executed = client.call("EXEC");
    return queued.equals("+QUEUED") ? executed : queued;
  }
}
