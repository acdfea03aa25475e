package dev.memdi.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class LinkGateTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @Test
  void connectionThatLostBytesEndsWhenTheGateOpens() {
    LinkGate gate = new LinkGate(true);
    gate.addTo(channel);
    ByteBuf lost = Unpooled.copyInt(1);

    gate.setClosed(true);
    assertThat(channel.writeInbound(lost)).isFalse();
    assertThat(channel.writeOutbound(Unpooled.copyInt(2))).isFalse();
    assertThat(lost.refCnt()).isZero();
    assertThat(channel.isOpen()).isTrue();

    gate.setClosed(false);
    assertThat(channel.writeInbound(Unpooled.copyInt(3))).isFalse();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void linksHaveNoHandlerOutsideOfTestMode() {
    new LinkGate(false).addTo(channel);

    assertThat(channel.pipeline().first()).isNull();
  }
}
