package dev.memdi.store.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LargeDocumentPermitTest {
  @Test
  void onlyLargeDocumentsWaitForEachOther() throws InterruptedException {
    Thread large;
    try (var permit = new LargeDocumentPermit()) {
      permit.reading(LargeDocumentPermit.LARGE_BYTES);
      permit.reading(1);
      permit.reading(1);
      assertThat(read(LargeDocumentPermit.LARGE_BYTES).join(Duration.ofSeconds(30))).isTrue();
      large = read(LargeDocumentPermit.LARGE_BYTES + 1);
      while (large.isAlive() && large.getState() != Thread.State.WAITING) {
        Thread.onSpinWait();
      }
      assertThat(large.isAlive()).isTrue();
    }
    assertThat(large.join(Duration.ofSeconds(30))).isTrue();
  }

  private static Thread read(int bytes) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (var permit = new LargeDocumentPermit()) {
            permit.reading(bytes);
          }
        });
  }
}
