package dev.memdi.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnHostNameTest {
  private final List<String> asked = new ArrayList<>();
  private Duration passed = Duration.ZERO;
  private Duration knownAfter = Duration.ZERO;

  private final OwnHostName name =
      new OwnHostName(this::isKnown, new PassingClock(), pause -> passed = passed.plus(pause));

  private final class PassingClock implements Clock {
    @Override
    public long nanos() {
      return passed.toNanos();
    }

    @Override
    public long epochMillis() {
      return 0;
    }
  }

  private boolean isKnown(String host) {
    asked.add(host);
    return passed.compareTo(knownAfter) >= 0;
  }

  @Test
  void aNameThatIsKnownIsNotWaitedFor() {
    name.await("n1.memdi");

    assertThat(asked).containsExactly("n1.memdi");
    assertThat(passed).isZero();
  }

  @Test
  void waitsUntilTheNameServiceKnowsIt() {
    knownAfter = Duration.ofSeconds(20);

    name.await("n1.memdi");

    assertThat(passed).isEqualTo(knownAfter);
  }

  @Test
  void waitsNoLongerThanAMinute() {
    knownAfter = Duration.ofDays(1);

    name.await("n1.memdi");

    assertThat(passed).isEqualTo(Duration.ofMinutes(1));
  }
}
