package dev.memdi.edge.http.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class RequestLineTest {
  private static final String ASKED = "GET /kv/größe HTTP/1.1\r\nX: ö\r\n\r\n";
  private static final String ESCAPED = "GET /kv/gr%C3%B6%C3%9Fe HTTP/1.1\r\nX: ö\r\n\r\n";

  private boolean idle = true;
  private final RequestLine line = new RequestLine(() -> idle, 50);

  /** The output for a text that arrives in chunks of the given size. */
  private String passed(String text, int size) {
    ByteString left = ByteString.fromString(text);
    ByteString passed = ByteString.emptyByteString();
    while (!left.isEmpty()) {
      passed = passed.concat(line.next(left.take(size)));
      left = left.drop(size);
    }
    return passed.decodeString(UTF_8);
  }

  @Test
  void aLineInPiecesOfAnySizeIsEscaped() {
    for (int size = 1; size <= ASKED.length() + 3; size++) {
      assertThat(passed(ASKED, size)).as("pieces of %d", size).isEqualTo(ESCAPED);
    }
  }

  @Test
  void whatIsNoRequestLineContinuesAsItIs() {
    assertThat(passed("größe", 2)).isEqualTo("größe");
    assertThat(passed("GRÖSSE\n", 2)).isEqualTo("GRÖSSE\n");
    idle = false;
    assertThat(passed(ASKED, 7)).isEqualTo(ASKED);
  }

  @Test
  void aLineWithoutEndDoesNotWaitForIt() {
    String endless = "GET /" + "a".repeat(100);
    assertThat(passed(endless, 1)).startsWith("GET /aaa").hasSizeGreaterThan(50);
    assertThat(passed("GET /", 1)).isEmpty();
    assertThat(line.rest().utf8String()).isEqualTo("GET /");
    assertThat(line.rest().isEmpty()).isTrue();
  }
}
