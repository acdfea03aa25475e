package dev.memdi.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SendBacklogTest {
  private final SendBacklog backlog = new SendBacklog();

  @Test
  void furtherMessagesDoNotKeepLostOnesCounted() {
    backlog.add(9 << 20);
    assertThat(backlog.isFull(0)).isTrue();
    backlog.add(1 << 20).run();

    assertThat(backlog.isFull(SendBacklog.STUCK_MILLIS)).isFalse();
  }

  @Test
  void scriptsContinueWhileOtherPublishersKeepItFull() {
    backlog.add(9 << 20);
    assertThat(backlog.isTwiceFull(0)).isFalse();
    backlog.add(8 << 20);
    assertThat(backlog.isTwiceFull(0)).isTrue();
  }

  @Test
  void backlogIsFullUntilItsMessagesAreSentOrLost() {
    Runnable sent = backlog.add(9 << 20);
    assertThat(backlog.isFull(0)).isTrue();
    sent.run();
    assertThat(backlog.isFull(1)).isFalse();

    Runnable late = backlog.add(9 << 20);
    assertThat(backlog.isFull(10_000)).isTrue();
    assertThat(backlog.isFull(10_000 + SendBacklog.STUCK_MILLIS)).isFalse();
    late.run();
    backlog.add(9 << 20);
    assertThat(backlog.isFull(20_000)).isTrue();
  }
}
