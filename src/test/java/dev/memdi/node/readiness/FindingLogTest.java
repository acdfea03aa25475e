package dev.memdi.node.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Finding;
import dev.memdi.api.Finding.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FindingLogTest {
  private static final Finding FULL = new Finding(Kind.MEMORY_FULL, "memory is full");
  private static final Finding ALONE = new Finding(Kind.NO_QUORUM, "no quorum");

  private final List<String> lines = new ArrayList<>();
  private int second;
  private final FindingLog log =
      new FindingLog(
          (level, text) -> lines.add(second + " " + level + " " + text), "orders"::equals);

  /** Reports findings at each poll. */
  private void until(int end, Finding... findings) {
    for (; second < end; second += 10) {
      log.seen(List.of(findings), Duration.ofSeconds(second));
    }
  }

  private static Finding noLeader(String keyspace) {
    return new Finding(Kind.NO_LEADER, "no leader", List.of(keyspace));
  }

  @Test
  void findingIsLoggedWhenItBeginsAndWhenItEnds() {
    until(20, FULL);
    until(40);

    assertThat(lines).containsExactly("0 WARN memory is full", "20 INFO resolved: memory is full");
  }

  @ParameterizedTest
  @EnumSource(names = {"NO_LEADER", "NO_CATALOG", "NO_QUORUM", "REPLAYING", "WRONG_DIRECTORY"})
  void findingOfEveryStartIsLoggedOnlyAfterTwoMinutes(Kind kind) {
    until(200, new Finding(kind, "waits"));

    assertThat(lines).containsExactly("120 WARN waits");
  }

  @Test
  void missingQuorumIsLoggedOnlyIfItLasts() {
    until(200);
    until(210, ALONE);
    until(220);
    until(250, ALONE);

    assertThat(lines).containsExactly("230 WARN no quorum");
  }

  @Test
  void anotherNodeHasTwoMinutesToJoin() {
    until(1000);
    until(1200, new Finding(Kind.NOT_JOINED, "b has not joined"));

    assertThat(lines).containsExactly("1120 WARN b has not joined");
  }

  @Test
  void recoveryIsAdvisedOncePerOutageAfterFiveMinutes() {
    until(1000, noLeader("orders"), new Finding(Kind.NO_CATALOG, "no catalog"));
    until(1010);
    until(1300, noLeader("orders"));
    until(1310);
    until(2000, noLeader("orders"));

    assertThat(lines)
        .filteredOn(line -> line.contains("lost for good"))
        .satisfiesExactly(
            line -> assertThat(line).startsWith("300 WARN a shard").endsWith("memdi salvage"),
            line -> assertThat(line).startsWith("300 WARN the catalog").endsWith("rebuild"),
            line -> assertThat(line).startsWith("1610 WARN a shard"));
  }

  @Test
  void salvageIsNotAdvisedForAKeyspaceInMemory() {
    until(1000, noLeader("cache"));

    assertThat(lines).containsExactly("120 WARN no leader");
  }
}
