package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testkit.MemdiTestKit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@SharesClusters
class EventLoopChoiceTest {
  private static int loopsOf(MemdiTestKit cluster) {
    return cluster.node(0).system().settings().config().getInt(EventLoopChoice.SETTING);
  }

  @Test
  void ownNodeHasTheLoopsOfItsTestClass() {
    try (MemdiTestKit own = MemdiTestKit.start(1)) {
      assertThat(loopsOf(own)).isEqualTo(EventLoopChoice.of("EventLoopChoiceTest"));
    }
  }

  @Test
  void oneSharedClusterHasFourLoopsWithEverySeed() {
    List<Integer> loops =
        List.of(loopsOf(SharedClusters.oneNode()), loopsOf(SharedClusters.threeNodes().nodes()));

    assertThat(loops)
        .containsExactlyInAnyOrder(
            Integer.getInteger("test.loops", 1), Integer.getInteger("test.loops", 4));
  }
}
