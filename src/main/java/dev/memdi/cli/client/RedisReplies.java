package dev.memdi.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.TerminalText;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** The replies of one connection through {@code POST /resp}, in the JSON of {@code /command}. */
public final class RedisReplies implements Closeable {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** The node sends a heartbeat four times as often. */
  private static final Duration SILENCE = Duration.ofMinutes(1);

  private final InputStream in;
  private final Function<String, JsonNode> strings;

  /** Sends the requests. {@code strings} gets each string as of {@link TerminalText#decode}. */
  public RedisReplies(
      NodeClient node, String target, byte[] requests, Function<String, JsonNode> strings)
      throws IOException {
    this.in = new BufferedInputStream(node.stream(target, requests, SILENCE));
    this.strings = strings;
  }

  /** Encodes commands as the requests of the Redis protocol. */
  public static byte[] requests(List<List<Bytes>> commands) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (List<Bytes> words : commands) {
      out.writeBytes(("*" + words.size() + "\r\n").getBytes(UTF_8));
      for (Bytes word : words) {
        out.writeBytes(("$" + word.length() + "\r\n").getBytes(UTF_8));
        out.writeBytes(word.array());
        out.writeBytes("\r\n".getBytes(UTF_8));
      }
    }
    return out.toByteArray();
  }

  /** Waits for the next reply. */
  public JsonNode next() throws IOException {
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
    return strings.apply(TerminalText.decode(bytes).substring(skipped));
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
