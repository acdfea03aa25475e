package dev.memdi.routing.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.resharding.ShardGeneration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchPositionsTest {
  private static final ShardGeneration INITIAL = new ShardGeneration(0, 3);

  @Test
  void tokenNamesALaterGenerationWithTheSameCount() {
    ShardGeneration later = new ShardGeneration(1030, 3);
    assertThat(WatchPositions.start(later).token(INITIAL)).isEqualTo("1030-1.1.1");
    assertThat(WatchPositions.parse("1030-1.1.1", INITIAL).orElseThrow().generation())
        .isEqualTo(later);
  }

  @Test
  void aTokenIsReadAsItWasWritten() {
    WatchPositions positions = WatchPositions.start(INITIAL);
    assertThat(positions.advance(1, 42)).isTrue();
    assertThat(positions.token(INITIAL)).isEqualTo("1.42.1");
    assertThat(WatchPositions.parse("1.42.1", INITIAL).orElseThrow().token(INITIAL))
        .isEqualTo("1.42.1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ".",
        "1.2",
        "-1.2.3",
        "1030-",
        "x-1",
        "1030-1-1",
        "12345678901-1",
        "1.2.3.4",
        "1.2.x",
        "1..2",
        "1.2.-3",
        "1.2.0",
        "1.2.1234567890123456789",
        "١.1.1"
      })
  void whatIsNoTokenIsRefused(String text) {
    assertThat(WatchPositions.parse(text, INITIAL)).isEmpty();
  }

  @Test
  void thePresentIsKnownOnceEveryShardAnswered() {
    WatchPositions positions = WatchPositions.present(new ShardGeneration(0, 2));
    assertThat(positions.known()).isFalse();
    positions.advance(0, 5);
    positions.advance(0, 6);
    assertThat(positions.known()).isFalse();
    positions.advance(1, 1);
    assertThat(positions.known()).isTrue();
    assertThat(positions.token(positions.generation())).isEqualTo("6.1");
  }

  @Test
  void aPositionNeverGoesBack() {
    WatchPositions positions = WatchPositions.start(INITIAL);
    positions.advance(0, 9);
    assertThat(positions.advance(0, 3)).isFalse();
    assertThat(positions.of(0)).isEqualTo(9);
  }
}
