package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ForeignNodesTest {
  private static final Address A = new Address("a", 1);
  private static final Address B = new Address("b", 1);

  private final ForeignNodes foreignNodes = new ForeignNodes();

  private Optional<String> report(int second, Address... nodes) {
    return foreignNodes.report(List.of(nodes), Duration.ofSeconds(second));
  }

  @Test
  void reportsNodesThatStayOutOfTheCluster() {
    assertThat(report(0, A)).isEmpty();
    assertThat(report(29, A, B)).isEmpty();
    assertThat(report(30, A, B).orElseThrow()).startsWith("[a:1]:");
    assertThat(report(60, A, B)).isEmpty();
    assertThat(report(330, A, B).orElseThrow()).startsWith("[a:1, b:1]:");
  }

  @Test
  void forgetsNodesThatHaveJoined() {
    report(0, A);
    report(20);

    assertThat(report(40, A)).isEmpty();
  }
}
