package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.client.protocol.ClusterMap;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * A socket to a node that has accepted the client. One thread may write while another one reads.
 */
final class NodeSocket {
  private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(2).toMillis();

  /** A node hashes a password slowly, and after the other attempts from the same address. */
  private static final int PASSWORD_TIMEOUT_MILLIS = (int) Duration.ofSeconds(10).toMillis();

  /** More than the buffers of both systems take from a node that reads nothing. */
  private static final int SOCKET_BUFFERS = 16 << 20;

  private static final String GENERATED_SECRET = "mdi_";
  private static final byte[] END = {'\r', '\n'};

  private final Socket plain;
  private final OutputStream out;
  private final TimedInput input;
  private final RespReader in;

  /**
   * @param plain the socket below TLS
   * @param socket the same one if there is no TLS
   */
  private NodeSocket(Socket plain, Socket socket) throws IOException {
    this.plain = plain;
    this.out = new BufferedOutputStream(socket.getOutputStream(), 64 * 1024);
    this.input = new TimedInput(socket.getInputStream());
    this.in = new RespReader(input);
  }

  /** A new socket, and the map of the node's default keyspace. */
  record Opened(NodeSocket socket, ClusterMap map) {}

  /**
   * Connects and signs in.
   *
   * @throws NotConnectedException if the node denies access, as all other nodes would
   */
  static Opened open(NodeAddress address, ClientUrl url, SSLContext tls)
      throws IOException, NotConnectedException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
      NodeSocket node = new NodeSocket(socket, url.tls() ? secured(socket, address, tls) : socket);
      ClusterMap map = node.handshake(url);
      socket.setSoTimeout(0);
      return new Opened(node, map);
    } catch (IOException | NotConnectedException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private static Socket secured(Socket socket, NodeAddress address, SSLContext tls)
      throws IOException {
    SSLSocket secure =
        (SSLSocket)
            tls.getSocketFactory().createSocket(socket, address.host(), address.port(), true);
    SSLParameters parameters = secure.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS"); // compares the names
    secure.setSSLParameters(parameters);
    secure.startHandshake();
    return secure;
  }

  private ClusterMap handshake(ClientUrl url) throws IOException, NotConnectedException {
    if (!url.user().isEmpty() && !url.secret().startsWith(GENERATED_SECRET)) {
      plain.setSoTimeout(PASSWORD_TIMEOUT_MILLIS);
    }
    command(
        url.user().isEmpty()
            ? List.of("HELLO", "3")
            : List.of("HELLO", "3", "AUTH", url.user(), url.secret()));
    flush();
    accepted(in.next());
    command(mapCommand(Optional.empty()));
    flush();
    return mapOf(accepted(in.next()));
  }

  /** Throws for an error reply. A denial holds for all nodes; other errors only for this one. */
  private static RespMessage accepted(RespMessage reply) throws IOException, NotConnectedException {
    if (reply instanceof RespMessage.Failure failure) {
      if (isDenial(failure.line())) {
        throw new NotConnectedException(Refusal.Invalid.denied(failure.line()));
      }
      throw new IOException(failure.line());
    }
    return reply;
  }

  private static boolean isDenial(String line) {
    return line.startsWith("WRONGPASS ")
        || line.startsWith("NOAUTH ")
        || line.startsWith("NOPERM ");
  }

  /** The command that requests the map of a keyspace, or of the node's default keyspace. */
  static List<String> mapCommand(Optional<String> keyspace) {
    String version = Integer.toString(ClusterMap.VERSION_WITH_EVICTIONS);
    return keyspace
        .map(name -> List.of("MEMDI", "HELLO", version, name))
        .orElse(List.of("MEMDI", "HELLO", version));
  }

  /** Reads the reply to {@link #mapCommand}. */
  static ClusterMap mapOf(RespMessage reply) throws NotConnectedException {
    if (reply instanceof RespMessage.Bulk bulk) {
      try {
        return ClusterMap.of(bulk.bytes());
      } catch (MalformedBytesException e) {
        throw new NotConnectedException(new Refusal.Invalid(String.valueOf(e.getMessage())));
      }
    }
    String line = reply instanceof RespMessage.Failure failure ? failure.line() : "no map";
    throw new NotConnectedException(
        isDenial(line)
            ? Refusal.Invalid.denied(line)
            : new Refusal.Invalid(line.replaceFirst("^ERR ", "")));
  }

  /** Sends requests in words of at most {@code longestWord} bytes. */
  void execute(byte[] requests, int length, int longestWord) throws IOException {
    int words = (length + longestWord - 1) / longestWord;
    line('*', 2 + words);
    word("MEMDI".getBytes(StandardCharsets.US_ASCII), 0, 5);
    word("DO".getBytes(StandardCharsets.US_ASCII), 0, 2);
    for (int at = 0; at < length; at += longestWord) {
      word(requests, at, Math.min(longestWord, length - at));
      if (at >= SOCKET_BUFFERS) { // the node reads, and can't answer a PING before the end
        input.at = System.nanoTime();
      }
    }
  }

  void command(List<String> words) throws IOException {
    line('*', words.size());
    for (String text : words) {
      Bytes bytes = Bytes.utf8(text);
      word(bytes.array(), 0, bytes.length());
    }
  }

  private void word(byte[] bytes, int from, int length) throws IOException {
    line('$', length);
    out.write(bytes, from, length);
    out.write(END);
  }

  private void line(char kind, int number) throws IOException {
    out.write(kind);
    out.write(Integer.toString(number).getBytes(StandardCharsets.US_ASCII));
    out.write(END);
  }

  void flush() throws IOException {
    out.flush();
  }

  /** Waits for the next message. */
  RespMessage next() throws IOException {
    return in.next();
  }

  /** When the node last sent anything, also a part of a message. */
  long lastReadAt() {
    return input.at();
  }

  /**
   * Closes the socket without TLS' close_notify, which would wait for a thread that is stuck in a
   * write.
   */
  void close() {
    try {
      plain.close();
    } catch (IOException e) {
      // it is of no use any more, closed or not
    }
  }

  /** The input from a node, with the time of the last read. */
  private static final class TimedInput extends FilterInputStream {
    private volatile long at = System.nanoTime();

    TimedInput(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = super.read(bytes, from, length);
      at = System.nanoTime();
      return count;
    }

    long at() {
      return at;
    }
  }
}
