package dev.memdi.client;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends Redis commands on one connection, in order, as a pipeline of all that wait. The commands
 * have no sequence numbers, so one is only retried if a node has certainly not run it. Thread-safe.
 */
final class CommandQueue {
  private static final long MAX_QUEUED_BYTES = 64 << 20;
  private static final long MAX_BATCH_BYTES = 256 << 10;
  private static final int COMMAND_OVERHEAD = 256;
  private static final long IDLE_SECONDS = 60;

  /** A short timeout of a command does not show that its node has failed. */
  private static final long MIN_SILENCE = Duration.ofSeconds(2).toNanos();

  /**
   * @param setup commands that must succeed before this one
   * @param claimed set by the sender before it writes, or by the timeout, which then knows that the
   *     command is never sent
   */
  private record Command(
      List<List<String>> setup,
      List<Bytes> words,
      long deadline,
      AtomicBoolean claimed,
      CompletableFuture<Outcome> outcome) {
    long bytes() {
      return COMMAND_OVERHEAD + words.stream().mapToLong(Bytes::length).sum();
    }

    void giveUp(String why) {
      outcome.complete(
          claimed.getAndSet(true)
              ? new Outcome.Unknown(why)
              : new Outcome.Refused(new Refusal.Unavailable(why)));
    }
  }

  /** A thread reads ahead, so that the end of an idle connection is known before it is used. */
  private record Connection(NodeSocket socket, BlockingQueue<Optional<RespMessage>> replies) {
    void receive() {
      try {
        while (true) {
          replies.add(Optional.of(socket.next()));
        }
      } catch (IOException | RuntimeException e) {
        // the sender learns of it below
      } finally {
        socket.close();
        replies.add(Optional.empty());
      }
    }

    RespMessage reply() throws IOException, InterruptedException {
      return replies.take().orElseThrow(() -> new IOException("the connection broke"));
    }
  }

  private final RedisConnections.Connector connector;
  private final CompletableFuture<Refusal> closed;
  private final BlockingQueue<Command> queue = new LinkedBlockingQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean started = new AtomicBoolean();
  private volatile String lastFailure = "";

  // for the sending thread
  private final List<Command> batch = new ArrayList<>();
  private @Nullable Connection connection;
  private int failures;

  CommandQueue(RedisConnections.Connector connector, CompletableFuture<Refusal> closed) {
    this.connector = connector;
    this.closed = closed;
  }

  void add(
      List<List<String>> setup, List<Bytes> words, Duration timeout, Consumer<Outcome> whenDone) {
    if (queuedBytes.get() > MAX_QUEUED_BYTES) {
      whenDone.accept(new Outcome.Refused(new Refusal.Busy("the queue of Redis commands")));
      return;
    }
    long nanos = timeout.toNanos();
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Command command =
        new Command(setup, words, System.nanoTime() + nanos, new AtomicBoolean(), outcome);
    var ignored = outcome.thenAccept(whenDone);
    unlessDone(outcome, nanos, () -> command.giveUp("no node has answered in time" + lastFailure));
    queuedBytes.addAndGet(command.bytes());
    queue.add(command);
    if (closed.isDone()) {
      giveUpQueued();
    } else if (started.compareAndSet(false, true)) {
      startSender();
    }
  }

  private void startSender() {
    Thread sender = Thread.ofVirtual().name("memdi-commands-send").start(this::run);
    var ignored = closed.thenRun(sender::interrupt);
  }

  /** Runs the action if {@code done} has not completed within that time. */
  static void unlessDone(CompletableFuture<?> done, long nanos, Runnable action) {
    var ignored =
        done.thenApply(result -> true)
            .completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS)
            .thenAccept(inTime -> {
              if (!inTime) {
                action.run();
              }
            });
  }

  private void run() {
    Backoff backoff = Backoff.none(System.nanoTime());
    try {
      while (!closed.isDone()) {
        fillBatch();
        try {
          sendBatch();
        } catch (NotConnectedException e) {
          batch.forEach(command -> command.outcome().complete(new Outcome.Refused(e.refusal())));
        } catch (IOException | RuntimeException e) {
          disconnect();
          failures++;
          lastFailure = "; the last failure: " + e.getMessage();
          batch.stream()
              .filter(command -> command.claimed().get())
              .forEach(command -> command.giveUp("no reply has come: " + e.getMessage()));
          backoff = backoff.pause();
        }
      }
    } catch (InterruptedException e) {
      // it is closed
    }
    disconnect();
    batch.forEach(command -> command.giveUp(closed.join().message()));
    giveUpQueued();
  }

  private void giveUpQueued() {
    for (Command command = queue.poll(); command != null; command = queue.poll()) {
      queuedBytes.addAndGet(-command.bytes());
      command.giveUp(closed.join().message());
    }
  }

  /** Waits for a command, and adds the next ones with the same setup. */
  private void fillBatch() throws InterruptedException {
    batch.removeIf(command -> command.outcome().isDone());
    while (batch.isEmpty()) {
      Command first = queue.poll(IDLE_SECONDS, TimeUnit.SECONDS);
      if (first == null) {
        disconnect();
      } else {
        queuedBytes.addAndGet(-first.bytes());
        batch.add(first);
        batch.removeIf(command -> command.outcome().isDone());
      }
    }
    long bytes = batch.stream().mapToLong(Command::bytes).sum();
    for (Command next = queue.peek();
        next != null && bytes < MAX_BATCH_BYTES;
        next = queue.peek()) {
      if (!next.setup().equals(batch.getFirst().setup()) || !queue.remove(next)) {
        break;
      }
      queuedBytes.addAndGet(-next.bytes());
      batch.add(next);
      bytes += next.bytes();
    }
  }

  private void sendBatch() throws IOException, NotConnectedException, InterruptedException {
    Connection open = connection;
    if (open == null || !open.replies().isEmpty()) {
      disconnect();
      open = new Connection(connector.open(failures), new LinkedBlockingQueue<>());
      connection = open;
      Thread.ofVirtual().name("memdi-commands-receive").start(open::receive);
    }
    long now = System.nanoTime();
    long longest = batch.stream().mapToLong(command -> command.deadline() - now).max().orElse(0);
    CompletableFuture<Void> done = new CompletableFuture<>();
    unlessDone(done, Math.max(longest, MIN_SILENCE), open.socket()::close);
    try {
      setUp(open);
      exchange(open);
      lastFailure = "";
    } finally {
      done.complete(null);
    }
  }

  /** Runs before each batch, since a keyspace may have been dropped and created again. */
  private void setUp(Connection open)
      throws IOException, NotConnectedException, InterruptedException {
    List<List<String>> setup = batch.getFirst().setup();
    for (List<String> command : setup) {
      open.socket().command(command);
    }
    open.socket().flush();
    List<RespMessage> replies = new ArrayList<>();
    while (replies.size() < setup.size()) {
      replies.add(open.reply());
    }
    for (RespMessage reply : replies) {
      if (reply instanceof RespMessage.Failure failure) {
        if (failure.isOfNode()) {
          throw new IOException(failure.line());
        }
        throw new NotConnectedException(failure.refusal());
      }
    }
  }

  private void exchange(Connection open) throws IOException, InterruptedException {
    batch.removeIf(command -> command.claimed().getAndSet(true));
    for (Command command : batch) {
      open.socket().write(command.words());
    }
    open.socket().flush();
    List<Command> retries = new ArrayList<>();
    String unavailable = "";
    for (Command command : batch) {
      RespMessage reply = open.reply();
      if (reply instanceof RespMessage.Failure failure && failure.isOfNode()) {
        unavailable = failure.line();
        command.claimed().set(false); // it has not run, so the next node gets it
        retries.add(command);
      } else {
        for (Command earlier : retries) {
          earlier.giveUp(unavailable); // a retry would change the order
        }
        retries.clear();
        command.outcome().complete(outcome(reply));
      }
    }
    if (!unavailable.isEmpty()) {
      throw new IOException(unavailable);
    }
  }

  private static Outcome outcome(RespMessage reply) {
    if (reply instanceof RespMessage.Failure failure) {
      return failure.code().equals("UNKNOWN")
          ? new Outcome.Unknown(failure.line().substring("UNKNOWN ".length()))
          : new Outcome.Refused(failure.refusal());
    }
    // the Redis protocol reports no assurance, and KeyValues passes on only the reply
    return new Outcome.Done(new Result.Replied(reply.value()), new Assurance.Linearizable());
  }

  private void disconnect() {
    if (connection != null) {
      connection.socket().close();
      connection = null;
    }
  }
}
