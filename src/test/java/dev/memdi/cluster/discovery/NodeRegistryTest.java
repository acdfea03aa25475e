package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.discovery.NodeRegistry.Entry;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeRegistryTest {
  private static final Entry A = new Entry("a", new Address("a", 1), Optional.empty(), "");
  private static final Entry B = new Entry("b", new Address("b", 1), Optional.of("b:1"), "");

  private static Duration seconds(int seconds) {
    return Duration.ofSeconds(seconds);
  }

  @Test
  void removesANodeAfterThreeMissedReports() {
    NodeRegistry registry = new NodeRegistry(List::of);
    registry.report(B, seconds(0));
    registry.report(A, seconds(0));

    assertThat(registry.list(seconds(2))).containsExactly(A, B);
    assertThat(registry.list(seconds(3))).containsExactly(B);
    assertThat(registry.list(seconds(9))).isEmpty();
  }

  @Test
  void listsTheNodesOfItsOwnCluster() {
    NodeRegistry registry = new NodeRegistry(() -> List.of(B));
    registry.report(A, seconds(0));
    registry.report(new Entry("b", B.address(), Optional.empty(), ""), seconds(0));

    assertThat(registry.list(seconds(0))).containsExactly(A, B);
  }

  @Test
  void answersAReportWithTheNodesOfTheSameClusterName() {
    NodeRegistry registry = new NodeRegistry(() -> List.of(B));
    Entry named = new Entry("a", new Address("shop", 1), Optional.empty(), "shop");
    registry.report(A, seconds(0));
    registry.report(named, seconds(0));

    assertThat(registry.listFor(A, seconds(0))).containsExactly(A, B);
    assertThat(registry.listFor(named, seconds(0))).containsExactly(named);
    assertThat(registry.list(seconds(0))).hasSize(3);
  }

  @Test
  void acceptsNoEndlessNumberOfNodes() {
    NodeRegistry registry = new NodeRegistry(List::of);
    for (int i = 1; i <= 10_000; i++) {
      registry.report(new Entry("n", new Address("n", i), Optional.empty(), ""), seconds(0));
    }

    assertThat(registry.report(A, seconds(0))).isFalse();
    assertThat(registry.report(A, seconds(4))).isTrue();
  }
}
