package dev.memdi.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RespReaderTest {
  private static RespReader reader(String text) {
    var in = new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1));
    return new RespReader(in::read, StandardCharsets.UTF_8);
  }

  @Test
  void messagesFollowOneAnother() throws IOException {
    RespReader in =
        reader("%1\r\n+a\r\n*1\r\n:1\r\n-ERR no\r\n>2\r\n$1\r\na\r\n$0\r\n\r\n$2\r\n\r\n\r\n_\r\n");
    assertThat(in.next().value())
        .isEqualTo(
            ReplyValue.map(
                List.of(new ReplyValue.Simple("a"), ReplyValue.array(ReplyValue.integer(1)))));
    assertThat(in.next()).isEqualTo(new RespMessage.Failure("ERR no"));
    assertThat(in.next()).isEqualTo(new RespMessage.Push(List.of(Bytes.utf8("a"), Bytes.EMPTY)));
    assertThat(in.next()).isEqualTo(new RespMessage.Bulk(Bytes.utf8("\r\n")));
    assertThat(in.next()).isEqualTo(new RespMessage.Other(ReplyValue.NULL));
    assertThatThrownBy(in::next).isInstanceOf(EOFException.class);
  }

  @Test
  void eachTypeOfReplyKeepsItsValue() throws IOException {
    assertThat(reader("~5\r\n#t\r\n,1.5\r\n(12\r\n=6\r\ntxt:hi\r\n-ERR no\r\n").next().value())
        .isEqualTo(
            ReplyValue.set(
                List.of(
                    new ReplyValue.Bool(true),
                    new ReplyValue.Real(Bytes.utf8("1.5")),
                    new ReplyValue.BigNumber(Bytes.utf8("12")),
                    new ReplyValue.Verbatim(Bytes.utf8("txt"), Bytes.utf8("hi")),
                    new ReplyValue.Failure("ERR no"))));
    assertThatThrownBy(reader("*1\r\n".repeat(100_000))::next).hasMessageContaining("too deeply");
  }

  @Test
  void bulkStringIsWholeWhenItSpansSeveralBuffers() throws IOException {
    String text = "0123456789".repeat(20_000);
    RespReader in = reader("$200000\r\n" + text + "\r\n-ERR no\r\n");

    assertThat(in.next()).isEqualTo(new RespMessage.Bulk(Bytes.utf8(text)));
    assertThat(in.next()).isEqualTo(new RespMessage.Failure("ERR no"));
    assertThatThrownBy(reader("$200001\r\n" + text)::next).isInstanceOf(EOFException.class);
  }

  @Test
  void longStringGrowsAsItArrives() throws IOException {
    String text = "0123456789".repeat(1_700_000);

    assertThat(reader("$17000000\r\n" + text + "\r\n").reply()).isEqualTo(ReplyValue.text(text));
    assertThatThrownBy(reader("$2147483647\r\nab")::next).isInstanceOf(EOFException.class);
  }

  @Test
  void commandMayFollowEmptyLines() throws IOException {
    RespReader in = reader("\n\n*2\r\n$3\r\nDEL\r\n$0\r\n\r\n");

    assertThat(in.command()).containsExactly(Bytes.utf8("DEL"), Bytes.EMPTY);
    assertThat(in.position()).isEqualTo(21);
  }

  /** An import takes the end of the stream for a log that a crash has cut short. */
  @ParameterizedTest
  @ValueSource(strings = {"*0\r\n", "*1\r\n*1\r\n", "*1\r\n$-1\r\n", "*1\r\n$999999999\r\n"})
  void damagedCommandIsNotTakenForTheEndOfTheStream(String text) {
    assertThatThrownBy(reader(text)::command).isInstanceOf(ProtocolException.class);
  }

  @Test
  void answerOfAnHttpPortIsNamed() {
    assertThatThrownBy(reader("HTTP/1.1 400 Bad Request\r\n")::next)
        .hasMessageContainingAll("this is an HTTP port", "memdi.node.resp.port");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HTTP/1.1 400\r\n",
        "$x\r\n",
        "$1\r\nab\r\n",
        "$5\r\nab",
        "+a\rb",
        "$2",
        ":x\r\n",
        "=1\r\na\r\n"
      })
  void anythingElseIsAnError(String text) {
    assertThatThrownBy(reader(text)::next).isInstanceOf(IOException.class);
  }
}
