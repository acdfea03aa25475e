package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.ClientSession;
import dev.memdi.api.Consistency;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.RequestOptions;
import dev.memdi.client.protocol.SessionTicket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WriteSessionsTest {
  private static final RequestOptions OPTIONS =
      new RequestOptions(
          Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5), /* waits= */ false);

  private final AtomicLong wallMillis = new AtomicLong(1_000);
  private final WriteSessions sessions = new WriteSessions(wallMillis::get, 0);

  private void offer(long session, Duration now) {
    SessionTicket ticket = new SessionTicket(session, 1);
    sessions.offered(
        new ClusterMap(
            "",
            OPTIONS,
            1,
            1,
            "a",
            List.of(),
            List.of(),
            Optional.of(ticket),
            false,
            Optional.empty()),
        now.toNanos());
  }

  private Optional<Long> used(Duration now) {
    return sessions.get(now.toNanos()).map(session -> session.ticket().session());
  }

  @Test
  void anotherSessionFollowsInTime() {
    Duration renewal = ClientSession.USED_FOR.multipliedBy(4).dividedBy(5);
    assertThat(used(Duration.ZERO)).isEmpty();
    assertThat(sessions.isDue(0)).isTrue();
    assertThat(sessions.isDue(1)).as("the answer is under way").isFalse();
    offer(-1, Duration.ZERO);
    offer(-2, Duration.ofSeconds(1));
    assertThat(used(Duration.ofSeconds(2))).contains(-1L);
    assertThat(sessions.isDue(renewal.toNanos() - 1)).isFalse();
    assertThat(sessions.isDue(renewal.toNanos())).isTrue();
    offer(-3, renewal);
    assertThat(used(renewal)).contains(-3L);
  }

  @Test
  void clientWithoutASessionSeldomAsksForOne() {
    offerNone(List.of("a", ""), false);
    assertThat(sessions.isDue(Duration.ofSeconds(59).toNanos())).isFalse();
    assertThat(sessions.isDue(Duration.ofMinutes(1).toNanos())).isTrue();
  }

  @Test
  void clientSoonAsksAgainIfItsNodeIsStarting() {
    offerNone(List.of("", ""), false);
    assertThat(sessions.isDue(Duration.ofMillis(999).toNanos())).isFalse();
    assertThat(sessions.isDue(Duration.ofSeconds(1).toNanos())).isTrue();

    offerNone(List.of("", ""), true);
    assertThat(sessions.isDue(Duration.ofSeconds(59).toNanos())).as("leaderless").isFalse();
  }

  private void offerNone(List<String> leaders, boolean leaderless) {
    sessions.offered(
        new ClusterMap(
            "",
            OPTIONS,
            1,
            1,
            "a",
            List.of(),
            leaders,
            Optional.empty(),
            leaderless,
            Optional.empty()),
        0);
  }

  @Test
  void rejectedSessionIsReplacedAfterAPause() {
    offer(-1, Duration.ZERO);
    sessions.get(0).orElseThrow().reject();
    assertThat(used(Duration.ZERO)).isEmpty();
    assertThat(sessions.isDue(0)).isFalse();
    assertThat(sessions.isDue(Duration.ofMinutes(1).toNanos())).isTrue();
    offer(-2, Duration.ofMinutes(1));
    assertThat(used(Duration.ofMinutes(1))).contains(-2L);
  }

  /** One write waits for its shard, and many others are done meanwhile. */
  @Test
  void anotherSessionFollowsBeforeNumbersRunOut() {
    offer(-1, Duration.ZERO);
    WriteSession first = sessions.get(0).orElseThrow();
    for (int i = 0; i < WriteSession.MAX / 2; i++) {
      assertThat(sessions.isDue(0)).isFalse();
      long number = first.take();
      if (number > 1) {
        first.end(number);
      }
    }
    assertThat(sessions.isDue(0)).isTrue();
    assertThat(used(Duration.ZERO)).as("until then").contains(-1L);
    offer(-2, Duration.ZERO);
    assertThat(used(Duration.ZERO)).contains(-2L);
  }

  @Test
  void sleepOfTheMachineCounts() {
    offer(-1, Duration.ZERO);
    wallMillis.addAndGet(ClientSession.USED_FOR.toMillis());
    assertThat(used(Duration.ofSeconds(1))).isEmpty();
  }
}
