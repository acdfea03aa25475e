package dev.memdi.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.memdi.testkit.MemdiCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
@Tag("long")
class PartitionedCounterTest {
  @RegisterExtension
  final MemdiCluster memdi = MemdiCluster.ofNodes(3).withSettings("memdi.requests.timeout = 1m");

  @Test
  void majorityCountsWithoutTheLeader() {
    int leader = memdi.leaderOf("visits");
    memdi.isolate(leader);
    assertEquals(1, memdi.keyValues((leader + 1) % 3).texts().increment("visits", 1));

    memdi.heal();
    assertEquals(2, memdi.keyValues(leader).texts().increment("visits", 1));
  }
}
