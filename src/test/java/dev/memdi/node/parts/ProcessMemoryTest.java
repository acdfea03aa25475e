package dev.memdi.node.parts;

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
  void warningNamesAHeapThatFitsBesideTheEngine() {
    assertThat(mib(1024, 716).warningFor(256 << 20).orElseThrow()).endsWith("to 504 MiB");
    assertThat(mib(1024, 504).warningFor(256 << 20)).isEmpty();
    assertThat(mib(2048, 1434).warningFor(256 << 20)).isPresent();
  }
}
