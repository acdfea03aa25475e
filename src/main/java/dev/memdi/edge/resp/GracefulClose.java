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
 * Ends a connection when its node shuts down or can't serve: always after a reply, so that the
 * client knows what was executed. It may send a command without a reply again. Runs on the
 * channel's thread.
 */
final class GracefulClose {
  /**
   * An active client sends its next request within this many checks. A duration would not do: after
   * a pause of the machine, it would have passed before any request could be read.
   */
  private static final int IDLE_CHECKS = 20;

  private static final int CHECK_MILLIS = 10;

  /**
   * How long to continue reading after the output is closed. Unread input would reset the
   * connection, and the client might lose the last replies.
   */
  private static final int LINGER_MILLIS = 300;

  /** An active client continues sending until it has read all replies, and then closes its side. */
  private static final int ACTIVE_LINGER_MILLIS = 2000;

  /** How long a node without leaders waits for the end of a blocking command that it cancels. */
  private static final int CANCEL_MILLIS = 200;

  private final ChannelHandlerContext context;
  private final RequestQueue inbox;
  private final PipelineReplies replies;
  private final Client client;
  private final PushedAnswers answers;
  private boolean isActive; // since the node has begun to end the connection
  private boolean hurries;
  private boolean dropsInput;
  private boolean over;

  GracefulClose(
      ChannelHandlerContext context, RequestQueue inbox, PipelineReplies replies, Client client) {
    this.context = context;
    this.inbox = inbox;
    this.replies = replies;
    this.client = client;
    this.answers = client.answers();
  }

  /** Ends the connection as soon as its client is idle for a moment. */
  void whenIdle() {
    checkIdle(replies.batches(), 0);
  }

  /**
   * Follows {@link #whenIdle}. Executes the requests that have arrived, and no later ones. So the
   * end usually falls between two pipelines: clients can't resend the half of one.
   */
  void afterReceived() {
    hurries = true;
  }

  /**
   * Ends a connection of a former primary before its client does. Redisson closes its connections
   * when it learns of the switch, and resends the commands without a reply.
   */
  void afterSwitch() {
    hurries = !client.isJavaClient() && !client.isSubscribed();
    whenIdle();
  }

  /** Whether input is only read in order to drop it. */
  boolean dropsInput() {
    return dropsInput || inbox.isClosed();
  }

  /** Ends the connection of a node without leaders, where commands would only time out. */
  void shed() {
    if (!inbox.isClosed()) {
      afterAnswers();
      later(() -> withoutAnswers("the node reaches no leader"), CANCEL_MILLIS);
    }
  }

  /**
   * Starts no more commands, and ends the connection after the replies to the started ones. A
   * command without a reply was not executed.
   */
  void afterAnswers() {
    if (!inbox.isClosed()) {
      isActive = true;
      inbox.close();
      context
          .channel()
          .config()
          .setAutoRead(true); // the client may read only after it has sent all
      client.cancelBlocking();
      closeIfDone();
    }
  }

  /** Ends the connection if it starts no more commands and has answered the started ones. */
  void closeIfDone() {
    // right behind the last reply, before the client sends a command that would get none
    if ((inbox.isClosed() || (dropsInput && inbox.isEmpty())) && !isBusy()) {
      closeOutput();
    }
  }

  private boolean isBusy() {
    return replies.isBusy() || answers.areOwed();
  }

  /**
   * Ends the connection at once; commands that are being executed get the reply that their outcome
   * is unknown.
   */
  void withoutAnswers(String why) {
    if (isBusy()) {
      if (replies.isBusy()) {
        replies.giveUp(why);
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
    long batches = replies.batches();
    int checks = idle && batches == seen ? idleChecks + 1 : 0;
    isActive |= checks == 0 || client.stats().connection().output().unsent() > 0;
    if (hurries && !dropsInput && client.transaction().isEmpty()) {
      dropsInput = true;
      context.channel().config().setAutoRead(true);
    }
    if (checks == IDLE_CHECKS || (dropsInput && idle)) {
      closeOutput();
    } else {
      later(() -> checkIdle(batches, checks), CHECK_MILLIS);
    }
  }

  /** Much input may still be on its way when the output closes. */
  void expectInput() {
    isActive = true;
  }

  /** Whether the output is closed. */
  boolean isOver() {
    return over;
  }

  /** Closes the output after the pending replies, and continues reading for a moment. */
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
    int linger = isActive ? ACTIVE_LINGER_MILLIS : LINGER_MILLIS;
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
                  channel.isInputShutdown() ? 0 : linger);
            });
  }

  private void later(Runnable work, long millis) {
    var _ = context.channel().eventLoop().schedule(work, millis, TimeUnit.MILLISECONDS);
  }
}
