package dev.memdi.edge.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class ConnectionGateTest {
  @Test
  void connectionIsClosedIfItsLastHandlerIsUnknown() {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());

    assertThat(ConnectionGate.removeWriteBuffer(channel)).isFalse();
    assertThat(channel.isOpen()).isFalse();
  }
}
