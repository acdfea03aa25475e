package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterSearchTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 1);
  private static final Duration STEADY = Duration.ofSeconds(5);

  private final ClusterSearch search = new ClusterSearch(new Formation(A, 2, STEADY, false));

  /** An operator reads it when the next round has begun. */
  @Test
  void saysWhatTheAnswersToTheLastRoundLacked() {
    search.remembers(FormerCluster.NONE);
    search.found("registry", List.of(A, B), Duration.ZERO);
    search.next(Duration.ZERO);
    search.found("registry", List.of(A, B), STEADY);
    int round = search.next(STEADY).number();

    assertThat(search.obstacle()).hasValueSatisfying(why -> assertThat(why).contains("b:1 does"));

    Answer answer =
        new Answer(Standing.FREE, List.of(A, B), Duration.ofSeconds(1), FormerCluster.NONE, false);
    search.answered(round, B, answer);
    search.next(STEADY);

    assertThat(search.obstacle()).hasValue("b:1 has found the same nodes only for a moment");
  }

  /** A journal on a slow disk takes minutes. */
  @Test
  void nodeDoesNotCountUntilItHasReadItsDisk() {
    search.found("registry", List.of(A, B), Duration.ZERO);
    search.found("registry", List.of(A, B), STEADY);
    assertThat(search.own(STEADY).standing()).isEqualTo(Standing.READING);
    assertThat(begins()).isFalse();
    assertThat(search.obstacle())
        .hasValueSatisfying(why -> assertThat(why).contains("this node still reads"));

    search.remembers(FormerCluster.NONE);
    assertThat(search.own(STEADY).standing()).isEqualTo(Standing.FREE);
    assertThat(begins()).isTrue();
  }

  private boolean begins() {
    Answer other = new Answer(Standing.FREE, List.of(A, B), STEADY, FormerCluster.NONE, false);
    search.answered(search.next(STEADY).number(), B, other);
    return search.next(STEADY).begins();
  }
}
