package dev.memdi.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.config.Settings;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With a clock that stands still. */
class TlsDetectorTest {
  private static final int NOTHING = -1;

  @TempDir Path directory;
  private final List<Runnable> slowTasks = new ArrayList<>();
  private boolean served;

  private EmbeddedChannel open(Optional<String> refusal) {
    Settings settings = Settings.from(TestCertificates.in(directory).config());
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new TlsDetector(
                Certificates.read(settings, InstantSource.system()).current().clients(),
                List.of(),
                slowTasks::add,
                settings.tls(),
                refusal,
                _ -> served = true));
    return channel;
  }

  @Test
  void servedClientLeavesNoTimerBehind() {
    EmbeddedChannel channel = open(Optional.empty());
    assertThat(channel.runScheduledPendingTasks()).isPositive();
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {'P'}));
    assertThat(channel.runScheduledPendingTasks()).isEqualTo(NOTHING);
    assertThat(channel.isOpen()).isTrue();
    channel.finishAndReleaseAll();
  }

  /** A handshake takes a millisecond, and many clients may connect at once. */
  @Test
  void handshakeDoesNotBlockTheEventLoop() throws Exception {
    EmbeddedChannel channel = open(Optional.empty());
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
    client.wrap(ByteBuffer.allocate(0), hello);
    channel.writeInbound(Unpooled.wrappedBuffer(hello.flip()));
    channel.runPendingTasks();
    assertThat(channel.outboundMessages()).isEmpty();
    assertThat(slowTasks).hasSize(1);
    slowTasks.removeFirst().run();
    channel.runPendingTasks();
    assertThat(channel.outboundMessages()).isNotEmpty();
    channel.finishAndReleaseAll();
  }

  /** Pools of clients without TLS do so, and did before the node had certificates. */
  @Test
  void silentClientIsServedWhereItNeedsNoTls() {
    EmbeddedChannel channel = open(Optional.empty());
    channel.advanceTimeBy(1, TimeUnit.MINUTES);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isTrue();
    assertThat(served).isTrue();
    channel.finishAndReleaseAll();
  }

  @Test
  void silentClientIsDisconnectedWhereItNeedsTls() {
    EmbeddedChannel channel = open(Optional.of("use TLS"));
    channel.advanceTimeBy(1, TimeUnit.MINUTES);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isFalse();
    assertThat(served).isFalse();
  }
}
