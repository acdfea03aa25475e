package dev.memdi.edge.resp;

import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.PushedAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.routing.BlockingCall;
import dev.memdi.tls.ConnectionEnd;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.TimeUnit;

/**
 * Ends a connection when its node shuts down: always after a reply, so that the client knows what
 * was executed. Runs on the channel's thread.
 */
final class GracefulClose {
  /**
   * An active client sends its next request within this many checks. A duration would not do: after
   * a pause of the machine, it would have passed before any request could be read.
   */
  private static final int IDLE_CHECKS = 20;

  private static final int CHECK_MILLIS = 10;

  /**
   * How long to go on reading after the output is closed. Unread input would reset the connection,
   * and the client might lose the last replies.
   */
  private static final int LINGER_MILLIS = 300;

  private final ChannelHandlerContext context;
  private final RequestQueue inbox;
  private final CommandPipeline pipeline;
  private final Client client;
  private final PushedAnswers answers;
  private boolean over;

  GracefulClose(
      ChannelHandlerContext context, RequestQueue inbox, CommandPipeline pipeline, Client client) {
    this.context = context;
    this.inbox = inbox;
    this.pipeline = pipeline;
    this.client = client;
    this.answers = client.answers();
  }

  /** Ends the connection as soon as its client is idle for a moment. */
  void whenIdle() {
    checkIdle(pipeline.batches(), 0);
  }

  /**
   * Starts no more commands, and ends the connection after the replies to the started ones. A
   * command without a reply was not executed.
   */
  void afterAnswers() {
    if (!inbox.isClosed()) {
      inbox.close();
      client.cancelBlocking();
      closeIfDone();
    }
  }

  /** Ends the connection if it starts no more commands and has answered the started ones. */
  void closeIfDone() {
    if (inbox.isClosed() && !isBusy()) {
      closeOutput();
    }
  }

  private boolean isBusy() {
    return pipeline.isBusy() || answers.areOwed();
  }

  /**
   * Ends the connection at once; commands that are being executed get the reply that their outcome
   * is unknown.
   */
  void withoutAnswers() {
    if (isBusy()) {
      if (pipeline.isBusy()) {
        pipeline.giveUp();
      }
      closeOutput();
    }
  }

  private void checkIdle(long seen, int idleChecks) {
    if (inbox.isClosed()) {
      return;
    }
    client.stats().waiting().ifPresent(BlockingCall::cancel); // it can wait at another node
    boolean idle = !isBusy() && inbox.isEmpty();
    long batches = pipeline.batches();
    int checks = idle && batches == seen ? idleChecks + 1 : 0;
    if (checks == IDLE_CHECKS) {
      closeOutput();
    } else {
      later(() -> checkIdle(batches, checks), CHECK_MILLIS);
    }
  }

  /** Whether the output is closed. */
  boolean isOver() {
    return over;
  }

  /** Closes the output after the pending replies, and goes on reading for a moment. */
  void closeOutput() {
    if (over) {
      return;
    }
    over = true;
    inbox.close();
    if (!(context.channel() instanceof DuplexChannel channel)) { // it has no socket
      var _ =
          context.writeAndFlush(context.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    channel.config().setAutoRead(true);
    Reply finalPush = answers.finalPush();
    if (finalPush != null) {
      ReplyWriter.write(finalPush, 3, context);
    }
    var _ =
        context
            .writeAndFlush(context.alloc().buffer(0))
            .addListener(written -> {
              ConnectionEnd.ofOutput(channel);
              later(
                  () -> {
                    var _ = context.close();
                  },
                  channel.isInputShutdown() ? 0 : LINGER_MILLIS);
            });
  }

  private void later(Runnable work, long millis) {
    var _ = context.channel().eventLoop().schedule(work, millis, TimeUnit.MILLISECONDS);
  }
}
