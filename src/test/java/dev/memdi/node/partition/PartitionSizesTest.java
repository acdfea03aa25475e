package dev.memdi.node.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.LeaderlessKeyspace;
import org.junit.jupiter.api.Test;

class PartitionSizesTest {
  private final PartitionSizes sizes = new PartitionSizes();

  private void areElsewhere(int partitions) {
    for (int i = 0; i < partitions; i++) {
      sizes.isElsewhere(i, true);
    }
  }

  @Test
  void partitionsElsewhereAreTakenToBeLikeThoseHere() {
    sizes.changed(10, 100);
    areElsewhere(LeaderlessKeyspace.PARTITIONS / 2);
    assertThat(sizes.sum().keys()).isEqualTo(20);
  }

  @Test
  void whatIsLeftOnANodeWithoutPartitionsCountsOnce() {
    sizes.changed(10, 100);
    areElsewhere(LeaderlessKeyspace.PARTITIONS);
    assertThat(sizes.sum().keys()).isEqualTo(10);
  }
}
