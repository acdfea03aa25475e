package dev.memdi;

import dev.memdi.api.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Publishes messages, and subscribes to channels. The channels belong to the cluster, not to a
 * keyspace, and are those of Redis clients at any node. Messages are not stored, and arrive at most
 * once: use {@link Streams} if none may be lost.
 */
public final class PubSub {
  /**
   * A published message.
   *
   * @param pattern the pattern that has matched the channel; empty in a subscription to channels
   */
  public record Message(Bytes channel, Bytes body, Optional<Bytes> pattern) {}

  private final KeyValues store;

  PubSub(KeyValues store) {
    this.store = store;
  }

  /**
   * Publishes a message, and returns the number of subscriptions that match. The messages of one
   * client or embedded node are sent in the order of the calls.
   */
  public CompletionStage<Long> publish(Bytes channel, Bytes body) {
    return store
        .call(List.of(Bytes.utf8("PUBLISH"), channel, body))
        .thenApply(CommandAccess::integer);
  }

  /**
   * Subscribes to channels, on a connection of its own. Reports the messages that are published
   * after the stage has completed, until the {@link Subscription} is closed or ends. A client's
   * subscription moves to another node if its node fails.
   *
   * <p>The callbacks run on a virtual thread of the subscription, one after the other, and may
   * block. Up to 16 MiB of messages wait for them, and further ones are dropped.
   *
   * @param listener gets each message
   * @param lost learns that messages may have been lost, after a new connection or dropped
   *     messages. It is called in their place, so it can read the state that they announced.
   * @throws IllegalArgumentException if there is no channel
   */
  public CompletionStage<Subscription> subscribe(
      List<Bytes> channels, Consumer<Message> listener, Runnable lost) {
    return Subscription.begin(store, false, channels, listener, lost);
  }

  /**
   * Subscribes like {@link #subscribe} to the channels that match glob patterns, such as {@code
   * news.*}. A message is reported once for each pattern that matches.
   */
  public CompletionStage<Subscription> subscribeToPatterns(
      List<Bytes> patterns, Consumer<Message> listener, Runnable lost) {
    return Subscription.begin(store, true, patterns, listener, lost);
  }
}
