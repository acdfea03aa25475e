package dev.memdi.edge.http.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class RequestFramingTest {
  private static final String GET = "GET /kv/a HTTP/1.1\r\nHost: a\r\n\r\n";
  private static final String PUT = "PUT /kv/a HTTP/1.1\nContent-Length: 31\n\n" + GET;
  private static final String CHUNKED = "PUT /kv/a HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n";

  /** The parts for a text that arrives in reads of the given size. */
  private static List<String> parts(String text, int size) {
    RequestFraming framing = new RequestFraming(200);
    List<String> parts = new ArrayList<>();
    for (ByteString left = ByteString.fromString(text); !left.isEmpty(); left = left.drop(size)) {
      for (ByteString read = left.take(size); !read.isEmpty(); ) {
        ChannelFlow.Part part = framing.next(read);
        parts.add(part.bytes().decodeString(ISO_8859_1));
        read = read.drop(part.used());
      }
    }
    parts.removeIf(String::isEmpty);
    return parts;
  }

  @Test
  void noPartCrossesTheEndOfARequest() {
    List<String> requests = List.of(GET, PUT, GET, GET, PUT, PUT, GET);
    String all = String.join("\r\n", requests);
    assertThat(parts(all, all.length())).isEqualTo(requests);
    for (int size = 1; size < all.length(); size++) {
      var parts = parts(all, size).iterator();
      for (String request : requests) {
        StringBuilder joined = new StringBuilder();
        while (joined.length() < request.length()) {
          joined.append(parts.next());
        }
        assertThat(joined).as("reads of %d", size).hasToString(request);
      }
    }
  }

  @Test
  void chunkIsCutAtTheEndOfEachRead() {
    String all = CHUNKED + "64;a=b\r\n" + "x".repeat(100) + "\r\n0\r\nTrailer: 1\r\n\r\n" + GET;
    assertThat(parts(all, CHUNKED.length() + 8 + 32))
        .containsExactly(
            CHUNKED + "20\r\n" + "x".repeat(32) + "\r\n",
            "44\r\n" + "x".repeat(68),
            "\r\n0\r\n\r\n",
            GET);
  }

  @Test
  void rawTargetIsEscapedInReadsOfAnySize() {
    for (int size = 1; size < 70; size++) {
      assertThat(String.join("", parts(GET + GET.replace("/a", "/größe"), size)))
          .isEqualTo(GET + GET.replace("/a", "/gr%C3%B6%C3%9Fe"));
    }
  }

  @Test
  void endlessLinesAreRejected() {
    for (String start : List.of("", "GET /", "GET / HTTP/1.1\nContent-Length:", CHUNKED + "0\n")) {
      for (String unit : List.of("\n", "0", "a: b\n")) {
        if (start.isEmpty() || !unit.equals("\n")) {
          assertThat(parts(start + unit.repeat(1_000) + GET, 7)).last().asString().contains("\0");
        }
      }
    }
  }
}
