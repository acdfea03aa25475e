package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.store.capacity.DataMemory;
import java.io.File;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReserveTest {
  @Test
  void fileGivesItsSpaceToTheJournalWhileTheDiskIsFull(@TempDir File directory) {
    DataMemory memory = new DataMemory(100);
    memory.viewChanged(ClusterView.EMPTY);
    LogReserve reserve = new LogReserve(directory, 1000, memory);
    File file = new File(directory, "reserve");

    reserve.judge(3500);
    reserve.judge(1000);
    assertThat(file).hasSize(2500);
    assertThat(memory.shortage().logIsFull()).isFalse();

    reserve.judge(999);
    reserve.judge(999 + 2500);
    reserve.judge(4499);
    assertThat(file).as("its own space does not end the shortage").doesNotExist();
    assertThat(memory.shortage().logIsFull()).isTrue();

    reserve.judge(4500);
    assertThat(file).hasSize(2500);
    assertThat(memory.shortage().logIsFull()).isFalse();
  }
}
