package dev.memdi.store.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds.Room;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.api.resharding.SpaceReport.Loan;
import dev.memdi.engine.SimEngine;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The memory of node n0. */
class DataMemoryTest {
  private final DataMemory memory = new DataMemory(100);

  /** Nodes n0, n1 and so on. */
  private void nodesWith(long... limits) {
    memory.viewChanged(
        new ClusterView(
            IntStream.range(0, limits.length)
                .mapToObj(i ->
                    new ClusterView.Node(
                        new NodeId("n" + i, 1),
                        "n:" + i,
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        false,
                        limits[i],
                        false,
                        ClusterView.Node.LATEST,
                        true,
                        Long.MAX_VALUE))
                .toList()));
  }

  private DataMemory.Share shard(int shard, long bytes, String... nodes) {
    DataMemory.Share share = memory.share(shard);
    share.heldBy(List.of(nodes).contains("n0"), List.of(nodes)::contains);
    share.changed(bytes);
    return share;
  }

  private DataMemory.Share inEngine(int shard, long delta, String... nodes) {
    DataMemory.Share share = shard(shard, delta, nodes);
    share.storedIn(
        new ReplicaStores(
            "sim", new SimEngine(new SplittableRandom(1)), "r" + shard, () -> 1, FlushRules.SOUND));
    return share;
  }

  private boolean isFull(int shard) {
    return memory.room(shard) == Room.FULL;
  }

  @Test
  void fullLogsLimitAShardOnDiskOnlyIfItsMajorityNeedsOneOfThem() {
    nodesWith(100, 100, 100);
    shard(0, 1, "n0", "n1", "n2").logged(true);
    shard(1, 1, "n0", "n1", "n2");
    memory.logIsFull(true, 0);
    assertThat(memory.room(0)).isEqualTo(Room.FREE);

    SpaceReport full = memory.shortage();
    memory.reported(Map.of("n1", full));
    assertThat(memory.room(0)).isEqualTo(Room.DISK_FULL);
    assertThat(memory.room(1)).as("without a log").isEqualTo(Room.FREE);

    memory.logIsFull(false, 0);
    assertThat(memory.room(0)).isEqualTo(Room.FREE);
    memory.reported(Map.of("n1", full, "n2", full));
    assertThat(memory.nodesThatLack(Room.DISK_FULL, 0)).containsExactly("n1", "n2");

    nodesWith(100, 100);
    assertThat(memory.lacksLog(0)).as("without n2").isTrue();
  }

  private void borrow() {
    memory.lend(78, () -> 78, () -> false);
    shard(0, 90, "n0", "n1");
    shard(1, 68, "n0", "n1").standsBy(true);
  }

  @Test
  void nodeOffersAndReportsALoan() {
    borrow();
    nodesWith(100, 100);
    assertThat(memory.ceiling()).isEqualTo(168);
    assertThat(memory.shortage().loan().borrowed()).isEqualTo(60);
  }

  @Test
  void loanOfAnotherNodeEvictsNothing() {
    nodesWith(100, 100);
    borrow();
    memory.reported(
        Map.of(
            "n1",
            new SpaceReport(Map.of(0, 90L, 1, 0L), Set.of(), false, new Loan(60, 0, 0), false)));
    assertThat(memory.fill(0)).isEqualTo(0.9);
    assertThat(memory.mayBeFull()).isFalse();

    Map<Integer, Long> full = Map.of(0, 90L, 1, 0L);
    memory.reported(
        Map.of("n1", new SpaceReport(full, Set.of(), false, new Loan(60, 0, 100), false)));
    assertThat(memory.fill(0)).isEqualTo(0.9);
    assertThat(isFull(0)).isTrue();
  }

  @Test
  void addedNodeCountsNoReportFromBeforeTheSwitchTwice() {
    nodesWith(100, 100);
    shard(0, 0, "n1").standsBy(true);
    shard(1, 45, "n0", "n1");
    memory.reported(
        Map.of(
            "n1",
            new SpaceReport(Map.of(0, 90L, 1, 0L), Set.of(), false, new Loan(60, 0, 0), false)));
    assertThat(memory.fill(1)).isEqualTo(0.45);

    memory.reported(
        Map.of(
            "n1",
            new SpaceReport(Map.of(1, 45L, 2, 43L), Set.of(), false, new Loan(78, 12, 0), false)));
    assertThat(isFull(1)).isTrue();
  }

  @Test
  void indexesInAnEngineStopItsWritesBeforeAnotherKeyspaceEvicts() {
    nodesWith(100, 100);
    shard(0, 10, "n0", "n1");
    DataMemory.Share documents = inEngine(1, 0, "n0", "n1");
    inEngine(2, 0, "n0", "n1");
    documents.indexChanged(74);
    assertThat(isFull(1)).isFalse();
    documents.indexChanged(1);
    assertThat(List.of(isFull(0), isFull(1), isFull(2))).containsExactly(false, true, false);
    assertThat(memory.shortage().heap()).containsEntry(1, 75L);

    documents.indexChanged(-30);
    assertThat(isFull(1)).isFalse();
    memory.reported(Map.of("n1", new SpaceReport(Map.of(1, 45L, 7, 41L), Set.of(1), false)));
    assertThat(memory.nodesThatLack(Room.FULL, 1)).containsExactly("n1");
    assertThat(isFull(0)).isFalse();
  }

  @ParameterizedTest(name = "{1} bytes of indexes beside {0}: full at {2}")
  @CsvSource({"nothing, 6, 100", "data, 6, 95", "cache, 6, 85", "cache, 5, 100"})
  void keyspaceWithLargeIndexesIsFullBeforeOthersSuffer(String other, long indexes, long max) {
    nodesWith(100, 100);
    if (!other.equals("nothing")) {
      shard(7, 0, "n0", "n1").relievedBy(() -> other.equals("cache"));
    }
    DataMemory.Share documents = shard(0, max - indexes - 1, "n0", "n1");
    documents.belongsTo(new ShardGeneration(0, 2));
    documents.indexChanged(indexes);
    assertThat(isFull(0)).isFalse();
    shard(1, 1, "n0", "n1");
    assertThat(isFull(0)).isTrue();
    assertThat(isFull(7)).isFalse();
  }

  @Test
  void copyOfAFullNodeMayBeALittleLargerThanTheLimit() {
    nodesWith(100, 100);
    DataMemory.Share copy = shard(0, 109, "n0", "n1");
    copy.standsBy(true);
    assertThat(isFull(0)).isFalse();
    copy.changed(2);
    assertThat(isFull(0)).isTrue();
    copy.changed(-11);
    copy.standsBy(false);
    assertThat(isFull(0)).isTrue();
  }

  @Test
  void nodeThatCanEvictReportsEarlyAndHasMemoryForEdges() {
    DataMemory.Share cache = shard(0, 86, "n0", "n1");
    nodesWith(100, 100);
    assertThat(memory.shortage()).isEqualTo(SpaceReport.NONE);
    cache.relievedBy(() -> true);
    assertThat(memory.shortage().heap()).isEqualTo(Map.of(0, 86L));

    cache.changed(14);
    assertThat(memory.room(0)).isEqualTo(Room.FREE);
    assertThat(memory.roomWithoutEviction(0)).isEqualTo(Room.FULL);
  }

  @Test
  void leaderEvictsOnlyItsPartOfAnotherNodesExcess() {
    DataMemory.Share cache = shard(0, 20, "n0", "n1");
    nodesWith(100, 100);
    memory.reported(Map.of("n1", new SpaceReport(Map.of(0, 20L, 1, 76L), Set.of(), false)));
    assertThat(memory.mayBeFull()).isFalse();
    assertThat(memory.fill(0)).isEqualTo(0.96);

    cache.changed(-5);
    assertThat(memory.fill(0)).isEqualTo(0.72);
  }

  @Test
  void heapLimitsOnlyShardsInMemoryAndDiskOnlyThoseInAnEngine() {
    DataMemory.Share cache = shard(0, 90, "n0", "n1");
    inEngine(1, 10, "n0", "n1");
    nodesWith(100, 100);
    assertThat(memory.room(0)).isEqualTo(Room.FULL);
    assertThat(memory.room(1)).isEqualTo(Room.FREE);
    assertThat(memory.deltaBytes()).isEqualTo(10);

    cache.changed(-1);
    memory.diskIsFull(true);
    assertThat(memory.room(0)).isEqualTo(Room.FREE);
    assertThat(memory.room(1)).isEqualTo(Room.DISK_FULL);
    assertThat(memory.shortage()).isEqualTo(new SpaceReport(Map.of(), Set.of(1), true));

    memory.diskIsFull(false);
    assertThat(memory.mayBeFull()).isFalse();
  }

  @Test
  void fullDiskOfAnotherNodeLimitsTheReplicasInItsEngine() {
    shard(0, 1, "n0", "n1");
    inEngine(1, 1, "n0", "n1");
    inEngine(2, 1, "n0");
    shard(3, 1, "n0", "n1"); // this node has not changed to the engine yet
    nodesWith(100, 100);

    memory.reported(Map.of("n1", new SpaceReport(Map.of(), Set.of(1, 2, 3), true)));

    assertThat(IntStream.range(0, 4).mapToObj(memory::room))
        .containsExactly(Room.FREE, Room.DISK_FULL, Room.FREE, Room.DISK_FULL);
    assertThat(memory.nodesThatLack(Room.DISK_FULL, 1)).containsExactly("n1");
  }

  @Test
  void fullHeapOfAnotherNodeLimitsTheReplicasThatItStillHasInMemory() {
    inEngine(0, 1, "n0", "n1");
    inEngine(1, 1, "n0", "n1");
    shard(2, 5, "n0", "n1");
    nodesWith(100, 100);

    memory.reported(
        Map.of("n1", new SpaceReport(Map.of(0, 96L, 1, 3L, 2, 1L), Set.of(1, 2), false)));

    assertThat(IntStream.range(0, 3).mapToObj(memory::room))
        .containsExactly(Room.FULL, Room.FREE, Room.FREE);
  }

  @Test
  void fullDiskLeavesNoRoomInAnEngine() {
    inEngine(0, 1, "n0", "n1");
    memory.diskIsFull(true);
    nodesWith(100, 100);
    assertThat(memory.roomWithoutEviction(0)).isEqualTo(Room.DISK_FULL);
  }

  @Test
  void listenerHearsOfAHeapThatGetsFullAndOfEachChangeOfTheDisk() {
    AtomicInteger calls = new AtomicInteger();
    memory.onShortage(calls::incrementAndGet);
    DataMemory.Share share = shard(0, 99, "n0");
    memory.diskIsFull(false);
    assertThat(calls).hasValue(0);
    share.changed(1);
    share.changed(1);
    assertThat(calls).hasValue(1);
    memory.diskIsFull(true);
    memory.diskIsFull(true);
    memory.diskIsFull(false);
    assertThat(calls).hasValue(3);
  }

  @Test
  void listenerHearsOfAHeapThatIsFarFromFullAgain() {
    DataMemory.Share share = shard(0, 100, "n0");
    AtomicInteger calls = new AtomicInteger();
    memory.onShortage(calls::incrementAndGet);

    share.changed(-10);
    assertThat(calls).hasValue(0);
    share.changed(-40);
    share.changed(-1);
    assertThat(calls).hasValue(1);
  }

  @Test
  void isFullAtItsLimitUntilSomethingIsDeleted() {
    DataMemory.Share share = shard(0, 99, "n0");
    assertThat(isFull(0)).isFalse();
    assertThat(memory.shortage()).isEqualTo(SpaceReport.NONE);
    share.changed(1);
    assertThat(isFull(0)).isTrue();
    assertThat(memory.shortage().heap()).isEqualTo(Map.of(0, 100L));
    share.changed(-1);
    assertThat(isFull(0)).isFalse();
  }

  @Test
  void replicaWithTheLeastMemorySetsTheLimit() {
    shard(0, 30, "n0", "n1");
    shard(1, 20, "n0", "n1");
    nodesWith(100, 50);
    assertThat(memory.nodesThatLack(Room.FULL, 0)).containsExactly("n1");
    assertThat(isFull(1)).isTrue();
    nodesWith(100, 200);
    assertThat(isFull(0)).isFalse();
  }

  @Test
  void smallNodeLimitsOnlyItsOwnShardsByItsOwnData() {
    shard(0, 70, "n0");
    DataMemory.Share shared = shard(1, 9, "n0", "n1");
    nodesWith(100, 10);
    assertThat(isFull(0)).isFalse();
    assertThat(isFull(1)).isFalse();

    shared.changed(1);

    assertThat(isFull(0)).isFalse();
    assertThat(isFull(1)).isTrue();
  }

  @Test
  void fullNodeDoesNotLimitAShardThatIsElsewhere() {
    shard(0, 100, "n0");
    shard(1, 0, "n1");
    nodesWith(100, 100);

    assertThat(isFull(0)).isTrue();
    assertThat(isFull(1)).isFalse();
  }

  @Test
  void reportOfAFullReplicaCountsForTheShardsThatThisNodeLacks() {
    DataMemory.Share shared = shard(0, 10, "n0", "n1");
    shard(1, 10, "n0");
    nodesWith(100, 100);

    memory.reported(Map.of("n1", new SpaceReport(Map.of(0, 10L, 2, 90L), Set.of(), false)));
    assertThat(isFull(0)).isTrue();
    assertThat(isFull(1)).isFalse();

    shared.changed(-1);
    assertThat(isFull(0)).as("after a deletion, before the next report").isFalse();
  }
}
