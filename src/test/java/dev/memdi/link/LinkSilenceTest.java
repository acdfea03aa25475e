package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.tls.TestCertificates;
import dev.memdi.tls.Tls;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When nothing is heard: with a clock that the test moves on. */
class LinkSilenceTest {
  private static final byte[] SIGN_OF_LIFE = new byte[4];

  private final ActorTestKit kit =
      ActorTestKit.create(
          "silence",
          ConfigFactory.parseString("pekko.actor.provider = local")
              .withFallback(TestCertificates.create().config())
              .withFallback(ConfigFactory.load()));
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @BeforeEach
  void open() {
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new Link(channel, new LinkCodec(kit.system()), new LinkCodec(kit.system()), 1 << 20));
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
    kit.shutdownTestKit();
  }

  private void pass(long millis) {
    channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
  }

  private void hear() {
    channel.writeInbound(Unpooled.copiedBuffer(SIGN_OF_LIFE));
  }

  @Test
  void aLinkThatIsSilentForTwoSecondsIsClosed() {
    hear();
    for (int i = 0; i < 4; i++) {
      pass(500);
      assertThat(channel.isOpen()).isTrue();
    }
    pass(500);
    assertThat(channel.isOpen()).isFalse();
  }

  /** TLS would wait until the other node has read that the connection ends. */
  @Test
  void silentLinkWithTlsIsClosedAsSoon() {
    shakeHands();
    channel.pipeline().addFirst(new DeadNetwork());
    for (int i = 0; i < 5; i++) {
      assertThat(channel.isOpen()).isTrue();
      pass(500);
    }
    assertThat(channel.isOpen()).isFalse();
  }

  private void shakeHands() {
    Tls tls = Tls.of(kit.system());
    EmbeddedChannel other = new EmbeddedChannel();
    tls.protectListening(other);
    tls.protectConnecting(channel);
    while (!channel.outboundMessages().isEmpty()) {
      move(channel, other);
      move(other, channel);
    }
    assertThat(channel.pipeline().get(SslHandler.class).handshakeFuture().isSuccess()).isTrue();
  }

  private static void move(EmbeddedChannel from, EmbeddedChannel to) {
    for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
      to.writeInbound(bytes);
    }
  }

  /** Nothing that is written ever leaves this node. */
  private static final class DeadNetwork extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      ReferenceCountUtil.release(message);
    }
  }

  @Test
  void signsOfLifeKeepItAndAreGiven() {
    for (int i = 0; i < 100; i++) {
      pass(500);
      hear();
    }
    assertThat(channel.isOpen()).isTrue();
    assertThat(channel.outboundMessages()).hasSize(100);
  }

  @Test
  void timeInWhichTheProcessStoodStillIsNotSilence() {
    pass(10_000);
    assertThat(channel.isOpen()).isTrue();
    hear(); // what had come meanwhile
    pass(500);
    assertThat(channel.isOpen()).isTrue();
  }

  @Test
  void frameAboveTheLimitClosesTheLinkBeforeItsBytesArrive() {
    channel.writeInbound(Unpooled.copyInt(5 << 20));

    assertThat(channel.isOpen()).isFalse();
  }
}
