package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusTest {
  @Test
  void zeroNamesAClustersOnlyShard() {
    var first = new Status.Shard(1024, Optional.empty(), 1, 1, List.of());
    var second = new Status.Shard(1025, Optional.empty(), 1, 1, List.of());
    var single = new Status.Cluster(List.of(), List.of(first));

    assertThat(single.shard(0)).isEqualTo(first);
    assertThat(single.shard(1).term()).isZero();
    assertThat(single.exactShard(0).term()).isZero();
    assertThat(new Status.Cluster(List.of(), List.of(first, second)).shard(0).term()).isZero();
  }
}
