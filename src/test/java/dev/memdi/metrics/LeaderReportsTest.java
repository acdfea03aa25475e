package dev.memdi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.placement.core.ShardReport;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.Role;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a leader reports to the balancer. */
class LeaderReportsTest {
  private final LeaderReports reports = new LeaderReports(0);
  private final CopyingLeader leader = new CopyingLeader();

  @BeforeEach
  void lead() {
    leader.beginToCopy();
  }

  /** In each second the learner answers the heartbeat, and has as many chunks more. */
  private ShardReport afterSeconds(int seconds, int chunks) {
    Optional<ShardReport> report = Optional.empty();
    for (int i = 1; i <= seconds; i++) {
      leader.afterASecond(i * chunks);
      report =
          reports.report(
              leader.core, (Role.Leader) leader.core.role(), Space.NONE, 100L * i, leader.now);
    }
    return report.orElseThrow();
  }

  @Test
  void chunksThatAreSentAgainAndAgainAreNoProgress() {
    assertThat(afterSeconds(60, 0).idleMillis()).isGreaterThan(50_000);
  }

  @Test
  void chunksThatArriveAreProgress() {
    assertThat(afterSeconds(60, 1).idleMillis()).isLessThan(2_000);
  }

  @Test
  void loadIsTheRequestsPerSecond() {
    ShardReport report = afterSeconds(40, 1);

    assertThat(report.load()).isEqualTo(100);
    assertThat(report.isLoadSteady()).isTrue();
  }

  @Test
  void loadOfANewLeaderIsNotSteady() {
    assertThat(afterSeconds(20, 1).isLoadSteady()).isFalse();
  }
}
