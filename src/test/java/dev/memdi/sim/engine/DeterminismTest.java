package dev.memdi.sim.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DeterminismTest {
  private static final QuorumScenario SCENARIO =
      new QuorumScenario(QuorumScenario.MAJORITY, 200).with(FaultPlan.of(Duration.ofSeconds(5)));

  @Test
  void oneSeedGivesTheSameTraceLineByLine() {
    RunTrace first = RunTrace.ofLines();
    RunTrace second = RunTrace.ofLines();

    var result = SCENARIO.run(7, first);
    var again = SCENARIO.run(7, second);

    assertThat(first.lines()).hasSizeGreaterThan(1000);
    assertThat(second.lines()).isEqualTo(first.lines());
    assertThat(second.dump()).isEqualTo(first.dump());
    assertThat(again).isEqualTo(result);
  }

  @Test
  @Tag("long")
  void otherSeedsGiveOtherTraces() {
    List<String> hashes = LongStream.range(0, 20).mapToObj(DeterminismTest::hash).toList();

    assertThat(hashes).doesNotHaveDuplicates();
  }

  @Test
  void keepingLinesDoesNotChangeTheHash() {
    RunTrace lines = RunTrace.ofLines();
    RunTrace lastLines = RunTrace.ofLastLines(10);

    SCENARIO.run(3, lines);
    SCENARIO.run(3, lastLines);

    assertThat(lines.hash()).isEqualTo(hash(3)).isEqualTo(lastLines.hash());
    assertThat(lastLines.lines())
        .isEqualTo(lines.lines().subList(lines.lines().size() - 10, lines.lines().size()));
  }

  @Test
  void anotherThreadGivesTheSameTrace() throws Exception {
    CompletableFuture<String> there = new CompletableFuture<>();
    Thread.ofPlatform().start(() -> there.complete(hash(42))).join();

    assertThat(there).isCompletedWithValue(hash(42));
  }

  static String hash(long seed) {
    RunTrace trace = RunTrace.ofHash();
    SCENARIO.run(seed, trace);
    return trace.hash();
  }
}
