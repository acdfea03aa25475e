package dev.memdi.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.terminal.TerminalText;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;

/** The replies of one connection through {@code POST /resp}, in the JSON of {@code /command}. */
final class RedisReplies implements Closeable {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The node sends a heartbeat four times as often. */
  private static final Duration SILENCE = Duration.ofMinutes(1);

  private final InputStream in;

  private RedisReplies(InputStream in) {
    this.in = new BufferedInputStream(in);
  }

  /** Sends the commands. The first reply is that of {@code HELLO}. */
  static RedisReplies of(NodeClient node, String target, List<RedisArguments> commands)
      throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    // In version 3, the results of a query are seven levels deep.
    boolean isQuery = commands.getLast().name().matches("ft\\.(search|aggregate)");
    body.writeBytes((isQuery ? "HELLO 2\r\n" : "HELLO 3\r\n").getBytes(UTF_8));
    for (RedisArguments command : commands) {
      body.writeBytes(("*" + command.words().size() + "\r\n").getBytes(UTF_8));
      command
          .bytes()
          .forEach(word -> {
            body.writeBytes(("$" + word.length() + "\r\n").getBytes(UTF_8));
            body.writeBytes(word.array());
            body.writeBytes("\r\n".getBytes(UTF_8));
          });
    }
    if (!commands.getLast().isEndless()) {
      body.writeBytes("QUIT\r\n".getBytes(UTF_8));
    }
    return new RedisReplies(node.stream(target, body.toByteArray(), SILENCE));
  }

  /** Waits for the next reply. */
  JsonNode next() throws IOException {
    String line = line();
    String rest = line.substring(1);
    try {
      return switch (line.charAt(0)) {
        case '-' -> JSON.objectNode().put("error", rest);
        case ':' -> JSON.numberNode(Long.parseLong(rest));
        case '#' -> JSON.booleanNode(rest.equals("t"));
        case '_' -> JSON.nullNode();
        case '+', ',', '(' -> JSON.textNode(rest);
        case '$' -> rest.equals("-1") ? JSON.nullNode() : string(Integer.parseInt(rest), 0);
        case '=' -> string(Integer.parseInt(rest), "txt:".length());
        case '*', '~', '>' -> rest.equals("-1") ? JSON.nullNode() : list(Integer.parseInt(rest));
        case '%' -> {
          ArrayNode pairs = JSON.arrayNode();
          for (int left = Integer.parseInt(rest); left > 0; left--) {
            pairs.add(list(2));
          }
          yield pairs;
        }
        default -> throw new IOException("this is no reply of a memdi node: " + line);
      };
    } catch (NumberFormatException e) {
      throw new IOException("this is no reply of a memdi node: " + line, e);
    }
  }

  private JsonNode list(int size) throws IOException {
    ArrayNode items = JSON.arrayNode();
    while (items.size() < size) {
      items.add(next());
    }
    return items;
  }

  private JsonNode string(int length, int skipped) throws IOException {
    byte[] bytes = in.readNBytes(length);
    if (in.readNBytes(2).length < 2) {
      throw ended();
    }
    String text = TerminalText.decode(bytes).substring(skipped);
    return TerminalText.isText(text)
        ? JSON.textNode(text)
        : KeyText.put(JSON.objectNode(), "value", text);
  }

  /** Skips empty lines, which are heartbeats. */
  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n' || line.size() == 0; next = in.read()) {
      if (next < 0) {
        throw ended();
      } else if (next != '\r' && next != '\n') {
        line.write(next);
      }
    }
    return line.toString(UTF_8);
  }

  private static IOException ended() {
    return new EOFException(
        "the connection has ended: the node has stopped, or more than 4 MiB of replies waited");
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
