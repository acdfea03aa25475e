package dev.memdi.cli.local;

import dev.memdi.api.Bytes;
import dev.memdi.cli.client.RedisReplies;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.stream.Stream;

/**
 * A connection of the {@link TrainingLoad}. It sends prepared requests, so that it costs less than
 * the node that answers them.
 */
final class TrainingClient implements Closeable {
  private static final int PATIENCE_MILLIS = 30_000;
  private static final String LENGTH = "Content-Length: ";

  /** Requests that are sent together, and the number of their answers. */
  record Pipeline(Bytes bytes, int answers) {
    /** Commands of the Redis protocol, with spaces between their arguments. */
    static Pipeline ofCommands(List<String> commands) {
      var words =
          commands.stream().map(it -> Stream.of(it.split(" ", -1)).map(Bytes::utf8).toList());
      return new Pipeline(Bytes.wrap(RedisReplies.requests(words.toList())), commands.size());
    }

    /** One HTTP request. */
    static Pipeline ofRequest(String method, String path, String body) {
      String length = body.isEmpty() ? "" : LENGTH + body.length() + "\r\n";
      String head = method + " " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\n" + length + "\r\n";
      return new Pipeline(Bytes.utf8(head + body), 1);
    }
  }

  private final Socket socket;
  private final InputStream in;
  private final List<Pipeline> pipelines;
  private int next;
  private int awaited;
  private Bytes lastBody = Bytes.EMPTY;

  /** Connects to a port of this machine. The client sends the pipelines in turn, repeatedly. */
  TrainingClient(int port, List<Pipeline> pipelines) throws IOException {
    this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    this.in = new BufferedInputStream(socket.getInputStream());
    this.pipelines = pipelines;
  }

  /** Sends the next request, and returns the body of its response, or its bulk string. */
  String call() throws IOException {
    sendNext();
    awaitAnswers();
    return lastBody.utf8();
  }

  void sendNext() throws IOException {
    Pipeline pipeline = pipelines.get(next);
    next = (next + 1) % pipelines.size();
    socket.getOutputStream().write(pipeline.bytes().array());
    awaited += pipeline.answers();
  }

  /**
   * Reads the answers to all that was sent.
   *
   * @throws IOException if one is an error or does not come
   */
  void awaitAnswers() throws IOException {
    for (; awaited > 0; awaited--) {
      skipAnswer();
    }
  }

  private void skipAnswer() throws IOException {
    String line = line();
    if (line.startsWith("HTTP/1.1 2")) {
      readResponse();
    } else if (line.startsWith("$")) {
      int length = Integer.parseInt(line.substring(1));
      lastBody = Bytes.wrap(in.readNBytes(Math.max(0, length)));
      in.skipNBytes(length < 0 ? 0 : 2);
    } else if (line.startsWith("*")) {
      for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
        skipAnswer();
      }
    } else if (!line.startsWith("+") && !line.startsWith(":")) {
      throw new IOException("port %d returned %s".formatted(socket.getPort(), line));
    }
  }

  private void readResponse() throws IOException {
    int length = 0;
    for (String header = line(); !header.isEmpty(); header = line()) {
      if (header.startsWith(LENGTH)) {
        length = Integer.parseInt(header.substring(LENGTH.length()));
      }
    }
    lastBody = Bytes.wrap(in.readNBytes(length));
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("port %d closed the connection".formatted(socket.getPort()));
      }
      if (next != '\r') {
        line.append((char) next);
      }
    }
    return line.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
