package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.transport.ProbeConnection.Event;
import dev.memdi.cluster.transport.ProbeConnection.Failure;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SeedReportTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 2);
  private static final Address C = new Address("c", 3);

  @Test
  void namesTheSeedsThatDoNotAnswerAndWhatToDo() {
    SeedReport report = new SeedReport(B, List.of(A, B, C));

    assertThat(
            report.text(
                false,
                Duration.ofMillis(5100),
                Map.of(A, new Event.Failed(Failure.REFUSED), C, new Event.Opened()),
                Set.of()))
        .isEqualTo(
            """
            this node, b:2, has been waiting to join for 5 s; memdi.cluster.seeds:
              a:1 (the first, which starts a new cluster): connection refused; start that node, or correct the list
              c:3: accepts connections, but has reported no cluster yet; it is starting or busy, or can't reach this node at b:2 (memdi.cluster.host, port)\
            """);
  }

  @Test
  void seedThatIsInAClusterIsNotBlamed() {
    SeedReport report = new SeedReport(B, List.of(A, B));

    assertThat(report.text(false, Duration.ofSeconds(5), Map.of(A, new Event.Opened()), Set.of(A)))
        .endsWith(": answers, and is in a cluster");
  }

  @Test
  void firstSeedThatIsAloneSaysSo() {
    SeedReport report = new SeedReport(A, List.of(A, B, C));

    assertThat(
            report.text(
                true,
                Duration.ofSeconds(10),
                Map.of(B, new Event.Failed(Failure.UNRESOLVED), C, new Event.Opened()),
                Set.of()))
        .isEqualTo(
            """
            this node, a:1, has been alone for 10 s; memdi.cluster.seeds:
              b:2: the host name can't be resolved; correct the list, or the name service
              c:3: answers, but is not in the same cluster yet; if it stays in another one, restart this node\
            """);
  }

  @Test
  void aNodeThatIsNoSeedWaitsForAllOfThem() {
    assertThat(new SeedReport(C, List.of(A, B)).others()).containsExactly(A, B);
  }
}
