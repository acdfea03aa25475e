package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AwaitTest {
  @Test
  void anEmptyDescriptionDoesNotEndTheWait() {
    AtomicInteger polls = new AtomicInteger();

    Await.until("the third poll", () -> Await.unless(polls.incrementAndGet() == 3, ""));

    assertThat(polls).hasValue(3);
  }
}
