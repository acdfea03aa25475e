package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientRequest;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.NumberedRequest;
import dev.memdi.client.protocol.SessionTicket;
import dev.memdi.edge.resp.RawRespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Sessions that nodes of both versions open during an upgrade. It uses the Java client's protocol
 * directly, since a client hides that its session was rejected.
 */
final class UpgradedSessions {
  private final List<Node> nodes;
  private final List<SessionTicket> sessions = new ArrayList<>();

  UpgradedSessions(List<Node> nodes) {
    this.nodes = nodes;
  }

  /** Opens one more session. Each node must accept each session, and apply its write once. */
  void openAndUseAll(Node node) throws Exception {
    sessions.add(open(node));

    nodes.forEach(asked -> sessions.forEach(session -> sendFirstWrite(asked, session)));

    assertThat(node.send("GET", "/kv/count").body()).isEqualTo(String.valueOf(sessions.size()));
  }

  /** Opens a session that has no write before the first node is upgraded. */
  void openUnused(Node node) {
    sessions.add(open(node));
  }

  private static SessionTicket open(Node node) {
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      return ClusterMap.of(bytes(client.call("MEMDI", "HELLO", "4"))).ticket().orElseThrow();
    }
  }

  private static void sendFirstWrite(Node node, SessionTicket session) {
    Operation increment = new Operation.Increment(Key.utf8("count"), 1);
    Request write =
        new Request(increment, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(30))
            .with(new WriteNumber(session.session(), 1, 1));
    ByteWriter out = new ByteWriter();
    new NumberedRequest(new ClientRequest(1, "default", 0, write), session).write(out);
    try (RawRespClient client = new RawRespClient(node.respPort())) {
      client.call("HELLO", "3");
      String push = client.call("MEMDI", "DO", new String(out.toBytes().array(), ISO_8859_1));
      assertThat(NodeAnswer.of(bytes(push.substring("[memdi, ".length(), push.length() - 1))))
          .as("the answer of %s", node)
          .isInstanceOfSatisfying(
              ClientAnswer.class,
              answer -> assertThat(answer.outcome()).isInstanceOf(Outcome.Done.class));
    }
  }

  private static Bytes bytes(String latin) {
    return Bytes.wrap(latin.getBytes(ISO_8859_1));
  }
}
