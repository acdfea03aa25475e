package dev.memdi.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.engine.SimEngine;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.table.layered.FlushRules;
import dev.memdi.table.layered.ReplicaStores;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DiskGuardTest {
  private static final long GIB = 1 << 30;

  private final DataMemory memory = new DataMemory(Long.MAX_VALUE);

  private boolean isFull(long free, long reserve) {
    DiskGuard.judge(memory, free, reserve);
    return memory.isDiskFullHere();
  }

  @Test
  void diskIsFullBelowItsReserveAndDeltasCountAsWritten() {
    assertThat(isFull(99, 100)).isTrue();
    assertThat(isFull(100, 100)).isFalse();

    memory.share(0).changed(50);
    assertThat(isFull(100, 100)).as("with data in memory").isFalse();
    SimEngine engine = new SimEngine(new SplittableRandom(1));
    memory.share(0).storedIn(new ReplicaStores("sim", engine, "r", () -> 1, FlushRules.SOUND));
    assertThat(isFull(149, 100)).isTrue();
    assertThat(isFull(150, 100)).isFalse();
  }

  @Test
  void fastWriterGetsLittleOfTheReserveBeforeTheGuardNoticesIt() {
    long free = 100 * GIB;
    while (!isFull(free, 10 * GIB)) {
      free -= DiskGuard.judge(memory, free, 10 * GIB).toMillis() * GIB / 1000;
    }
    assertThat(10 * GIB - free).isLessThanOrEqualTo(GIB / 20);
  }
}
