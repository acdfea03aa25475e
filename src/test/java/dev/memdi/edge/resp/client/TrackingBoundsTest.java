package dev.memdi.edge.resp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.InspectedServer;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.memory.Use;
import dev.memdi.testing.SharesClusters;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The memory bounds of {@code CLIENT TRACKING}. The table's lock holds back all invalidations. */
@Tag("cluster")
@SharesClusters
class TrackingBoundsTest {
  private final InspectedServer server = new InspectedServer("");

  @AutoClose private final RawRespClient reader = server.connect();

  private Tracker track(String... command) {
    reader.call("HELLO", "3");
    assertThat(reader.call(command)).isEqualTo("+OK");
    return Objects.requireNonNull(server.stateOf(reader).tracker());
  }

  /** Each tracker is charged for a name, so one long name fills the table at little cost. */
  @Test
  void tableInvalidatesItsOldestKeyAboveItsShareOfTheHeap() {
    Tracker tracker = track("CLIENT", "TRACKING", "ON");
    TrackingTable table = tracker.table;
    long limit = server.backend().memory().account().child(Use.TRACKING).limit();
    Bytes name = Bytes.wrap(new byte[(int) (limit / 63.5)]);
    try (RawRespClient other = server.connect()) {
      Client client = server.stateOf(other);
      Redirects redirects = server.backend().clients().redirects();
      synchronized (table) {
        table.add(Bytes.utf8("oldest"), tracker, 0);
        for (int i = 0; i < 63; i++) {
          table.add(name, new Tracker(client, redirects, table), 0);
        }
        assertThat(tracker.keys).hasSize(1);

        table.add(name, new Tracker(client, redirects, table), 0);
        assertThat(tracker.keys).isEmpty();
      }
    }
    assertThat(reader.read()).isEqualTo("[invalidate, [oldest]]");
  }

  @Test
  void tooManyUnsentNamesBecomeAnInvalidationOfAllKeys() {
    Tracker tracker = track("CLIENT", "TRACKING", "ON", "BCAST");
    String padding = "x".repeat(1 << 20);
    synchronized (tracker.table) {
      for (int i = 0; i < 6; i++) {
        tracker.broadcast(Bytes.utf8(i + padding), OwnWrites.Write.UNKNOWN);
      }
    }

    assertThat(reader.read().replace("x", "")).isEqualTo("[invalidate, nil]");
    assertThat(reader.read().replace("x", "")).isEqualTo("[invalidate, [0, 1, 2, 3]]");
  }
}
