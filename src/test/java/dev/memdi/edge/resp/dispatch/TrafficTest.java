package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TrafficTest {
  @Test
  void rateCoversTheLastSampleAlsoAcrossAReset() {
    Traffic traffic = new Traffic();
    traffic.add(10_240);
    traffic.sample(2);
    assertThat(traffic.kibPerSecond()).isEqualTo(5);

    traffic.reset();
    traffic.add(512);
    traffic.sample(1);
    assertThat(traffic.sinceReset()).isEqualTo(512);
    assertThat(traffic.kibPerSecond()).isEqualTo(0.5);
  }
}
