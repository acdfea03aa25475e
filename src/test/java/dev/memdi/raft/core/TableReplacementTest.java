package dev.memdi.raft.core;

import static dev.memdi.raft.maintenance.TableReplacement.Action.DELETE_REPLICA;
import static dev.memdi.raft.maintenance.TableReplacement.Action.IGNORE;
import static dev.memdi.raft.maintenance.TableReplacement.Action.RECEIVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.raft.maintenance.TableReplacement;
import java.util.List;
import org.junit.jupiter.api.Test;

class TableReplacementTest {
  private static final long TIMEOUT = 1000;

  private final TableReplacement replacement = new TableReplacement();

  private TableReplacement.Action chunk(long term, long sentAt, boolean lacksMemory) {
    var base = DurableState.BLANK.log().baseAt(0);
    var chunk = new Message.SnapshotChunk(term, base, 1, 9, Bytes.EMPTY, sentAt, 0);
    return replacement.on(chunk, lacksMemory, TIMEOUT);
  }

  private TableReplacement.Action heartbeat(long term, long sentAt) {
    return replacement.on(
        new Message.Append(term, 0, 0, List.of(), 0, sentAt, 0, 0), true, TIMEOUT);
  }

  @Test
  void replicaIsDeletedOnlyAfterItsLeaderHasDoneWithoutIt() {
    assertThat(chunk(2, 0, false)).isEqualTo(RECEIVE);
    assertThat(chunk(2, 5000, true)).isEqualTo(IGNORE);
    assertThat(heartbeat(2, 8000)).isEqualTo(IGNORE);
    assertThat(heartbeat(1, 9000)).as("an earlier leader has another clock").isEqualTo(IGNORE);
    assertThat(heartbeat(2, 8001)).isEqualTo(DELETE_REPLICA);
  }

  @Test
  void replicaStaysIfMemoryBecomesFree() {
    assertThat(chunk(2, 0, true)).isEqualTo(IGNORE);
    assertThat(chunk(2, 9000, false)).isEqualTo(RECEIVE);
    assertThat(chunk(2, 9001, true)).isEqualTo(IGNORE);
  }

  @Test
  void replicaThatTheShardMayNeedStaysSilentIfTheSnapshotWouldEndItsNode() {
    assertThat(chunk(2, 0, true)).isEqualTo(IGNORE);
    assertThat(heartbeat(3, 9000)).isEqualTo(RECEIVE);

    replacement.exceedsHeap();

    assertThat(chunk(3, 20_000, true)).isEqualTo(IGNORE);
    assertThat(heartbeat(3, 23_001)).isEqualTo(DELETE_REPLICA);
  }

  @Test
  void replicaThatTheShardMayNeedLoadsTheSnapshot() {
    assertThat(chunk(2, 0, true)).isEqualTo(IGNORE);
    assertThat(heartbeat(3, 9000)).isEqualTo(RECEIVE);
    assertThat(chunk(3, 20_000, true)).isEqualTo(RECEIVE);

    replacement.installed();

    assertThat(chunk(3, 30_000, true)).isEqualTo(IGNORE);
  }
}
