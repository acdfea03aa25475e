package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands, pipelines and transactions on keys of several shards. */
@Tag("cluster")
@SharesClusters
class AnyKeysTest {
  private final Memdi node = SharedClusters.oneNode().node(0);
  private final Router router = node.routers().byDefault();
  private final String a = "any:a";
  private final String b =
      IntStream.range(0, 100)
          .mapToObj(number -> "any:b" + number)
          .filter(key -> router.shardOf(Key.utf8(key)) != router.shardOf(Key.utf8(a)))
          .findFirst()
          .orElseThrow();
  private final List<Integer> execSizes = new CopyOnWriteArrayList<>();

  /** A client of an edge whose coordinator refuses more than {@code maxSteps} at once. */
  private RawRespClient connect(int maxSteps) {
    Router observed =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return router;
          }

          @Override
          public void submit(Submission submission) {
            if (submission.operation() instanceof Operation.Exec exec) {
              int size = exec.steps().steps().size();
              execSizes.add(size);
              if (size > maxSteps) {
                submission.complete(
                    new Outcome.Refused(new Refusal.TooLarge("it", size, maxSteps)));
                return;
              }
            }
            super.submit(submission);
          }
        };
    RawRespClient client =
        new RawRespClient(
            RespNode.serve(node, "", new Routers(List.of(observed)), FixedAccess.OPEN));
    assertThat(send(client, "DEL A", "DEL B")).allMatch(reply -> reply.startsWith(":"));
    return client;
  }

  private RawRespClient connect() {
    return connect(Integer.MAX_VALUE);
  }

  /** Sends a pipeline, in which A and B are keys of two shards. */
  private List<String> send(RawRespClient client, String... commands) {
    String all = String.join("\r\n", commands) + "\r\n";
    client.write(all.replaceAll("\\bA\\b", a).replaceAll("\\bB\\b", b));
    return IntStream.range(0, commands.length).mapToObj(_ -> client.read()).toList();
  }

  @Test
  void pipelineKeepsItsOrderAroundACoordinator() {
    try (RawRespClient client = connect()) {
      assertThat(
              send(
                  client,
                  "SET A 1",
                  "RENAME A B",
                  "INCR B",
                  "GET A",
                  "COPY B A",
                  "GET A",
                  "DEL A B",
                  "GET B"))
          .containsExactly("+OK", "+OK", ":2", "nil", ":1", "2", ":2", "nil");
      assertThat(execSizes).containsExactly(8); // the steps up to the last write
    }
  }

  @Test
  void adjacentCommandsTravelTogetherAndFailAlone() {
    try (RawRespClient client = connect()) {
      assertThat(send(client, "MSET A 1 B 2", "SMOVE A B x", "RENAME A B", "RENAME A B", "GET B"))
          .map(reply -> reply.split(" ", 2)[0])
          .containsExactly("+OK", "-WRONGTYPE", "+OK", "-ERR", "1");
      assertThat(execSizes).containsExactly(4);
    }
  }

  @Test
  void commandThatIsTooLargeFailsAlone() {
    try (RawRespClient client = connect(2)) {
      assertThat(send(client, "MSET A 1 B 2", "RENAME A B", "DEL A B A", "RENAME B A", "GET A"))
          .containsExactly(
              "+OK",
              "+OK",
              "-ERR it of 3 bytes is over the limit of 2 (memdi.limits.message)",
              "+OK",
              "1");
    }
  }

  @Test
  void watchSeesChangesInAnotherShard() {
    try (RawRespClient client = connect()) {
      assertThat(execAfter(client, "GET B")).isEqualTo("[:1]");
      assertThat(execAfter(client, "SET B 1", "DEL B")).doesNotStartWith("[");
      assertThat(execAfter(client, "SET B 1")).doesNotStartWith("[");
      assertThat(execAfter(client, "SET B 1")).doesNotStartWith("[");
      assertThat(execAfter(client, "GET B")).isEqualTo("[:2]");
    }
  }

  private String execAfter(RawRespClient client, String... between) {
    assertThat(send(client, "WATCH B")).containsExactly("+OK");
    assertThat(send(client, between)).noneMatch(reply -> reply.startsWith("-"));
    return send(client, "MULTI", "INCR A", "EXEC").getLast();
  }
}
