package dev.memdi.edge.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.routing.ClientMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PacedOutputTest {
  private final List<Runnable> checks = new ArrayList<>();
  private final MemoryRules rules = new MemoryRules(1 << 30, 1 << 29, 1 << 20);
  private final ClientMemory memory =
      new ClientMemory(new MemoryAccount(rules, (_, task) -> checks.add(task)), Runnable::run);
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final PacedOutput output = new PacedOutput(channel, "test", 0, memory);

  PacedOutputTest() {
    channel.pipeline().addLast(output);
  }

  private void setWritable(boolean writable) {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, writable);
    channel.runPendingTasks();
  }

  private void passFourSeconds() {
    for (int i = 0; i < 16; i++) {
      List<Runnable> due = List.copyOf(checks);
      checks.clear();
      due.forEach(Runnable::run);
      channel.runPendingTasks();
    }
  }

  @Test
  void outputWaitsForTheSocketAndLeavesInSlices() {
    byte[] value = new byte[300_000];
    new Random(1).nextBytes(value);
    byte[] end = {1, 2};
    setWritable(false);
    assertThat(channel.writeOutbound(value, Unpooled.wrappedBuffer(end))).isFalse();
    assertThat(memory.used()).isEqualTo(value.length);

    setWritable(true);

    ByteBuf all = Unpooled.buffer();
    for (ByteBuf slice = channel.readOutbound(); slice != null; slice = channel.readOutbound()) {
      assertThat(slice.readableBytes()).isLessThanOrEqualTo(64 << 10);
      all.writeBytes(slice);
    }
    assertThat(all).isEqualTo(Unpooled.wrappedBuffer(value, end));
    assertThat(memory.used()).isZero();
  }

  /** HTTP/2 writes a frame in two pieces, and sends other frames as soon as it may. */
  @Test
  void writerDoesNotLearnWithinItsWriteThatItMayWriteMore() {
    List<String> events = new ArrayList<>();
    channel
        .pipeline()
        .addLast(
            new ChannelDuplexHandler() {
              @Override
              public void write(ChannelHandlerContext context, Object bytes, ChannelPromise done) {
                var _ = context.write(bytes, done);
                events.add("written");
              }

              @Override
              public void channelWritabilityChanged(ChannelHandlerContext context) {
                if (context.channel().isWritable()) {
                  events.add("writable");
                }
              }
            });
    channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(10, 20));

    channel.writeOutbound((Object) new byte[100_000]);

    assertThat(events).startsWith("written").endsWith("writable");
  }

  @Test
  void clientIsNotSlowWhileItWaitsForTheNode() {
    output.holdElsewhere(0, 2 << 20);
    memory.reserve(1, _ -> {});
    memory.reserve(1, _ -> {});
    output.excuseWhile(() -> true);
    var _ = channel.write(Unpooled.wrappedBuffer(new byte[5])); // not flushed yet
    passFourSeconds();
    assertThat(channel.isOpen()).isTrue();

    output.excuseWhile(() -> false);
    passFourSeconds();
    assertThat(channel.isOpen()).isFalse();
  }
}
