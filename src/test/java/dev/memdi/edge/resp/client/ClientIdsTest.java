package dev.memdi.edge.resp.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.NodeId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ClientIdsTest {
  private static final long NOW = 1_800_000_000_000L;

  @Test
  void nodesThatWantTheSameNumberGiveDifferentIds() {
    List<NodeId> all = List.of(new NodeId("a", 4095), new NodeId("b", -1), new NodeId("c", 0));
    assertThat(all.stream().map(node -> new ClientIds().next(node, all, NOW)))
        .doesNotHaveDuplicates();
  }

  @Test
  void idsGrowAndFitADoubleWhateverTheClockDoes() {
    ClientIds ids = new ClientIds();
    NodeId self = new NodeId("a", 7);
    assertThat(
            LongStream.of(NOW, NOW, NOW - 5000, NOW + 1, 10 * NOW)
                .mapToObj(now -> ids.next(self, List.of(), now))
                .toList())
        .doesNotHaveDuplicates()
        .allMatch(id -> id > 0 && id < 1L << 53)
        .satisfies(all -> assertThat(all.subList(0, 4)).isSorted());
  }
}
