package dev.memdi.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Refusal;
import dev.memdi.api.WriteBounds;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitSizeTest {
  @Test
  void partsOfACommitMustFitIntoOneMessage() {
    WriteBounds bounds = new WriteBounds(1000, 10_000, 1 << 30, WriteBounds.Room.FREE);
    CommitSize size =
        new CommitSize(
            new CoordinatorLimits(10_000, Duration.ofSeconds(1)), bounds, 0, () -> 1 << 30);
    size.add(10_000);

    assertThatThrownBy(() -> size.add(1)).isInstanceOf(CommitSize.Exceeded.class);
  }

  @Test
  void onlyLargeCommitsAreRefusedWhileOthersHoldTheHeap() {
    WriteBounds bounds = new WriteBounds(1000, 16_000, 1 << 30, WriteBounds.Room.FREE);
    CommitSize size =
        new CommitSize(new CoordinatorLimits(16_000, Duration.ofSeconds(1)), bounds, 0, () -> 0);
    size.add(2000);

    assertThatThrownBy(() -> size.add(1))
        .isInstanceOfSatisfying(
            CommitSize.Exceeded.class,
            e -> assertThat(e.refusal()).isInstanceOf(Refusal.TooLarge.class));
  }
}
