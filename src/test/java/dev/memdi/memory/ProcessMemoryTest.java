package dev.memdi.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProcessMemoryTest {
  private static ProcessMemory mib(long total, long heap) {
    return new ProcessMemory(total << 20, heap << 20);
  }

  @Test
  void directMemoryGetsWhatTheHeapLeaves() {
    assertThat(mib(16384, 11468).directBytes() >> 20).isEqualTo(4716);
    assertThat(mib(2048, 1434).directBytes() >> 20).as("enough for the clients").isEqualTo(550);
    assertThat(mib(16384, 256).directBytes() >> 20).isEqualTo(256);
  }

  @Test
  void repliesAndMessagesFitBesideAHeapThatFillsItsContainer() {
    ProcessMemory container = mib(4096, 3441);
    var rules =
        new MemoryRules(container.heap(), 1704L << 20, MemoryRules.NO_CAP, container.replyBytes());

    assertThat(rules.limit(Use.REPLIES, 0, _ -> 0) >> 20).isEqualTo(123);
    assertThat(rules.beside(1704L << 20, 1 << 20).replies()).isEqualTo(rules.replies());
    assertThat(mib(16384, 4096).replyBytes()).as("on a machine").isGreaterThan(4096L << 20);
    assertThat(mib(1024, 716).replyBytes() >> 20).as("at least").isEqualTo(64);
  }

  @Test
  void engineGetsOnlyTheMemoryThatTheHeapLeaves() {
    assertThat(mib(4096, 2867).engineBytes(256 << 20) >> 20).isEqualTo(256);
    assertThat(mib(2048, 1434).engineBytes(256 << 20) >> 20).isEqualTo(234);
    assertThat(mib(4096, 3441).engineBytes(256 << 20) >> 20).as("at least").isEqualTo(64);
    assertThat(mib(4096, 3441).engineBytes(8 << 20) >> 20).isEqualTo(8);
  }

  @Test
  void warningNamesAHeapThatFitsBesideTheEngine() {
    assertThat(mib(1024, 716).warningFor(256 << 20).orElseThrow()).endsWith("to 504 MiB");
    assertThat(mib(1024, 504).warningFor(256 << 20)).isEmpty();
    assertThat(mib(2048, 1434).warningFor(256 << 20)).isPresent();
  }
}
