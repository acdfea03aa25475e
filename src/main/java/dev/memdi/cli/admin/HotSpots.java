package dev.memdi.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.memdi.api.ByteSize;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.RedisReplies;
import dev.memdi.cli.terminal.TextTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.IntStream;

/** The hot keys and the heavy clients in {@code memdi top}. */
final class HotSpots {
  private static final String[] CLIENT_TITLES = {
    "HEAVY CLIENT", "NODE", "ADDRESS", "NAME", "USER", "COMMANDS/S", "IN/S", "OUT/S"
  };

  private HotSpots() {}

  /** Returns the tables for the time since the last call, or the reason why there are none. */
  static String read(NodeClient node) {
    JsonNode reply;
    byte[] requests = "MEMDI TOP\r\nQUIT\r\n".getBytes(UTF_8);
    try (RedisReplies replies = new RedisReplies(node, "/resp", requests, TextNode::valueOf)) {
      reply = replies.next();
    } catch (IOException e) {
      return "\nNo hot keys: " + NodeUrl.reason(e) + "\n";
    }
    if (reply.has("error")) {
      return "\nNo hot keys: " + reply.path("error").asText() + "\n";
    }
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    print(reply.path(0), out, 0, "HOT KEY", "KEYSPACE", "DATABASE", "REQUESTS/S");
    print(reply.path(1), out, 2, CLIENT_TITLES);
    return text.toString();
  }

  /** The last {@code sizes} columns are bytes. */
  private static void print(JsonNode rows, PrintWriter out, int sizes, String... titles) {
    TextTable table = new TextTable(titles);
    for (JsonNode row : rows) {
      table.add(
          IntStream.range(0, titles.length)
              .mapToObj(at ->
                  at < titles.length - sizes
                      ? row.path(at).asText()
                      : ByteSize.text(row.path(at).asLong()))
              .toArray());
    }
    if (!rows.isEmpty()) {
      out.println();
      table.print(out);
    }
  }
}
