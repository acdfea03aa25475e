package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Changes;
import dev.memdi.client.protocol.ChangesQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchProgressTest {
  private static final Bytes PREFIX = Bytes.utf8("k");

  private final WatchProgress progress = new WatchProgress(2, PREFIX);

  private static Changes page(long from, long next, boolean gap) {
    return new Changes(7, from, next, gap, List.of());
  }

  @Test
  void watchStartsAtThePresentOfEachShard() {
    assertThat(progress.question(0))
        .isEqualTo(new ChangesQuestion(0, ChangesQuestion.UNKNOWN, PREFIX, 0, 2));
    assertThat(progress.advance(0, page(5, 5, false))).isEmpty();
    assertThat(progress.question(0)).isEqualTo(new ChangesQuestion(0, 7, PREFIX, 5, 2));
    assertThat(progress.isKnown()).isFalse();
    assertThat(progress.advance(1, page(0, 0, false))).as("nobody has answered").isEmpty();
    assertThat(progress.isKnown()).isFalse();
    assertThat(progress.advance(1, page(1, 1, false))).isEmpty();
    assertThat(progress.isKnown()).isTrue();
  }

  @Test
  void watchContinuesBehindWhatItHasSeen() {
    progress.advance(0, page(5, 5, false));
    assertThat(progress.advance(0, page(5, 9, false))).isEmpty();
    assertThat(progress.question(0).from()).isEqualTo(9);
    assertThat(progress.advance(0, page(9, 3, false))).as("a copy that is behind").isEmpty();
    assertThat(progress.question(0).from()).isEqualTo(9);
  }

  @Test
  void gapTellsWhatIsMissing() {
    progress.advance(0, page(5, 5, false));
    assertThat(progress.advance(0, page(20, 30, true))).contains(new Changes.Gap(7, 5, 20));
    assertThat(progress.question(0).from()).isEqualTo(30);
    assertThat(progress.advance(0, page(4, 4, true)))
        .as("the shard has lost its memory")
        .contains(new Changes.Gap(7, 30, 4));
    assertThat(progress.question(0).from()).isEqualTo(4);
  }
}
