package dev.memdi.client;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The connections on which the Java API acts as a Redis client: for subscriptions, and for the
 * commands that no shard runs. Each opens at its first use. Thread-safe, never blocks.
 */
public final class RedisConnections {
  /** Connects to the Redis server of a node. */
  public interface Connector {
    /**
     * Blocks until the node has accepted the client.
     *
     * @param failures how often the caller's connections have failed; chooses among the nodes
     */
    NodeSocket open(int failures) throws IOException, NotConnectedException;
  }

  private final Connector connector;
  private final CompletableFuture<Refusal> closed = new CompletableFuture<>();
  private final CommandQueue messages;
  private final CommandQueue commands; // KEYS or SAVE must not delay a message

  public RedisConnections(Connector connector) {
    this.connector = connector;
    this.messages = new CommandQueue(connector, closed);
    this.commands = new CommandQueue(connector, closed);
  }

  /** Runs a command of {@link CommandTarget#MESSAGES}. */
  public void call(List<Bytes> arguments, Duration timeout, Consumer<Outcome> whenDone) {
    messages.add(List.of(), arguments, timeout, whenDone);
  }

  /** Runs a command of {@link CommandTarget#SERVER}. Empty options are those of the keyspace. */
  public void call(
      String keyspace,
      Optional<Ack> ack,
      Optional<Consistency> read,
      List<Bytes> arguments,
      Duration timeout,
      Consumer<Outcome> whenDone) {
    List<List<String>> setup = new ArrayList<>();
    setup.add(List.of("CLIENT", "KEYSPACE", keyspace)); // resets the two options
    ack.ifPresent(chosen -> setup.add(List.of("CLIENT", "ACK", chosen.name())));
    read.ifPresent(chosen -> setup.add(List.of("CLIENT", "READ", chosen.name())));
    setup.add(NodeSocket.mapCommand(Optional.of(keyspace))); // no node redirects a Java client
    commands.add(setup, arguments, timeout, whenDone);
  }

  /** Subscribes on a new connection, and returns what ends the subscription. */
  public Runnable subscribe(
      boolean patterns, List<Bytes> names, Duration timeout, Subscriber.Events events) {
    return new Subscriber(connector, closed, patterns, names, events).start(timeout);
  }

  /** Ends all subscriptions and pending commands, and refuses later ones. */
  public void close(String why) {
    closed.complete(new Refusal.Unavailable(why));
  }
}
