package dev.memdi.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.store.capacity.DataMemory;
import java.io.File;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogReserveTest {
  @Test
  void diskIsFullUntilTheDeletedReserveFitsAgain(@TempDir File directory) {
    DataMemory memory = new DataMemory(100);
    memory.viewChanged(ClusterView.EMPTY);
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
