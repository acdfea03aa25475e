package dev.memdi.edge.resp;

import dev.memdi.edge.resp.dispatch.PushedAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.edge.resp.protocol.RequestQueue;
import dev.memdi.tls.ConnectionEnd;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.TimeUnit;

/**
 * Ends a connection when its node shuts down: always after a reply, so that the client knows what
 * was executed. Runs on the channel's thread.
 */
final class ShutdownNotice {
  /**
   * An active client sends its next request within this many checks. A duration would not do: after
   * a pause of the machine, it would have passed before any request could be read.
   */
  private static final int QUIET_LOOKS = 20;

  private static final int LOOK_MILLIS = 10;

  /**
   * How long to go on reading after the output is closed. Unread input would reset the connection,
   * and the client might lose the last replies.
   */
  private static final int LINGER_MILLIS = 300;

  private final ChannelHandlerContext context;
  private final RequestQueue inbox;
  private final CommandPipeline pipeline;
  private final PushedAnswers answers;
  private boolean over;

  ShutdownNotice(
      ChannelHandlerContext context,
      RequestQueue inbox,
      CommandPipeline pipeline,
      PushedAnswers answers) {
    this.context = context;
    this.inbox = inbox;
    this.pipeline = pipeline;
    this.answers = answers;
  }

  /** Ends the connection as soon as its client is idle for a moment. */
  void whenQuiet() {
    look(pipeline.batches(), 0);
  }

  /**
   * Starts no more commands, and ends the connection after the replies to the started ones. A
   * command without a reply was not executed.
   */
  void afterAnswers() {
    if (!inbox.isClosed()) {
      inbox.close();
      goOn();
    }
  }

  /** Ends the connection if it starts no more commands and has answered the started ones. */
  void goOn() {
    if (inbox.isClosed() && !isBusy()) {
      hangUp();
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
      hangUp();
    }
  }

  private void look(long seen, int quietLooks) {
    if (inbox.isClosed()) {
      return;
    }
    boolean idle = !isBusy() && inbox.isEmpty();
    long batches = pipeline.batches();
    int quiet = idle && batches == seen ? quietLooks + 1 : 0;
    if (quiet == QUIET_LOOKS) {
      hangUp();
    } else {
      later(() -> look(batches, quiet), LOOK_MILLIS);
    }
  }

  /** Whether the client has been told that nothing more comes. */
  boolean isOver() {
    return over;
  }

  /** Closes the output after the pending replies, and goes on reading for a moment. */
  void hangUp() {
    if (over) {
      return;
    }
    over = true;
    inbox.close();
    DuplexChannel channel = (DuplexChannel) context.channel();
    channel.config().setAutoRead(true);
    Reply farewell = answers.farewell();
    if (farewell != null) {
      var _ = context.write(ReplyWriter.buffer(farewell, 3, context.alloc()));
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
