package dev.memdi.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotTransferTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "too early, 24, 2400, 100, 0",
    "equal chunks, 25, 2500, 100, 7500",
    "large values came first, 25, 9000, 100, 7500",
    "one large value has just arrived, 25, 5000, 2600, 15000",
    "complete, 100, 9000, 100, 0"
  })
  void estimatesTheRestOfATableOfAHundredChunks(
      String what, int arrived, long bytes, long ofLastChunk, long missing) {
    assertThat(SnapshotTransfer.estimateMissing(arrived, 100, bytes, ofLastChunk))
        .as(what)
        .isEqualTo(missing);
  }
}
