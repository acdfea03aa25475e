package dev.memdi.routing.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Caller;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.routing.SlowExecution;
import dev.memdi.testing.LogLines;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated // reads a logger
class LongCommandLogTest {
  private final List<SlowExecution> passedOn = new ArrayList<>();
  private final LongCommandLog log =
      new LongCommandLog(
          new Caller(new Origin("resp", "10.0.0.7"), () -> new User("till", List.of(), Grants.ALL)),
          () -> "default",
          passedOn::add);

  private void ran(long millis, String... words) {
    List<Bytes> all = Stream.of(words).map(Bytes::utf8).toList();
    log.ranSlowly(
        new SlowExecution(words[0].toUpperCase(Locale.ROOT), all, List.of(), millis * 1_000_000));
  }

  @Test
  void aLongCommandIsLoggedWithItsUserAndAddressButWithoutItsArguments() {
    try (LogLines lines = new LogLines(LongCommandLog.class.getName())) {
      ran(999, "sort", "short");
      ran(4300, "eval", "return 1", "0", "secret");
      ran(1000, "fcall", "forged\nline", "0");
      ran(2000, "sort", "secret");

      String rest = " ms in keyspace default, for user till at 10.0.0.7 (resp)";
      assertThat(lines.lines())
          .containsExactly(
              "EVAL of script e0e1f9fabfc9d4800c877a703b823ac0578ff8db ran for 4300" + rest,
              "FCALL forged?line ran for 1000" + rest,
              "SORT ran for 2000" + rest);
      assertThat(passedOn).hasSize(4);
    }
  }
}
