package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.command.WireReply;
import dev.memdi.edge.resp.RawRespClient;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Sends commands that must succeed, and writes their replies in Python's notation. */
final class SampleClient {
  private final RawRespClient connection;

  SampleClient(RawRespClient connection) {
    this.connection = connection;
  }

  WireReply call(String line) {
    return call(List.of(line.split(" ")));
  }

  WireReply call(List<String> arguments) {
    WireReply reply = connection.exactly(arguments);
    assertThat(reply.kind()).as(() -> arguments + ": " + reply).isNotEqualTo('-');
    return reply;
  }

  String read(String line) {
    return notation(call(line));
  }

  String read(String... arguments) {
    return notation(call(List.of(arguments)));
  }

  /** Returns the first word of the error. */
  String refusal(String line) {
    WireReply reply = connection.exactly(List.of(line.split(" ")));
    assertThat(reply.kind()).as(() -> line + ": " + reply).isEqualTo('-');
    return "'" + reply.text().split(" ", 2)[0] + "'";
  }

  static Stream<String> items(WireReply array) {
    return array.items().stream().map(SampleClient::notation);
  }

  static String notation(WireReply reply) {
    return switch (reply.kind()) {
      case '*' -> items(reply).toList().toString();
      case ':' -> reply.text();
      case '$' -> "None";
      default -> quoted(reply.text());
    };
  }

  private static String quoted(String bytes) {
    char quote = bytes.contains("'") && !bytes.contains("\"") ? '"' : '\'';
    String special = "\t\n\r\\" + quote;
    StringBuilder text = new StringBuilder("b").append(quote);
    for (int i = 0; i < bytes.length(); i++) {
      char next = bytes.charAt(i);
      if (special.indexOf(next) >= 0) {
        text.append('\\').append(("tnr\\" + quote).charAt(special.indexOf(next)));
      } else if (next < ' ' || next > '~') {
        text.append("\\x").append(HexFormat.of().toHexDigits((byte) next));
      } else {
        text.append(next);
      }
    }
    return text.append(quote).toString();
  }

  static String tuple(String... parts) {
    return "(" + String.join(", ", parts) + ")";
  }

  /** The TTLs were ten years when the samples were made. */
  static String isOverADay(WireReply seconds) {
    return truth(Long.parseLong(seconds.text()) > 86_400);
  }

  static String truth(boolean value) {
    return value ? "True" : "False";
  }
}
