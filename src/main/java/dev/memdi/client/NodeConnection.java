package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.client.protocol.ClusterMap;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.client.protocol.UnknownSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * The connection to a node, which all threads share. One thread sends the calls that have gathered,
 * and another one receives the answers. Thread-safe.
 */
final class NodeConnection {
  /** Receives the events of a connection and of its calls. */
  interface Listener {
    /** The node does not lead the shard of this call. */
    void moved(PendingCall call);

    /** These calls have no outcome, and may be sent to another node. */
    void returned(List<PendingCall> calls);

    /** The connection is closed. Its open calls are returned next. */
    void closed(NodeConnection connection);
  }

  private static final long IDLE_PING_AFTER = Duration.ofSeconds(1).toNanos();

  private final NodeSocket socket;
  private final ClusterMap handshake;
  private final Listener listener;
  private final Outbox outbox = new Outbox();
  private final Queue<Outbox.RedisCommand> awaitingReply = new ConcurrentLinkedQueue<>();
  private volatile boolean silent;
  private long owedSince = System.nanoTime(); // only for the thread that ticks

  private NodeConnection(NodeSocket.Opened opened, Listener listener) {
    this.socket = opened.socket();
    this.handshake = opened.map();
    this.listener = listener;
  }

  static NodeConnection of(NodeSocket.Opened opened, Listener listener) {
    NodeConnection connection = new NodeConnection(opened, listener);
    // callers wake it all the time: if they are platform threads, a virtual one costs much more
    Thread.ofPlatform().daemon().name("memdi-client-sends").start(connection::send);
    Thread.ofVirtual().name("memdi-client-receives").start(connection::receive);
    return connection;
  }

  /** The name of the node. */
  String node() {
    return handshake.self();
  }

  /** Whether the node sends the answers that it owes. */
  boolean isResponsive() {
    return !silent;
  }

  /** Sends a call as soon as possible; false if the connection is closed. */
  boolean execute(PendingCall call) {
    return outbox.add(call);
  }

  /** Asks for the map of a keyspace. There is no answer if the connection closes. */
  void requestMap(String keyspace, Consumer<RespMessage> whenAnswered) {
    outbox.add(new Outbox.RedisCommand(NodeSocket.mapCommand(Optional.of(keyspace)), whenAnswered));
  }

  private void send() {
    RequestWriter writer = new RequestWriter(socket, handshake, outbox);
    try {
      for (Outbox.Work work = outbox.take(); work != null; work = outbox.take()) {
        for (Outbox.RedisCommand command : work.commands()) {
          awaitingReply.add(command);
          socket.command(command.words());
        }
        writer.write(work.calls());
        socket.flush();
      }
    } catch (IOException e) {
      // the other thread notices too, after it has read the remaining answers
    } catch (InterruptedException | RuntimeException e) {
      close(e.toString(), false);
    }
  }

  private void receive() {
    boolean stopping = false;
    String why;
    try {
      while (!stopping) {
        RespMessage message = socket.next();
        silent = false;
        if (message instanceof RespMessage.Push push) {
          stopping = take(push.words());
        } else {
          reply(message);
        }
      }
      why = "the node stops";
    } catch (IOException | RuntimeException e) {
      why = String.valueOf(e.getMessage());
    }
    close(why, stopping);
  }

  /** Handles a push message. Returns whether it is the last one before the node stops. */
  private boolean take(List<Bytes> arguments) {
    if (arguments.isEmpty() || !arguments.getFirst().equals(NodeAnswer.PUSH)) {
      return false;
    }
    for (Bytes argument : arguments.subList(1, arguments.size())) {
      NodeAnswer answer = NodeAnswer.of(argument);
      PendingCall call = outbox.answered(answer.sequence());
      if (call != null) {
        if (answer.moved()) {
          listener.moved(call);
        }
        if (answer instanceof UnknownSession && call.loseSession()) {
          listener.returned(List.of(call));
        } else {
          call.end(answer);
        }
      }
    }
    return arguments.size() == 1;
  }

  private void reply(RespMessage message) throws IOException {
    Outbox.RedisCommand command = awaitingReply.poll();
    if (command != null) {
      command.whenAnswered().accept(message);
    } else if (message instanceof RespMessage.Failure failure) {
      throw new IOException(failure.line()); // to calls, which have no replies otherwise
    }
  }

  /** Whether no call waits to be sent or expects a prompt answer. */
  boolean isIdle() {
    return outbox.isIdle();
  }

  /** Expires calls and detects a silent node. One thread calls it periodically. */
  void tick(long now) {
    outbox.expire(now, node(), Silence.of(owedSince, socket.lastReadAt(), now) != Silence.LONG);
    // unsent commands count too: the sending thread is stuck if the node reads nothing
    boolean asks = !awaitingReply.isEmpty() || outbox.hasCommands();
    if (!asks && isIdle()) {
      owedSince = now;
      if (!outbox.isEmpty() && now - socket.lastReadAt() > IDLE_PING_AFTER) {
        ping(); // a watch is waiting, and would not notice that the node is gone
      }
    }
    switch (Silence.of(owedSince, socket.lastReadAt(), now)) {
      case NONE -> silent = false; // its last message may have come during the last tick
      case DOUBTFUL -> {
        silent = true;
        if (!asks) {
          ping();
        }
      }
      case LONG -> {
        silent = true;
        listener.returned(outbox.withdraw(false));
        if (!outbox.isOwed()) {
          close("the node is silent", false);
        }
      }
    }
  }

  private void ping() {
    outbox.add(new Outbox.RedisCommand(List.of("PING"), reply -> {}));
  }

  void close(String why) {
    close(why, false);
  }

  /**
   * Closes the connection. Calls that can be retried are returned, and the others fail.
   *
   * @param isOver whether the node has promised not to execute unanswered calls
   */
  private void close(String why, boolean isOver) {
    if (outbox.close()) {
      socket.close();
      listener.closed(this);
      listener.returned(outbox.withdraw(isOver));
      outbox.giveUp("the connection to %s broke: %s".formatted(node(), why));
    }
  }

  /** Decides when a node that owes an answer has been silent for too long. */
  private enum Silence {
    NONE,
    /**
     * Time to send a PING, which the node answers even if a shard has no leader. Until then, other
     * nodes get new requests.
     */
    DOUBTFUL,
    /** Calls that can be retried go to other nodes too. */
    LONG;

    private static final long PING_AFTER = Duration.ofMillis(500).toNanos();
    private static final long GIVE_UP_AFTER = Duration.ofSeconds(2).toNanos();

    /**
     * @param owedSince since when the node owes any answer
     * @param lastReadAt when it last sent anything
     */
    static Silence of(long owedSince, long lastReadAt, long now) {
      long silent = Math.min(now - owedSince, now - lastReadAt);
      return silent < PING_AFTER ? NONE : silent < GIVE_UP_AFTER ? DOUBTFUL : LONG;
    }
  }
}
