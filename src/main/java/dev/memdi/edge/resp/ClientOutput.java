package dev.memdi.edge.resp;

import dev.memdi.edge.output.PacedOutput;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.memory.MemoryAccount;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes messages and answers to a client, and disconnects a client that does not read its output.
 * Runs on the channel's thread.
 */
final class ClientOutput {
  /** Operators find all disconnects under one logger. */
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private static final int FEW_MESSAGES = 4 << 10; // bytes

  /** What a client must read or send in each {@code slow-reader} period. */
  private static final int PROGRESS = 1 << 20;

  /** Replaces that period once its pipeline is refused, so that the client learns it soon. */
  private static final Duration AFTER_REFUSAL = Duration.ofSeconds(3);

  private final RespBackend backend;
  private final ChannelHandlerContext context;
  private final RequestQueue inbox;
  private final PipelineReplies replies;
  private final Client client;
  private final GracefulClose gracefulClose;
  private final PacedOutput output;
  private Duration stalled = Duration.ZERO; // with a full output, and without progress
  private long movedAtProgress;
  private boolean isRefused;
  private long pushedBytes; // at least the unsent ones: a large reply must not count as messages

  ClientOutput(
      RespBackend backend,
      ChannelHandlerContext context,
      RequestQueue inbox,
      PipelineReplies replies,
      Client client,
      GracefulClose gracefulClose) {
    this.backend = backend;
    this.context = context;
    this.inbox = inbox;
    this.replies = replies;
    this.client = client;
    this.gracefulClose = gracefulClose;
    this.output = client.stats().connection().output();
  }

  /** Sends a message, or disconnects a client whose unread messages take too much memory. */
  void push(Reply push) {
    if (inbox.isClosed() || !context.channel().isActive()) {
      return;
    }
    long limit = backend.settings().limits().sessionPendingBytes();
    long unsent = output.unsent();
    pushedBytes = Math.min(pushedBytes, unsent);
    if (pushedBytes > limit) {
      disconnect("reads messages too slowly: more than " + limit + " bytes are waiting");
      return;
    }
    if (backend.memory().account().connections().isOverrun() && holdsOwnCopies()) {
      disconnect("gets messages that it has not read, and the memory for replies is full");
      return;
    }
    output.account().getsMessages();
    if (replies.defer(push)) {
      countMemory();
      return;
    }
    ReplyWriter.write(push, client.version(), context);
    pushedBytes += Math.max(0, output.unsent() - unsent);
    replies.flushSoon(); // one system call for the messages of a batch
  }

  /** Subscribers share a large message, but each monitor gets its own line. */
  private boolean holdsOwnCopies() {
    return Math.min(pushedBytes, output.ownBytes()) > FEW_MESSAGES
        || client.stats().is(ClientStats.ClientFlag.MONITOR);
  }

  /** Sends the answers that are ready, as long as the client reads them. */
  void pushAnswers() {
    while (context.channel().isWritable() && !gracefulClose.isOver()) { // false too if it is closed
      Reply answers = client.answers().take();
      if (answers == null) {
        break;
      }
      countMemory();
      write(answers);
    }
    while (!context.channel().isActive() && client.answers().take() != null) {
      // dropped, so that each further answer leads here again and frees its request's memory
    }
    countMemory();
    client.answers().requests().resume();
    if (context.channel().isActive()) {
      gracefulClose.closeIfDone();
    }
  }

  void write(Reply reply) {
    ReplyWriter.write(reply, client.version(), context);
    context.flush();
  }

  /** Reports the memory of the answers, outcomes and requests that wait outside the output. */
  void countMemory() {
    inbox.startedBytes(client.answers().requestBytes());
    output.holdElsewhere(client.answers().unsent(), replies.heldBytes());
  }

  void progressed() {
    stalled = Duration.ZERO;
    movedAtProgress = output.moved() + inbox.received();
  }

  /** Drops the rest of a pipeline. The client gets the earlier replies and an error. */
  void refuseBacklog() {
    if (!isRefused) {
      isRefused = true;
      inbox.dropForLackOfMemory();
      gracefulClose.expectInput();
      progressed();
    }
  }

  /** The output stays full for the whole of a large reply, also while the client reads it. */
  void checkProgress() {
    Duration limit = isRefused ? AFTER_REFUSAL : backend.settings().node().resp().slowReader();
    stalled = stalled.plus(MemoryAccount.CHECK);
    if (context.channel().isWritable()
        || output.moved() + inbox.received() - movedAtProgress >= PROGRESS) {
      progressed();
    } else if (stalled.compareTo(limit) > 0) {
      disconnect(
          "has not read its replies for %d ms, and %d bytes of its requests are waiting"
              .formatted(limit.toMillis(), inbox.parsed() + inbox.unparsed()));
    }
  }

  void disconnect(String why) {
    LOG.warn("disconnected client {} at {}: it {}", client.id(), client.address(), why);
    backend.clients().countCutOff();
    client.close();
  }
}
