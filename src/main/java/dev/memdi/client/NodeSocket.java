package dev.memdi.client;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.RefusalKind;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.client.protocol.ClusterMap;
import java.io.BufferedOutputStream;
import java.io.Closeable;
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
public final class NodeSocket {
  private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(2).toMillis();

  /** A node hashes a password slowly, and after the other attempts from the same address. */
  private static final int PASSWORD_TIMEOUT_MILLIS = (int) Duration.ofSeconds(10).toMillis();

  /** More than the buffers of both systems take from a node that reads nothing. */
  private static final int SOCKET_BUFFERS = 16 << 20;

  private static final String GENERATED_SECRET = "mdi_";
  private static final byte[] END = {'\r', '\n'};

  private final Closeable plain;
  private final OutputStream out;
  private final TimedInput input;
  private final RespReader in;

  /**
   * @param plain the socket below TLS
   */
  private NodeSocket(Closeable plain, InputStream from, OutputStream to) {
    this.plain = plain;
    this.out = new BufferedOutputStream(to, 64 * 1024);
    this.input = new TimedInput(from);
    this.in = new RespReader(input::read, StandardCharsets.UTF_8);
  }

  /** A new socket, and the map of the node's default keyspace. */
  record Opened(NodeSocket socket, ClusterMap map) {}

  /** The part of a handshake that follows the authentication. */
  private interface Handshake<T> {
    T finish(NodeSocket socket) throws IOException, NotConnectedException;
  }

  /** Begins a connection to a node in this JVM. {@code end} must also end a pending read. */
  public static NodeSocket over(InputStream replies, OutputStream requests, Closeable end)
      throws IOException, NotConnectedException {
    NodeSocket node = new NodeSocket(end, replies, requests);
    try {
      node.request(List.of("HELLO", "3"));
      return node;
    } catch (IOException | NotConnectedException | RuntimeException e) {
      node.close();
      throw e;
    }
  }

  /**
   * Connects like {@link #open}, but as any Redis client: a node that is cut off from the others
   * refuses its commands.
   */
  static NodeSocket openForRedis(NodeAddress address, ClientUrl url, SSLContext tls)
      throws IOException, NotConnectedException {
    return connect(address, url, tls, node -> node);
  }

  /**
   * Connects and authenticates.
   *
   * @throws NotConnectedException if the node denies access, as all other nodes would
   */
  static Opened open(NodeAddress address, ClientUrl url, SSLContext tls)
      throws IOException, NotConnectedException {
    return connect(
        address,
        url,
        tls,
        node -> new Opened(node, mapOf(node.request(mapCommand(Optional.empty())))));
  }

  private static <T> T connect(
      NodeAddress address, ClientUrl url, SSLContext tls, Handshake<T> handshake)
      throws IOException, NotConnectedException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
      Socket upper = url.tls() ? secured(socket, address, tls) : socket;
      NodeSocket node = new NodeSocket(socket, upper.getInputStream(), upper.getOutputStream());
      if (!url.user().isEmpty() && !url.secret().startsWith(GENERATED_SECRET)) {
        socket.setSoTimeout(PASSWORD_TIMEOUT_MILLIS);
      }
      requireSupported(
          node.request(
              url.user().isEmpty()
                  ? List.of("HELLO", "3")
                  : List.of("HELLO", "3", "AUTH", url.user(), url.secret())));
      T opened = handshake.finish(node);
      socket.setSoTimeout(0);
      return opened;
    } catch (IOException | NotConnectedException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Checks the reply to {@code HELLO}, in which a node with this client's protocol names its
   * version. This is no denial, since another address may be right.
   */
  private static void requireSupported(RespMessage hello) throws IOException {
    List<ReplyValue> fields =
        hello.value() instanceof ReplyValue.Aggregate map ? map.items() : List.of();
    if (!fields.contains(ReplyValue.bulk(Bytes.utf8("memdi_version")))) {
      throw new IOException(
          "this is no node of memdi 0.6.0 or later: check the address, or upgrade the cluster");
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

  private RespMessage request(List<String> arguments) throws IOException, NotConnectedException {
    command(arguments);
    flush();
    return accepted(in.next());
  }

  /** Throws for an error reply. A denial holds for all nodes; other errors only for this one. */
  static RespMessage accepted(RespMessage reply) throws IOException, NotConnectedException {
    if (reply instanceof RespMessage.Failure failure) {
      if (failure.isDenial()) {
        throw new NotConnectedException(failure.refusal());
      }
      throw new IOException(failure.line());
    }
    return reply;
  }

  /** The command that requests the map of a keyspace, or of the node's default keyspace. */
  static List<String> mapCommand(Optional<String> keyspace) {
    String version = Integer.toString(ClusterMap.VERSION);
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
        throw new NotConnectedException(RefusalKind.OTHER.with(String.valueOf(e.getMessage())));
      }
    }
    RespMessage.Failure failure =
        reply instanceof RespMessage.Failure error ? error : new RespMessage.Failure("no map");
    throw new NotConnectedException(
        failure.isDenial()
            ? failure.refusal()
            : new Refusal.Invalid(failure.line().replaceFirst("^ERR ", "")));
  }

  /** Sends requests in arguments of at most {@code longestWord} bytes. */
  void execute(byte[] requests, int length, int longestWord) throws IOException {
    int arguments = (length + longestWord - 1) / longestWord;
    line('*', 2 + arguments);
    argument("MEMDI".getBytes(StandardCharsets.US_ASCII), 0, 5);
    argument("DO".getBytes(StandardCharsets.US_ASCII), 0, 2);
    for (int at = 0; at < length; at += longestWord) {
      argument(requests, at, Math.min(longestWord, length - at));
      if (at >= SOCKET_BUFFERS) { // the node reads, and can't answer a PING before the end
        input.at = System.nanoTime();
      }
    }
  }

  void command(List<String> arguments) throws IOException {
    write(arguments.stream().map(Bytes::utf8).toList());
  }

  void write(List<Bytes> arguments) throws IOException {
    line('*', arguments.size());
    for (Bytes bytes : arguments) {
      argument(bytes.array(), 0, bytes.length());
    }
  }

  private void argument(byte[] bytes, int from, int length) throws IOException {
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
    return input.at;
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
  }
}
