package dev.memdi.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.ClusterView;
import dev.memdi.api.Sickness;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.maintenance.LagLimit;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The voter b may lag by 16 entries of 1 KiB, beside its next one. */
class LagLimitTest {
  private static final int KIB = 1 << 10;
  private static final long ANY = Long.MAX_VALUE / KIB;

  private final LagLimit limit = new LagLimit(0);
  private final Subject leader = Subject.leader("b", "c");
  private String lagging = "b";

  private void write(int entries) {
    for (int i = 0; i < entries; i++) {
      leader.propose("x".repeat(KIB - 48)); // with the overhead of its entry
      leader.persisted().acknowledged("c");
      var _ = roomKib();
    }
  }

  private void acknowledges(int entries) {
    leader.acknowledged(lagging, leader.progress(lagging).match() + entries);
  }

  private long roomKib() {
    Progress it = leader.progress(lagging);
    RaftCore core = leader.core;
    limit.begin(core);
    var _ = limit.review(core, Given.id(lagging), it, core.log()::bytesAfter, 16 * KIB, leader.now);
    return limit.room() / KIB;
  }

  @Test
  void writesGetWhatAVoterAtTheLimitAcknowledges() {
    write(9);
    assertThat(roomKib()).isEqualTo(ANY);
    write(9);
    assertThat(roomKib()).isZero();

    acknowledges(4);

    assertThat(roomKib()).isEqualTo(3);
  }

  @Test
  void sickVoterSlowsNobodyAndGainsOnTheWritesOnceItIsWell() {
    write(18);
    limit.viewChanged(ClusterView.EMPTY.withSick(Map.of("b", Sickness.SLOW_DISK)));
    write(40);
    assertThat(roomKib()).isEqualTo(ANY);

    limit.viewChanged(ClusterView.EMPTY);
    assertThat(roomKib()).isEqualTo(8);
    write(8);
    acknowledges(10);
    assertThat(roomKib()).isEqualTo(5);
  }

  @Test
  void silentVoterSlowsNobody() {
    write(18);

    leader.after(leader.core.parameters().quorumNanos() / 1_000_000);

    assertThat(roomKib()).isEqualTo(ANY);
  }

  @Test
  void voterThatAnswersWithoutProgressSlowsNobodyUntilItMakesSome() {
    write(18);
    for (int i = 0; i < 4; i++) {
      assertThat(roomKib()).isZero();
      leader.after(leader.core.parameters().quorumNanos() / 1_000_000);
      acknowledges(0);
    }
    assertThat(roomKib()).isEqualTo(ANY);

    acknowledges(2);

    assertThat(roomKib()).isEqualTo(9);
  }

  @Test
  void writesThatOutrunAVoterWaitLongerOnlyIfItMakesProgress() {
    write(27);
    assertThat(limit.doublings()).isZero();

    acknowledges(1);
    assertThat(roomKib()).isNegative();

    assertThat(limit.doublings()).isEqualTo(2);
  }

  @Test
  void writesThatOutrunALearnerByTheLimitWaitLongerUntilItIsPromoted() {
    leader.tell(new Input.Change(new MembershipChange.AddLearner(Given.peer("d"))));
    lagging = "d";
    acknowledges(2);
    write(27);
    acknowledges(1);
    write(1);
    assertThat(limit.doublings()).isZero();

    write(12);
    assertThat(limit.doublings()).isOne();

    acknowledges(30);
    write(1);
    assertThat(limit.doublings()).isOne();
  }
}
