package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.WriteBounds;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitsTest {
  private static Limits of(long heapMiB, String settings) {
    Config config =
        ConfigFactory.parseString("memdi.limits {" + settings + "}")
            .withFallback(ConfigFactory.defaultReference());
    Problems problems = new Problems(config);
    Limits limits = Limits.read(new ConfigReader(config, problems), heapMiB << 20);
    limits.check(problems);
    problems.throwIfAny();
    return limits;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          64    | ''                                             | 16  | 32   | 32
          256   | ''                                             | 16  | 32   | 74
          6144  | ''                                             | 254 | 679  | 2037
          16384 | ''                                             | 512 | 1024 | 5450
          6144  | memory = "85%"                                 | 76  | 203  | 611
          6144  | value = 1MiB, session-pending-bytes = 2MiB     | 1   | 2    | 2037
          6144  | session-pending-bytes = 20MiB                  | 16  | 20   | 2037
          256   | value = 60MiB, session-pending-bytes = 64MiB   | 60  | 64   | 74
          256   | message = 100MiB, command-memory = "50%"       | 16  | 100  | 112
          """)
  void sizesFollowTheHeap(long heap, String settings, long value, long message, long command) {
    Limits limits = of(heap, settings);

    assertThat(new long[] {limits.value(), limits.message(), limits.commandMemory()})
        .containsExactly(value << 20, message << 20, command << 20);
  }

  private static ClusterView.Node node(String name, long heapMiB, boolean holdsData) {
    return new ClusterView.Node(
        new NodeId(name, 1),
        name,
        Optional.empty(),
        Optional.empty(),
        true,
        false,
        Long.MAX_VALUE,
        false,
        ClusterView.Node.LATEST,
        holdsData,
        of(heapMiB, "").commandMemory());
  }

  @Test
  void otherDefaults() {
    Limits limits = of(256, "");

    assertThat(
            new long[] {
              limits.key(),
              limits.batchOperations(),
              limits.scan(),
              limits.sessionPendingBytes(),
              limits.memory()
            })
        .containsExactly(64 << 10, 1000, 1000, 32 << 20, 112 << 20);
  }

  @Test
  void theSmallestHeapDecides() {
    ClusterView view =
        new ClusterView(List.of(node("a", 6144, true), node("b", 256, true), node("c", 64, false)));

    assertThat(of(64, "").in(view).commandMemory()).isEqualTo(74 << 20);
    assertThat(of(6144, "").in(view).bounds())
        .isEqualTo(new WriteBounds(16 << 20, 32 << 20, 74 << 20, WriteBounds.Room.FREE));
  }

  @Test
  void nodeThatHasNotJoinedKeepsTheLimitsOfTheSmallestHeap() {
    assertThat(of(6144, "").in(ClusterView.EMPTY))
        .extracting(Limits::value, Limits::message)
        .containsExactly(16 << 20, 32L << 20);
    assertThat(of(6144, "value = 60MiB, session-pending-bytes = 64MiB").in(ClusterView.EMPTY))
        .extracting(Limits::value, Limits::message)
        .containsExactly(60 << 20, 64L << 20);
  }
}
