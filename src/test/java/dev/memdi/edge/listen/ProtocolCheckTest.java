package dev.memdi.edge.listen;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.NodeSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.listen.ProtocolCheck.Protocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ProtocolCheckTest {
  private static final NodeSettings NODE =
      Settings.from(ConfigFactory.parseString("memdi.node.resp { enabled = on, port = 7 }")).node();

  private static final Map<Protocol, String> REQUESTS =
      Map.of(
          Protocol.REDIS, "*1\r\n$4\r\nping\r\n",
          Protocol.HTTP, "GET /status HTTP/1.1\r\n\r\n",
          Protocol.GRPC, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private int served;

  private void connectTo(Protocol port) {
    channel.freezeTime();
    new ProtocolCheck(port, NODE).addTo(channel, () -> served++);
  }

  private void send(String text) {
    channel.writeInbound(Unpooled.copiedBuffer(text, ISO_8859_1));
  }

  private void secondPasses() {
    channel.advanceTimeBy(1, TimeUnit.SECONDS);
    channel.runPendingTasks();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          REDIS | HTTP  | -ERR this is memdi's HTTP port: connect to its Redis port, 7
          REDIS | GRPC  | -ERR this is memdi's gRPC port: connect to its Redis port, 7
          HTTP  | REDIS | this is memdi's Redis port: connect to its HTTP port, 3001
          HTTP  | GRPC  | HTTP/1.1 400 Bad Request
          GRPC  | REDIS | its gRPC port is off; set memdi.node.grpc.enabled = on
          GRPC  | HTTP  | this is memdi's HTTP port: its gRPC port is off
          """)
  void clientAtAnotherPortIsRefusedInItsOwnProtocol(Protocol client, Protocol port, String text) {
    connectTo(port);
    send(REQUESTS.get(client));
    send(REQUESTS.get(port));

    assertThat(channel.<ByteBuf>readOutbound().toString(ISO_8859_1)).contains(text);
    assertThat(channel.inboundMessages()).as("not even later input is served").isEmpty();
    secondPasses();
    assertThat(channel.isOpen()).isFalse();
    assertThat(served).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void onlyTheFirstReadIsChecked(Protocol port) {
    connectTo(port);
    send(REQUESTS.get(port));
    REQUESTS.values().forEach(this::send);
    secondPasses();

    assertThat(channel.inboundMessages()).hasSize(4);
    assertThat(channel.outboundMessages()).isEmpty();
    assertThat(served).isOne();
  }

  @Test
  void inlineCommandIsNotMistakenForHttp() {
    connectTo(Protocol.REDIS);
    send("GET /pages/1\r\n");

    assertThat(channel.inboundMessages()).hasSize(1);
  }

  @Test
  void silentGrpcClientIsServedAfterASecond() {
    connectTo(Protocol.GRPC);
    assertThat(served).isZero();
    secondPasses();
    assertThat(served).isOne();
  }
}
