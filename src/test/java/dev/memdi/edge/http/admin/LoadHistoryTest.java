package dev.memdi.edge.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.admin.json.HistoryJson;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.Status;
import dev.memdi.testing.Usages;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LoadHistoryTest {
  @Test
  void turnsThatAPauseHasMissedAskTheNodesOnce() {
    LoadHistory paused = new LoadHistory();
    long morning = Duration.ofHours(8).toNanos();

    assertThat(paused.takesTurn(0)).isTrue();
    assertThat(LongStream.range(morning, morning + 5_760).filter(paused::takesTurn)).hasSize(1);
    assertThat(paused.takesTurn(morning + Duration.ofSeconds(5).toNanos())).isTrue();
  }

  @Test
  void historyKeepsTheLastTenMinutesWithoutShards() {
    LoadHistory history = new LoadHistory();
    List<NodeUsage.ShardSize> leads = List.of(new NodeUsage.ShardSize(0, 7, 800));
    for (int i = 1; i <= 200; i++) {
      var usage = Usages.idle(new NodeId("n1", 1), new Status.Memory(i, 5000), 0, leads);
      history.add(i * 5_000_000_000L, List.of(usage));
    }

    List<HistoryJson.Sample> samples = history.at(1_001_000_000_000L).samples();
    assertThat(samples).hasSize(120);
    assertThat(samples.getFirst().ageMillis()).isEqualTo(596_000);
    assertThat(samples.getLast().ageMillis()).isEqualTo(1000);
    assertThat(samples.getLast().nodes().getFirst().memory().used()).isEqualTo(200);
    assertThat(samples.getLast().nodes().getFirst().leads()).isEmpty();
  }
}
