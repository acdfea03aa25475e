package dev.memdi.edge.resp.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.command.Arguments;
import dev.memdi.testing.FewerTries;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@AddLifecycleHook(FewerTries.class)
class RequestParserTest {
  private static final int MAX_BULK = 1000;
  private static final long MAX_REQUEST = 5000;

  @Test
  void arraysAndLinesMayFollowEachOther() throws Exception {
    assertThat(parse("*2\r\n$3\r\nGET\r\n$1\r\nk\r\nPING hi\r\n*1\r\n$4\r\nPING\r\n"))
        .containsExactly(List.of("GET", "k"), List.of("PING", "hi"), List.of("PING"));
  }

  @Test
  void anyBytesMayStandInAWord() throws Exception {
    assertThat(parse("*2\r\n$4\r\n\r\n$1\r\n$0\r\n\r\n")).containsExactly(List.of("\r\n$1", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\r\n", "\n", "   \r\n", "*0\r\n", "*-1\r\n"})
  void emptyInputYieldsNoRequest(String nothing) throws Exception {
    assertThat(parse(nothing + "PING\r\n")).containsExactly(List.of("PING"));
  }

  @Test
  void linesAreReadAsAPersonTypesThem() throws Exception {
    assertThat(parse("SET  \"a b\\x41\\n\\\"\" 'it\\'s \\n' plain\n"))
        .containsExactly(List.of("SET", "a bA\n\"", "it's \\n", "plain"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET \"a", "SET 'a", "SET \"a\"b", "SET 'a'b", "SET \"a\\"})
  void quotesThatDoNotEndAreRefused(String line) {
    refused(line + "\r\n", "unbalanced quotes in request");
  }

  @ParameterizedTest
  @CsvSource({
    "*x, invalid multibulk length",
    "*, invalid multibulk length",
    "*2147483648, invalid multibulk length",
    "*99999999999999999999, invalid multibulk length",
    "*1~x, 'expected ''$'', got ''x'''",
    "*1~$x, invalid bulk length",
    "*1~$-1, invalid bulk length",
    "*1~$536870913, invalid bulk length",
    "*1~$999999999999999999, invalid bulk length",
    "*1~$1~abc, a bulk string is longer than announced"
  })
  void malformedInputIsRefused(String bytes, String why) {
    refused(bytes.replace("~", "\r\n") + "\r\n", why);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POST / HTTP/1.1",
        "GET /kv/a HTTP/1.1",
        "get / HTTP/1.0",
        "PRI * HTTP/2.0",
        "POST",
        "host: 127.0.0.1:6379"
      })
  void httpRequestIsRefused(String line) {
    refused(line + "\r\nSET k v\r\n", "this port does not support HTTP");
  }

  @Test
  void tlsIsRefusedBeforeALineEnds() {
    refused("\u0016\u0003\u0001", "this port does not support TLS");
  }

  @Test
  void argumentsOfHttpMayBeKeysAndValues() throws Exception {
    assertThat(parse("SET POST HTTP/1.1\r\nGET Host:\r\n"))
        .containsExactly(List.of("SET", "POST", "HTTP/1.1"), List.of("GET", "Host:"));
  }

  @Test
  void requestOverALimitIsSkippedAndTheNextOneIsParsed() {
    String argument = "$1000\r\n" + "x".repeat(1000) + "\r\n";
    skipped("*4\r\n" + argument.repeat(4), "2000 bytes (memdi.limits.message)");
    skipped(
        "*2\r\n$1002\r\n" + "QUIT\r\n".repeat(167) + "\r\n" + argument,
        "1000 (memdi.limits.value)");
    skipped("*1025\r\n" + "$0\r\n\r\n".repeat(1025), "1024 (memdi.limits.message)");
  }

  @Test
  void largeArgumentIsGatheredAsItArrives() throws Exception {
    byte[] argument = new byte[1_500_001];
    new Random(1).nextBytes(argument);
    ByteBuf whole = Unpooled.buffer();
    write(whole, "*1\r\n$" + argument.length + "\r\n");
    whole.writeBytes(argument);
    RequestParser parser =
        new RequestParser(() -> argument.length, argument.length, () -> false, _ -> true);
    InputBuffer there = new InputBuffer();
    while (whole.isReadable()) {
      there.append(whole.readSlice(Math.min(60_000, whole.readableBytes())));
      assertThat(parser.next(there)).isNull();
      assertThat(there.isEmpty()).isTrue();
    }
    assertThat(parser.parsed()).isEqualTo(argument.length);

    write(whole, "\r\nPING\r\n");
    there.append(whole);

    assertThat(parser.next(there).words()).containsExactly(Bytes.wrap(argument));
    assertThat(parser.next(there).name()).isEqualTo("ping");
  }

  private static void skipped(String request, String limit) {
    String text = request + "PING\r\n";
    List<Object> found = meaning(text, text.length() > 10_000 ? text.length() : 1, false);
    assertThat(found).hasSize(2);
    assertThat(((WireRequest) found.getFirst()).error()).endsWith("over the limit of " + limit);
    assertThat(((WireRequest) found.getLast()).name()).isEqualTo("ping");
  }

  @Test
  void aLineThatDoesNotEndIsRefusedInTime() {
    refused("x".repeat(64 * 1024), "too big inline request");
    refused("*" + "1".repeat(64 * 1024), "too big mbulk count string");
    refused("*1\r\n$" + "1".repeat(64 * 1024), "too big bulk count string");
  }

  @Property(tries = 200)
  void piecesMakeNoDifference(
      @ForAll @Size(max = 5) List<@Size(min = 1, max = 4) List<byte[]>> requests,
      @ForAll Random random)
      throws Exception {
    ByteBuf whole = Unpooled.buffer();
    for (List<byte[]> arguments : requests) {
      write(whole, "*" + arguments.size() + "\r\n");
      for (byte[] argument : arguments) {
        write(whole, "$" + argument.length + "\r\n");
        whole.writeBytes(argument);
        write(whole, "\r\n");
      }
    }
    RequestParser parser =
        new RequestParser(() -> MAX_BULK, Long.MAX_VALUE, () -> false, _ -> true);
    List<List<byte[]>> parsed = new ArrayList<>();
    InputBuffer there = new InputBuffer();
    while (whole.isReadable()) {
      there.append(whole.readSlice(1 + random.nextInt(Math.min(9, whole.readableBytes()))));
      for (WireRequest next = parser.next(there); next != null; next = parser.next(there)) {
        parsed.add(next.words().stream().map(argument -> argument.array().clone()).toList());
      }
    }
    assertThat(parsed).usingRecursiveComparison().isEqualTo(requests);
  }

  @Property(tries = 500)
  void anyBytesAreReadOrRefused(
      @ForAll byte[] bytes, @ForAll @IntRange(min = 0, max = 3) int kind) {
    ByteBuf in = Unpooled.buffer();
    write(in, List.of("", "*", "*3\r\n$", "\"").get(kind));
    in.writeBytes(bytes);
    RequestParser parser = new RequestParser(() -> MAX_BULK, MAX_REQUEST, () -> false, _ -> true);
    InputBuffer there = new InputBuffer();
    there.append(in);
    int left = there.length();
    try {
      while (parser.next(there) != null) {
        assertThat(there.length()).isLessThan(left);
        left = there.length();
      }
    } catch (ProtocolException refused) {
      assertThat(refused.getMessage()).isNotBlank().doesNotContain("\r").doesNotContain("\n");
    }
  }

  /** A request that is all there takes a shorter way through the parser than one in pieces. */
  @Property(tries = 3000)
  void damagedRequestsMeanTheSameAtOnceAndByteByByte(@ForAll long seed, @ForAll boolean stranger) {
    Random random = new Random(seed);
    StringBuilder text = new StringBuilder();
    for (int request = 0; request < 2; request++) {
      int arguments = 1 + random.nextInt(12);
      text.append("*" + arguments + "\r\n");
      for (int i = 0; i < arguments; i++) {
        int length = random.nextInt(4) == 0 ? random.nextInt(MAX_BULK + 50) : random.nextInt(3);
        text.append("$" + length + "\r\n" + "1".repeat(length) + "\r\n");
      }
    }
    String harmful = "*$\r\n019-x";
    for (int damage = random.nextInt(3); damage > 0; damage--) {
      int at = random.nextInt(Math.min(40, text.length()));
      int other = random.nextInt(harmful.length());
      text.replace(at, at + random.nextInt(2), harmful.substring(other, other + random.nextInt(2)));
    }

    assertThat(meaning(text.toString(), text.length(), stranger))
        .isEqualTo(meaning(text.toString(), 1, stranger));
  }

  /** The requests in the text, and the error at its end, if it arrives in pieces of that size. */
  private static List<Object> meaning(String text, int piece, boolean stranger) {
    ByteBuf whole = Unpooled.buffer();
    write(whole, text);
    RequestParser parser =
        new RequestParser(() -> MAX_BULK, 2 * MAX_BULK, () -> stranger, _ -> true);
    InputBuffer there = new InputBuffer();
    List<Object> found = new ArrayList<>();
    try {
      while (whole.isReadable()) {
        there.append(whole.readSlice(piece));
        for (WireRequest next = parser.next(there); next != null; next = parser.next(there)) {
          found.add(next);
        }
      }
    } catch (ProtocolException refused) {
      found.add(String.valueOf(refused.getMessage()));
    }
    return found;
  }

  private static List<List<String>> parse(String text) throws ProtocolException {
    ByteBuf in = Unpooled.buffer();
    write(in, text);
    InputBuffer there = new InputBuffer();
    there.append(in);
    RequestParser parser = new RequestParser(() -> MAX_BULK, MAX_REQUEST, () -> false, _ -> true);
    List<List<String>> parsed = new ArrayList<>();
    for (WireRequest next = parser.next(there); next != null; next = parser.next(there)) {
      parsed.add(next.words().stream().map(Arguments::latin1).toList());
    }
    assertThat(there.isEmpty()).isTrue();
    return parsed;
  }

  private static void refused(String text, String why) {
    assertThatThrownBy(() -> parse(text)).isInstanceOf(ProtocolException.class).hasMessage(why);
  }

  private static void write(ByteBuf to, String text) {
    to.writeCharSequence(text, StandardCharsets.ISO_8859_1);
  }
}
