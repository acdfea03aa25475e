package dev.memdi.edge.resp;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.memdi.testing.Await;
import dev.memdi.tls.TestCertificates;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
@Tag("long")
class DepartedClientsOverTlsTest extends DepartedClientsTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  RespNode start() {
    return RespNode.startWithTls(3, "", CERTIFICATES);
  }

  /** With TLS 1.3, the client's handshake ends before that of the node. */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void commandsRightBehindTheHandshakeRun(boolean resets, boolean inOnePacket) throws IOException {
    String key = "early:" + resets + inOnePacket;
    for (int i = 0; i < 20; i++) {
      SSLEngine engine = CERTIFICATES.client().createSSLEngine();
      engine.setUseClientMode(true);
      SslHandler tls = new SslHandler(engine);
      EmbeddedChannel client = new EmbeddedChannel(tls);
      try (Socket socket = new Socket("127.0.0.1", nodes.port(0))) {
        socket.setTcpNoDelay(true);
        socket.setSoLinger(resets, 0);
        while (!tls.handshakeFuture().isDone()) {
          socket.getOutputStream().write(outputOf(client));
          byte[] bytes = new byte[16 << 10];
          int length = socket.getInputStream().read(bytes);
          client.writeInbound(Unpooled.wrappedBuffer(bytes, 0, length));
        }
        if (!inOnePacket) {
          socket.getOutputStream().write(outputOf(client));
        }
        client.writeOutbound(Unpooled.copiedBuffer("SELECT 0\r\nINCR " + key + "\r\n", US_ASCII));
        socket.getOutputStream().write(outputOf(client));
      }
      client.finishAndReleaseAll();
    }

    try (RawRespClient observer = nodes.raw(0)) {
      Await.value("the count", () -> observer.call("GET", key), "20"::equals);
    }
  }

  private static byte[] outputOf(EmbeddedChannel client) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (ByteBuf next = client.readOutbound(); next != null; next = client.readOutbound()) {
      next.readBytes(all, next.readableBytes());
      next.release();
    }
    return all.toByteArray();
  }
}
