package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaEventsTest {
  private final List<String> published = new ArrayList<>();
  private final ReplicaEvents events =
      new ReplicaEvents(
          List.of("shop"), (channel, text) -> published.add(channel.utf8() + " " + text.utf8()));

  private List<String> after(String primary, Sentinels.Other... replicas) {
    published.clear();
    events.update(new RedisNode(primary, new RedisAddress(primary, 1), 0), List.of(replicas));
    return published;
  }

  private static Sentinels.Other replica(String name, boolean isUp) {
    return new Sentinels.Other(name, new RedisAddress(name, 2), isUp);
  }

  @Test
  void eachChangeOfAReplicaIsAnnouncedOnce() {
    String about = " slave b:2 b 2 @ shop a 1";
    assertThat(after("a", replica("b", true))).containsExactly("+slave" + about);
    assertThat(after("a", replica("b", true))).isEmpty();
    assertThat(after("a", replica("b", false))).containsExactly("+sdown" + about);
    assertThat(after("a", replica("b", false))).isEmpty();
    assertThat(after("a", replica("b", true))).containsExactly("-sdown" + about);
    assertThat(after("a")).containsExactly("+sdown" + about);
    assertThat(after("a")).isEmpty();
    assertThat(after("a", replica("b", true))).containsExactly("+slave" + about);
  }

  @Test
  void newPrimaryGetsAllReplicasAndIsNotReportedAsDown() {
    after("a", replica("b", true), replica("c", true));

    assertThat(after("b", replica("a", false), replica("c", true)))
        .containsExactly(
            "+slave slave a:2 a 2 @ shop b 1",
            "+sdown slave a:2 a 2 @ shop b 1",
            "+slave slave c:2 c 2 @ shop b 1");
  }
}
