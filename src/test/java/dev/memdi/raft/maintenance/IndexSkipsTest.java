package dev.memdi.raft.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.Stage;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Payload;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.raft.environment.RevisionClock;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IndexSkipsTest {
  private static final long NOW = 1_750_000_000_000_000L;

  private static final Configuration THREE =
      Configuration.of(
          IntStream.range(0, 3).mapToObj(i -> Member.voter(new Peer(id(i), "host:" + i))).toList());
  private static final Log EMPTY = Log.startingAt(new Log.Base(0, 0, 0, THREE));
  private static final Log COUNTED = EMPTY.append(new Entry(1, 1, 0, Payload.NO_OP));
  private static final Log SKIPPED = EMPTY.append(new Entry(1, 1, 0, new Payload.Skip(NOW - 9)));

  private final RevisionClock clock =
      new RevisionClock(
          new Clock() {
            @Override
            public long nanos() {
              return -5_000;
            }

            @Override
            public long epochMillis() {
              return NOW / 1000;
            }
          });
  private final IndexSkips skips = new IndexSkips(Optional.of(clock), Stage.SETTINGS::cluster);

  @Test
  void logOfEarlierReleaseSkipsOnlyWhenNoMemberIsAway() {
    see(2);
    assertThat(skips.floor(COUNTED)).isZero();
    assertThat(skips.floor(SKIPPED)).isEqualTo(NOW);
    see(3);
    assertThat(skips.floor(COUNTED)).isEqualTo(NOW);
  }

  @Test
  void newShardBeginsAboveDroppedOneThatWasAheadOfTheClock() {
    see(3);
    clock.replicaEnded(2 * NOW);
    clock.replicaEnded(7);
    assertThat(skips.floor(EMPTY)).isEqualTo(2 * NOW);
    assertThat(skips.floor(SKIPPED)).isEqualTo(NOW);
  }

  private void see(int nodes) {
    skips.viewChanged(
        new ClusterView(
            IntStream.range(0, nodes)
                .mapToObj(i ->
                    new ClusterView.Node(
                        id(i),
                        "host:" + i,
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        1L,
                        false,
                        ClusterView.Node.LATEST,
                        true,
                        Long.MAX_VALUE))
                .toList()));
  }

  private static NodeId id(int node) {
    return new NodeId("n" + node, 1);
  }
}
