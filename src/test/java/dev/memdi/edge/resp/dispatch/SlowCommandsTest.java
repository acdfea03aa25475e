package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.resp.dispatch.SlowCommands.Kind;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlowCommandsTest {
  private final SlowCommands slow = new SlowCommands();

  private void log(Kind kind, int times) {
    for (int i = 0; i < times; i++) {
      slow.log(0, 20_000_000, kind, () -> null);
    }
  }

  @Test
  void aCrowdThatMayHaveWaitedDisplacesOnlyItsLike() {
    slow.slowMicros = 10_000;
    slow.length = 4;

    log(Kind.EXECUTION, 2);
    slow.log(0, 5_000_000_000L, Kind.WHOLE, () -> null);
    log(Kind.WAITING, 200);
    log(Kind.WHOLE, 200);

    assertThat(slow.entries()).extracting(SlowCommands.Entry::id).containsExactly(402L, 2L, 1L, 0L);
    assertThat(slow.waits()).hasSize(4);
  }

  @Test
  void aCrowdGetsOneWarning() {
    assertThat(LongStream.of(100, 100, 109, 110).mapToObj(at -> slow.mayWarn("scan", at)))
        .containsExactly(true, false, false, true);
    assertThat(slow.mayWarn("keys", 110)).isTrue();
  }
}
