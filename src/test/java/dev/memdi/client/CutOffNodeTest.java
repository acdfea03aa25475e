package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node of a leaderless keyspace that can't reach the others refuses writes for a majority. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
class CutOffNodeTest {
  private static final Operation WRITE = Operation.Set.of(Key.utf8("k"), Bytes.EMPTY);

  private static final Outcome REFUSED =
      new Outcome.Refused(new Refusal.Unavailable("1 of 3 nodes can be reached"));

  private static final Outcome DONE =
      new Outcome.Done(
          new Result.Written(new Revision(1), true), new Assurance.Acknowledged(Ack.QUORUM));

  private static Outcome execute(KeyValues store) {
    return store.execute(WRITE).toCompletableFuture().join();
  }

  @Test
  void anotherNodeGetsTheWrite() throws Exception {
    try (FixedAnswerNode well = new FixedAnswerNode("well", DONE);
        FixedAnswerNode cutOff = new FixedAnswerNode("cut-off", REFUSED, well);
        MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + cutOff.port())) {
      KeyValues presence = client.keyspace("presence");
      Await.that("the client reaches the other node", () -> !execute(presence).equals(REFUSED));
      for (int i = 0; i < 10; i++) {
        assertThat(execute(presence)).isEqualTo(DONE);
      }
    }
  }

  @Test
  void writeIsRefusedIfAllNodesRefuseIt() throws Exception {
    try (FixedAnswerNode other = new FixedAnswerNode("other", REFUSED);
        FixedAnswerNode cutOff = new FixedAnswerNode("cut-off", REFUSED, other);
        MemdiClient client = MemdiClient.connect("memdi://127.0.0.1:" + cutOff.port())) {
      assertThat(execute(client.keyspace("presence"))).isEqualTo(REFUSED);
    }
  }
}
