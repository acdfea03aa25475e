package dev.memdi.link;

import dev.memdi.config.PerSystem;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Lets the test kit drop all traffic on a node's links, as a network partition does. Links have
 * this handler only while Pekko's remoting is in its test mode.
 */
public final class LinkGate {
  /** The setting that enables this gate, and the equivalent in Pekko's remoting. */
  public static final String TEST_MODE = "pekko.remote.artery.advanced.test-mode";

  private static final PerSystem<LinkGate> INSTANCE =
      new PerSystem<>(system -> new LinkGate(system.settings().config().getBoolean(TEST_MODE)));

  private final boolean enabled;
  private volatile boolean closed;

  LinkGate(boolean enabled) {
    this.enabled = enabled;
  }

  public static LinkGate of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /** While the gate is closed, no link sends or receives a byte. */
  public void setClosed(boolean closed) {
    this.closed = closed;
  }

  void addTo(Channel channel) {
    if (enabled) {
      channel.pipeline().addFirst(new Filter());
    }
  }

  private final class Filter extends ChannelDuplexHandler {
    private boolean hasDropped;

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
      if (!drop(context, bytes)) {
        super.channelRead(context, bytes);
      }
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise)
        throws Exception {
      if (drop(context, bytes)) {
        promise.trySuccess();
      } else {
        super.write(context, bytes, promise);
      }
    }

    /**
     * A connection that has lost bytes can't find the next frame, so it ends when traffic resumes.
     */
    private boolean drop(ChannelHandlerContext context, Object bytes) {
      if (closed) {
        hasDropped = true;
      } else if (hasDropped) {
        var _ = context.close();
      }
      if (hasDropped) {
        ReferenceCountUtil.release(bytes);
      }
      return hasDropped;
    }
  }
}
