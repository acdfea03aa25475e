package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.ViewNodes;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.store.capacity.DataMemory;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReserveTest {
  @Test
  void leaderWithASoundDiskHasAnAllowanceForEachShortageOfItsFollowers(@TempDir File directory) {
    DataMemory memory = new DataMemory(100);
    memory.viewChanged(new ClusterView(Stream.of("a", "b", "c").map(this::node).toList()));
    memory.share(0).heldBy(true, _ -> true);
    memory.share(0).logged(true);
    LogReserve reserve = new LogReserve(directory, 1000, memory);
    var full = new SpaceReport(Map.of(), Set.of(), false, SpaceReport.Loan.NONE, true);

    for (int shortage = 0; shortage < 2; shortage++) {
      memory.reported(Map.of("b", full));
      reserve.judge(10_000);
      memory.reported(Map.of("b", full, "c", full));
      assertThat(memory.takeLogAllowance(200)).isTrue();
      reserve.judge(10_000);
      assertThat(memory.takeLogAllowance(200)).isFalse();
    }
  }

  private ClusterView.Node node(String name) {
    return ViewNodes.of(new NodeId(name, 1), "h:1", true, false);
  }

  @Test
  void diskIsFullUntilTheDeletedReserveFitsAgain(@TempDir File directory) {
    DataMemory memory = new DataMemory(100);
    memory.viewChanged(new ClusterView(List.of(node("a"))));
    LogReserve reserve = new LogReserve(directory, 1000, memory);
    File file = new File(directory, "reserve");

    reserve.judge(4000);
    reserve.judge(1500);
    assertThat(memory.shortage().logIsFull()).isFalse();
    reserve.judge(1499);
    assertThat(memory.shortage().logIsFull()).isTrue();
    assertThat(file).as("another process may still be filling the disk").hasSize(2500);

    assertThat(file.delete()).isTrue();
    reserve.judge(4999);
    assertThat(file).doesNotExist();
    assertThat(memory.shortage().logIsFull()).isTrue();

    reserve.judge(5000);
    assertThat(file).hasSize(2500);
    assertThat(memory.shortage().logIsFull()).isFalse();
  }
}
