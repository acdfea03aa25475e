package dev.memdi.edge.resp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.api.Key;
import dev.memdi.api.Revision;
import dev.memdi.edge.resp.InspectedServer;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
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
  void changesWaitWhileUnsentNamesLackMemory() {
    TrackingTable table = track("CLIENT", "TRACKING", "ON", "BCAST").table;
    List<Changes.Event> events =
        IntStream.range(0, 1000)
            .mapToObj(i ->
                new Changes.Event(Key.utf8("k" + i), Revision.NONE, Optional.empty(), List.of()))
            .toList();
    MemoryAccount account = server.backend().memory().account();
    Reservation others = account.reserve(Use.TRACKING);
    others.set(2 * others.child().limit());
    try {
      assertThat(table.changed(0, events, 1)).isBetween(1, 100);
    } finally {
      others.close();
    }

    assertThat(reader.read()).startsWith("[invalidate, [k0, k1, ");
    assertThat(others.child().used()).isZero();
    assertThat(table.changed(0, events, 1)).isEqualTo(1000);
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
