package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps one connection subscribed, at whichever node answers. It pings the node each second: a dead
 * one stays silent, and one that is cut off from the others replies with an error.
 */
public final class Subscriber {
  /** Gets the events of a subscription. Its methods must not block. */
  public interface Events {
    /** A node has confirmed all names. From the second time on, messages may have been lost. */
    void subscribed();

    void received(Optional<Bytes> pattern, Bytes channel, Bytes message);

    /** The subscription has ended, although its owner has not ended it. */
    void refused(Refusal why);
  }

  private static final Duration PING_INTERVAL = Duration.ofSeconds(1);

  /** Counts pings and not time, which would also pass in a pause of this JVM. */
  private static final int MAX_UNANSWERED_PINGS = 5;

  private static final Bytes MESSAGE = Bytes.utf8("message");
  private static final Bytes PATTERN_MESSAGE = Bytes.utf8("pmessage");

  private final RedisConnections.Connector connector;
  private final CompletableFuture<Refusal> closed;
  private final List<Bytes> command = new ArrayList<>();
  private final Events events;
  private final CompletableFuture<Void> begun = new CompletableFuture<>();
  private volatile String lastFailure = "no node has answered in time";
  private volatile boolean ended;

  Subscriber(
      RedisConnections.Connector connector,
      CompletableFuture<Refusal> closed,
      boolean patterns,
      List<Bytes> names,
      Events events) {
    this.connector = connector;
    this.closed = closed;
    this.events = events;
    command.add(Bytes.utf8(patterns ? "psubscribe" : "subscribe")); // as in its confirmations
    command.addAll(names);
  }

  /** Returns what ends the subscription. */
  Runnable start(Duration timeout) {
    CompletableFuture<Refusal> over = new CompletableFuture<>();
    Thread reader = Thread.ofVirtual().name("memdi-subscriber").start(() -> run(over));
    var ignored =
        over.applyToEither(closed, why -> why)
            .whenComplete((why, cancelled) -> {
              ended = true;
              reader.interrupt(); // closes the socket that it reads
              if (why != null) {
                events.refused(why);
              }
            });
    Runnable giveUp =
        () -> over.complete(new Refusal.Unavailable("not subscribed: " + lastFailure));
    CommandQueue.unlessDone(begun, timeout.toNanos(), giveUp);
    return () -> over.cancel(false);
  }

  private void run(CompletableFuture<Refusal> over) {
    Backoff backoff = Backoff.none(System.nanoTime());
    try {
      for (int failures = 0; !ended && !closed.isDone(); failures++) {
        try {
          receive(connector.open(failures));
        } catch (IOException | RuntimeException e) {
          lastFailure = String.valueOf(e.getMessage());
          backoff = backoff.pause();
        }
      }
    } catch (NotConnectedException e) {
      over.complete(e.refusal());
    } catch (InterruptedException e) {
      // it has ended
    } finally {
      over.complete(closed.getNow(new Refusal.Unavailable("the subscriber's thread has failed")));
      begun.complete(null); // cancels the timer
    }
  }

  private void receive(NodeSocket socket) throws IOException, NotConnectedException {
    Thread pings = Thread.ofVirtual().name("memdi-subscriber-pings").start(() -> ping(socket));
    try {
      boolean hasPong = false;
      int unconfirmed = command.size() - 1;
      while (!ended) {
        RespMessage next = socket.next();
        if (next instanceof RespMessage.Push(List<Bytes> words)) {
          if (!words.getFirst().equals(command.getFirst())) {
            deliver(words);
          } else if (--unconfirmed == 0) {
            begun.complete(null);
            events.subscribed();
          }
          continue;
        }
        // another error of PING is a sign of life too: the user may lack that permission
        if (next instanceof RespMessage.Failure failure
            && (failure.isOfNode() || (hasPong && unconfirmed > 0))) {
          NodeSocket.accepted(failure);
        }
        hasPong = true;
      }
    } finally {
      socket.close();
      pings.interrupt();
    }
  }

  private void deliver(List<Bytes> words) {
    if (words.getFirst().equals(MESSAGE)) {
      events.received(Optional.empty(), words.get(1), words.get(2));
    } else if (words.getFirst().equals(PATTERN_MESSAGE)) {
      events.received(Optional.of(words.get(1)), words.get(2), words.get(3));
    }
  }

  /** The first PING precedes the command, since a node that is cut off would confirm it. */
  private void ping(NodeSocket socket) {
    try {
      socket.command(List.of("PING"));
      socket.write(command);
      for (int unanswered = 0; unanswered < MAX_UNANSWERED_PINGS; ) {
        long lastRead = socket.lastReadAt();
        socket.flush();
        Thread.sleep(PING_INTERVAL);
        unanswered = socket.lastReadAt() == lastRead ? unanswered + 1 : 0;
        socket.command(List.of("PING"));
      }
    } catch (IOException | InterruptedException e) {
      // the connection has ended
    }
    socket.close();
  }
}
