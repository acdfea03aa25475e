package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.transport.ProbeConnection.Event;
import dev.memdi.cluster.transport.ProbeConnection.Failure;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

class MemberSeedsTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 2);
  private static final Address C = new Address("c", 3);
  private static final Event THERE = new Event.Opened();

  private final MemberSeeds members = new MemberSeeds();

  @BeforeEach
  void cIsInACluster() {
    members.hear(new MembershipProbe.Answer(C, true));
  }

  private void probed(Event c) {
    members.probed(Map.of(B, THERE, C, c));
  }

  /** If one probe were enough to forget it, the first seed would start a cluster with {@code b}. */
  @ParameterizedTest
  @EnumSource(mode = Mode.EXCLUDE, names = "REFUSED")
  void silentSeedIsStillInItsCluster(Failure failure) {
    probed(new Event.Failed(failure));

    assertThat(members.all()).containsExactly(C);
    assertThat(
            new Bootstrap(A, List.of(A, B, C), 3, Duration.ofSeconds(20))
                .ask(
                    Map.of(B, THERE, C, new Event.Failed(failure)),
                    members.all(),
                    Duration.ofHours(1)))
        .doesNotContain(A);
    assertThat(members.text()).contains("[c:3]", "if c:3 is gone for good, restart this node");
  }

  @Test
  void seedThatClosesConnectionsIsStillInItsCluster() {
    probed(new Event.Lost());

    assertThat(members.all()).containsExactly(C);
  }

  @Test
  void seedWhoseProcessEndedIsInNone() {
    probed(new Event.Failed(Failure.REFUSED));

    assertThat(members.all()).isEmpty();
  }

  /** A node outside of a cluster does not know whether that has silent members. */
  @Test
  void adviceClaimsNoSilentNodes() {
    probed(THERE);

    assertThat(members.text()).contains("busy", "memdi status").doesNotContain("silent nodes");
  }

  @Test
  void latestWordOfASeedCounts() {
    probed(THERE);
    assertThat(members.text()).contains("[c:3]").doesNotContain("gone for good");

    members.hear(new MembershipProbe.Answer(C, false));
    assertThat(members.all()).isEmpty();
    assertThat(members.text()).isEmpty();
  }
}
