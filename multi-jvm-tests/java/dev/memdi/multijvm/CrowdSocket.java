package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.multijvm.Crowd.Reading;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/**
 * A connection for RESP or HTTP that copies no value and keeps no reply, so thousands are cheap.
 */
final class CrowdSocket implements AutoCloseable {
  /** The result of each call that has no error. */
  static final String OK = "OK";

  private static final int BUFFER = 8 << 10;
  private static final Duration SLOW_PACE = Duration.ofMillis(200);
  private static final int PATIENCE_MILLIS = 30_000;

  private final Socket socket = new Socket();
  private final InputStream in;
  private final OutputStream out;

  CrowdSocket(int port, Reading reading) throws IOException {
    try {
      // Otherwise the kernel takes megabytes of replies that the node should have to hold.
      socket.setReceiveBufferSize(reading == Reading.FAST ? 256 << 10 : BUFFER);
      socket.setTcpNoDelay(true);
      socket.connect(new InetSocketAddress("127.0.0.1", port), PATIENCE_MILLIS);
      InputStream raw = socket.getInputStream();
      in = new BufferedInputStream(reading == Reading.SLOWLY ? new Paced(raw) : raw, BUFFER);
      out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Opens a connection to the HTTP port, whose reads fail if the node is silent for 30 s. */
  static CrowdSocket http(Node node) throws IOException {
    CrowdSocket connection = new CrowdSocket(node.url("/").getPort(), Reading.FAST);
    connection.socket.setSoTimeout(PATIENCE_MILLIS);
    return connection;
  }

  /** Returns the body of a successful GET. Like a probe of Kubernetes, it has a new connection. */
  static String probe(Node node, String target) throws IOException {
    try (CrowdSocket connection = http(node)) {
      connection.write("GET " + target + " HTTP/1.0\r\nHost: localhost\r\n\r\n");
      connection.flush();
      int status = connection.readStatus();
      String rest = new String(connection.in.readAllBytes(), ISO_8859_1);
      if (status != 200) {
        throw new IOException("status %d: %s".formatted(status, rest));
      }
      return rest.substring(rest.indexOf("\r\n\r\n") + 4);
    }
  }

  void sendCommand(List<byte[]> words) throws IOException {
    write("*" + words.size() + "\r\n");
    for (byte[] word : words) {
      write("$" + word.length + "\r\n");
      out.write(word);
      write("\r\n");
    }
  }

  void sendRequest(String method, String target, byte[] body) throws IOException {
    write(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
    write((body.length == 0 ? "" : "Content-Length: " + body.length + "\r\n") + "\r\n");
    out.write(body);
  }

  void write(String text) throws IOException {
    out.write(text.getBytes(ISO_8859_1));
  }

  void flush() throws IOException {
    out.flush();
  }

  /** Reads a reply of RESP, and returns its first error at any depth, or {@link #OK}. */
  String readReply() throws IOException {
    String result = OK;
    for (long left = 1; left > 0; left--) {
      String line = line();
      switch (line.charAt(0)) {
        case '-' -> result = result.equals(OK) ? line.substring(1) : result;
        case '$', '=' -> skip(number(line) < 0 ? 0 : number(line) + 2);
        case '*', '~', '>' -> left += Math.max(0, number(line));
        case '%' -> left += 2 * number(line);
        default -> {}
      }
    }
    return result;
  }

  int readStatus() throws IOException {
    return Integer.parseInt(line().substring(9, 12));
  }

  /** Reads a whole response of HTTP, and returns its status. That of a watch never ends. */
  int readResponse() throws IOException {
    int status = readStatus();
    long length = 0;
    boolean chunked = false;
    for (String line = line(); !line.isEmpty(); line = line()) {
      String header = line.toLowerCase(Locale.ROOT);
      chunked |= header.equals("transfer-encoding: chunked");
      if (header.startsWith("content-length: ")) {
        length = Long.parseLong(header.substring(header.indexOf(' ') + 1));
      }
    }
    skip(length);
    while (chunked) {
      long chunk = Long.parseLong(line(), 16);
      skip(chunk + 2);
      chunked = chunk > 0;
    }
    return status;
  }

  private void skip(long bytes) throws IOException {
    in.skipNBytes(bytes);
  }

  private static long number(String line) {
    return Long.parseLong(line.substring(1));
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("the node has closed the connection");
      }
      line.append((char) next);
    }
    return line.substring(0, line.length() - 1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  /** Reads 40 KiB in a second. */
  private static final class Paced extends FilterInputStream {
    Paced(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      LockSupport.parkNanos(SLOW_PACE.toNanos());
      return in.read(bytes, offset, Math.min(length, BUFFER));
    }

    @Override
    public long skip(long bytes) throws IOException {
      LockSupport.parkNanos(SLOW_PACE.toNanos());
      return in.skip(Math.min(bytes, BUFFER));
    }
  }
}
