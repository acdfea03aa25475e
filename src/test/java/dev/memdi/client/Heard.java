package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.KeyValues;
import dev.memdi.Subscription;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The messages and the reports of losses of a subscription, in their order. */
record Heard(Subscription subscription, BlockingQueue<String> events) implements AutoCloseable {
  static final String LOST = "(lost)";

  static Heard on(KeyValues store, String channel) {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    return new Heard(store.texts().subscribe(channel, events::add, () -> events.add(LOST)), events);
  }

  String next() throws InterruptedException {
    String next = events.poll(60, TimeUnit.SECONDS);
    assertThat(next).as("the next event of the subscription").isNotNull();
    return next;
  }

  @Override
  public void close() {
    subscription.close();
  }
}
