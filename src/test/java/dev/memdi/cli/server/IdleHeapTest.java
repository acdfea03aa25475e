package dev.memdi.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class IdleHeapTest {
  private static final class CountedHeap implements IdleHeap.Heap {
    private long collections;
    private int givenBack;

    @Override
    public long youngCollections() {
      return collections;
    }

    @Override
    public void releaseMemory() {
      givenBack++;
      collections++;
    }
  }

  private final CountedHeap heap = new CountedHeap();
  private final IdleHeap idle = new IdleHeap(heap);

  private void lookAfter(int collections) {
    heap.collections += collections;
    idle.check();
  }

  @Test
  void releasesMemoryOnceAfterLoadEnds() {
    lookAfter(20);
    lookAfter(20);
    assertThat(heap.givenBack).as("while it is busy").isZero();

    lookAfter(1);
    lookAfter(0);
    assertThat(heap.givenBack).as("a rest that may be short").isZero();

    lookAfter(1);
    assertThat(heap.givenBack).isOne();

    lookAfter(0);
    lookAfter(1);
    assertThat(heap.givenBack).as("a rest that goes on").isOne();
  }

  @Test
  void releasesMemoryAgainAfterTheNextLoad() {
    for (int times = 0; times < 2; times++) {
      lookAfter(20);
      lookAfter(0);
      lookAfter(0);
      lookAfter(0);
    }

    assertThat(heap.givenBack).isEqualTo(2);
  }

  @Test
  void pausesBetweenBurstsDoNotCountAsIdle() {
    for (int times = 0; times < 10; times++) {
      lookAfter(20);
      lookAfter(0);
      lookAfter(0);
    }

    assertThat(heap.givenBack).isZero();
  }

  @Test
  void heartbeatsAloneDoNotCauseACollection() {
    for (int i = 0; i < 14; i++) {
      lookAfter(i % 2);
    }

    assertThat(heap.givenBack).isZero();
  }
}
