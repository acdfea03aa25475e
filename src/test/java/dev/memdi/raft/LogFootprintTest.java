package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Entry;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.core.log.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogFootprintTest {
  private static final int MIB = 1 << 20;

  private final LogFootprint footprint = new LogFootprint(size -> size < MIB ? size : 2 * size);
  private Log log = Log.startingAt(new Log.Base(0, 1, 0, Configuration.NONE));

  @Test
  void largeBurstsCountWithTheirRegionsAmongManySmallOnes() {
    for (int i = 0; i < 300; i++) {
      append(i % 100 == 0 ? MIB : 10);
    }

    assertThat(footprint.perByte(log)).isCloseTo(2, within(0.01));
  }

  @Test
  void compactedAndTruncatedBurstsNoLongerCount() {
    append(MIB);
    append(10);
    append(MIB);

    assertThat(footprint.perByte(log.compactTo(1))).isCloseTo(2, within(0.01));
    assertThat(footprint.perByte(log.compactTo(1).truncateFrom(3))).isEqualTo(1);
  }

  @Test
  void replacedBurstAtMostDoublesTheRest() {
    append(MIB);
    log = log.truncateFrom(1);
    append(10);

    assertThat(footprint.perByte(log)).isLessThanOrEqualTo(2);
  }

  private void append(int bytes) {
    Burst burst = new Burst(1, Bytes.wrap(new byte[bytes]));
    log = log.append(new Entry(1, log.lastIndex() + 1, 0, new Payload.Commands(List.of(burst))));
    var _ = footprint.perByte(log);
  }
}
