package dev.memdi.edge.resp.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.ReplyValue;
import dev.memdi.edge.output.PacedOutput;
import dev.memdi.memory.Accounts;
import dev.memdi.routing.ClientMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplyWriterTest {
  @Test
  void commonTypesAreEqualInBothVersions() {
    for (int version : List.of(2, 3)) {
      assertThat(written(version, Reply.OK)).isEqualTo("+OK\r\n");
      assertThat(written(version, Reply.error("ERR no"))).isEqualTo("-ERR no\r\n");
      assertThat(written(version, Reply.integer(-7))).isEqualTo(":-7\r\n");
      assertThat(written(version, Reply.bulk("a\r\nb"))).isEqualTo("$4\r\na\r\nb\r\n");
      assertThat(written(version, Reply.bulk(""))).isEqualTo("$0\r\n\r\n");
      assertThat(written(version, Reply.array(List.of(Reply.OK, Reply.integer(1)))))
          .isEqualTo("*2\r\n+OK\r\n:1\r\n");
    }
  }

  @Test
  void bulkHasItsLengthInAnyNumberOfDigits() {
    for (int length = 0; length < 300; length++) {
      String text = "x".repeat(length);
      assertThat(written(2, Reply.bulk(text))).isEqualTo("$" + length + "\r\n" + text + "\r\n");
    }
  }

  @Test
  void packedItemsAreWrittenLikeObjects() {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      PackedReplies packed = new PackedReplies();
      List<ReplyValue> plain = new ArrayList<>();
      int kinds = 1 + random.nextInt(6);
      for (int left = 2 * random.nextInt(200); left > 0; left--) {
        long number = random.nextLong() >> random.nextInt(64);
        Bytes text = Bytes.utf8("x".repeat(random.nextInt(round % 4 == 0 ? 2100 : 70)));
        ReplyValue real = new ReplyValue.Real(Bytes.utf8("" + number));
        int kind = random.nextInt(50) == 0 ? random.nextInt(kinds) : 0;
        plain.add(
            switch (kind) {
              case 0 -> ReplyValue.bulk(text);
              case 1 -> real;
              case 2 -> ReplyValue.array(ReplyValue.integer(number), real);
              case 3 -> ReplyValue.array(ReplyValue.bulk(text));
              case 4 -> ReplyValue.map(List.of(real, real));
              default -> ReplyValue.NULL;
            });
        var _ =
            kind == 0
                ? packed.addBulk(text.array(), 0, text.length())
                : kind == 1 ? packed.addReal(number) : packed.add(plain.getLast());
      }
      ReplyValue.Shape shape = ReplyValue.Shape.values()[round % 5];
      for (int version : List.of(2, 3)) {
        assertThat(written(version, Reply.of(new ReplyValue.Aggregate(shape, packed))))
            .isEqualTo(written(version, Reply.of(new ReplyValue.Aggregate(shape, plain))));
      }
    }
  }

  @Test
  void resp3TypesFallBackInResp2() {
    assertThat(written(2, Reply.NULL)).isEqualTo("$-1\r\n");
    assertThat(written(3, Reply.NULL)).isEqualTo("_\r\n");
    assertThat(written(2, Reply.NULL_ARRAY)).isEqualTo("*-1\r\n");
    assertThat(written(3, Reply.NULL_ARRAY)).isEqualTo("_\r\n");
    Reply map = Reply.map(Map.of("k", Reply.integer(1)));
    assertThat(written(2, map)).isEqualTo("*2\r\n$1\r\nk\r\n:1\r\n");
    assertThat(written(3, map)).isEqualTo("%1\r\n$1\r\nk\r\n:1\r\n");
    Reply set = Reply.set(List.of(Reply.integer(1)));
    assertThat(written(2, set)).isEqualTo("*1\r\n:1\r\n");
    assertThat(written(3, set)).isEqualTo("~1\r\n:1\r\n");
    assertThat(written(2, Reply.verbatim("é"))).isEqualTo("$2\r\né\r\n");
    assertThat(written(3, Reply.verbatim("é"))).isEqualTo("=6\r\ntxt:é\r\n");
  }

  @Test
  void batchesOfOneThreadNeverShareAnArray() {
    EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    List<ReplyWriter> writers = List.of(ReplyWriter.ofBatch(2), ReplyWriter.ofBatch(2));
    for (int i = 0; i < 6; i += 2) {
      writers.get(0).integer(i);
      writers.get(1).integer(i + 1L);
      writers.forEach(out -> out.moveTo(channel.pipeline().firstContext()));
    }
    channel.flush();

    for (int i = 0; i < 6; i++) {
      ByteBuf sent = channel.readOutbound();
      assertThat(sent.toString(StandardCharsets.US_ASCII)).isEqualTo(":" + i + "\r\n");
      sent.release();
    }
  }

  @Test
  void lineBreakFromAClientDoesNotEndAnError() {
    assertThat(written(2, Reply.error("ERR unknown 'a\r\n+OK\r\n'")))
        .isEqualTo("-ERR unknown 'a  +OK  '\r\n");
  }

  @Test
  void restOfALargeReplyIsEncodedAsTheClientReads() {
    ReplyValue small = ReplyValue.text("s".repeat(10_000));
    ReplyValue inner = ReplyValue.array(ReplyValue.integer(7), ReplyValue.text("l".repeat(20_000)));
    List<ReplyValue> halves = new ArrayList<>(Collections.nCopies(999, small));
    halves.add(inner);
    ClientMemory memory = Accounts.replies(1 << 30, Runnable::run);
    EmbeddedChannel channel = new EmbeddedChannel();
    PacedOutput output = new PacedOutput(channel, "test", 0, memory);
    channel.pipeline().addLast(output, new ChannelInboundHandlerAdapter());

    ReplyWriter.write(
        Reply.array(Reply.of(ReplyValue.pairs(halves)), Reply.OK),
        3,
        channel.pipeline().lastContext());
    assertThat(output.moved()).as("in one turn of the thread").isLessThan(5 << 20);
    while (output.unsent() > 0) {
      channel.flush();
      channel.runPendingTasks();
    }

    String one = written(3, Reply.of(small));
    ByteBuf all = Unpooled.wrappedBuffer(channel.outboundMessages().toArray(new ByteBuf[0]));
    String expected =
        "*2\r\n*500\r\n"
            + ("*2\r\n" + one + one).repeat(499)
            + "*2\r\n"
            + one
            + written(3, Reply.of(inner))
            + "+OK\r\n";
    assertThat(all.toString(StandardCharsets.UTF_8).equals(expected)).isTrue();
    assertThat(memory.used()).isZero();
  }

  private static String written(int version, Reply reply) {
    ReplyWriter out = new ReplyWriter(version);
    reply.write(out);
    return out.toBuffer(UnpooledByteBufAllocator.DEFAULT).toString(StandardCharsets.UTF_8);
  }

  @Test
  void longErrorLosesItsMiddleUnlessAScriptReturnsIt() {
    String line = "ERR no such group '" + "g".repeat(100_000) + "' for this key";
    assertThat(written(2, Reply.error(line)))
        .hasSizeLessThan(2100)
        .startsWith("-ERR no such group 'ggg")
        .contains("g...g")
        .endsWith("ggg' for this key\r\n");
    assertThat(written(2, Reply.of(new ReplyValue.Failure(line)))).isEqualTo("-" + line + "\r\n");
  }
}
