package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What writes that are sent together wait for, where the connection has said what they are to. */
@Tag("cluster")
@Tag("long")
class PipelinedAckTest {

  @TempDir private static Path directory;
  private static final List<Written> WRITTEN = new CopyOnWriteArrayList<>();
  private static RespNode node;
  private static int port;

  private RawRespClient client;

  /** A write as the edge asked for it, and what came of it. */
  private record Written(Request request, Outcome outcome) {
    int steps() {
      return request.operation() instanceof Operation.Steps steps ? steps.steps().size() : 1;
    }

    Ack reached() {
      return ((Assurance.Acknowledged) ((Outcome.Done) outcome).assurance()).reached();
    }
  }

  @BeforeAll
  static void start() {
    node =
        RespNode.start(1, "memdi { cluster.durability = sync, node.data = \"" + directory + "\" }");
    Memdi memdi = node.cluster().node(0);
    Router recorded = new Recorded(memdi.routers().byDefault());
    port = RespNode.serve(memdi, "", new Routers(List.of(recorded)), FixedAccess.OPEN);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void connect() {
    client = new RawRespClient(port);
    client.call("FLUSHALL");
    WRITTEN.clear();
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void ackDiskHoldsForAllPipelinedWrites() {
    client.write(
        "CLIENT ACK disk\r\nSET {t}a 1\r\nSET {t}b 2\r\nINCR {t}n\r\nMSET {t}c 3 {t}d 4\r\n");
    answered("+OK", "+OK", "+OK", ":1", "+OK");
    assertThat(WRITTEN).extracting(Written::steps).containsExactly(4);
    client.write("MULTI\r\nSET {t}a 2\r\nINCR {t}n\r\nEXEC\r\n");
    answered("+OK", "+QUEUED", "+QUEUED", "[+OK, :2]");
    assertThat(WRITTEN).extracting(Written::steps).containsExactly(4, 2);
    client.write("SET {t}a 3\r\n");
    answered("+OK");
    assertThat(WRITTEN)
        .hasSize(3)
        .allSatisfy(write -> {
          assertThat(write.request().ack()).isEqualTo(Ack.DISK);
          assertThat(write.reached()).isEqualTo(Ack.DISK);
        });
  }

  @Test
  void ackLeaderHoldsOnlyForASingleSet() {
    client.write("CLIENT ACK leader\r\nSET {t}a 1\r\nSET {t}b 2\r\n");
    answered("+OK", "+OK", "+OK");
    client.write("MULTI\r\nSET {t}a 2\r\nEXEC\r\n");
    answered("+OK", "+QUEUED", "[+OK]");
    client.write("SET {t}a 3 NX\r\n");
    answered("nil");
    client.write("SET {t}a 3\r\n");
    answered("+OK");
    assertThat(WRITTEN).extracting(write -> write.request().ack()).containsOnly(Ack.LEADER);
    assertThat(WRITTEN.subList(0, 2)).extracting(Written::reached).containsOnly(Ack.QUORUM);
    assertThat(WRITTEN.getLast().reached()).isEqualTo(Ack.LEADER);
  }

  private void answered(String... answers) {
    for (String answer : answers) {
      assertThat(client.read()).isEqualTo(answer);
    }
  }

  /** Writes down what it passes on. */
  private static final class Recorded extends PinnedRouter {
    private final Router router;

    Recorded(Router router) {
      this.router = router;
    }

    @Override
    public void submit(Submission submission) {
      Request request = submission.request();
      router.submit(
          submission.mapOutcome(outcome -> {
            if (request.operation() instanceof Operation.Write) {
              WRITTEN.add(new Written(request, outcome));
            }
            return outcome;
          }));
    }

    @Override
    protected Router delegate() {
      return router;
    }
  }
}
