package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.jdk.IoFunction;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.RedisReplies;
import dev.memdi.client.RespReader;
import dev.memdi.rdb.RdbListener;
import dev.memdi.rdb.RdbReader;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A connection to a Redis server. Two threads may send. */
final class RedisConnection implements Closeable {
  static final String NO_PRIMARY = "this replica has lost its primary, and may lack writes";

  private static final int CONNECT_MILLIS = 5_000;
  private static final int READ_MILLIS = 60_000; // Redis' own repl-timeout

  /** An error reply. */
  static final class ErrorReply extends IOException {
    private static final long serialVersionUID = 1L;

    ErrorReply(String line) {
      super(line);
    }

    boolean hasCode(String... codes) {
      return List.of(codes).contains(ReplyValue.Failure.codeOf(String.valueOf(getMessage())));
    }

    /** Whether the server lacks or forbids the command, and a later try would not help. */
    boolean isRefusal() {
      return !hasCode("LOADING", "BUSY", "NOAUTH", "DENIED");
    }
  }

  /** TLS, and the name that the certificate must have if it is not the host's. */
  record Tls(SSLContext context, Optional<String> name) {}

  /** A server, and the arguments of {@code AUTH} if it needs them. Its text has no password. */
  record Server(String host, int port, Optional<Tls> tls, List<Bytes> signIn) {
    /** Another server of the same deployment. */
    Server at(String otherHost, String otherPort) {
      return new Server(otherHost, Integer.parseInt(otherPort), tls, signIn);
    }

    /** Uses a new connection. A failure ends the import. */
    <T> T ask(IoFunction<RedisConnection, T> request) {
      try (RedisConnection redis = open(this)) {
        return request.apply(redis);
      } catch (IOException e) {
        throw failure(e);
      }
    }

    /** Uses a new connection, for a caller that can bear a failure. */
    Map<String, String> describe() throws IOException {
      try (RedisConnection redis = open(this)) {
        return redis.describe();
      }
    }

    ImportException failure(IOException e) {
      String why = String.valueOf(e.getMessage());
      if (e instanceof SSLException) {
        why = "no secure connection: " + why + "; see --redis-ca, --redis-cert and --redis-name";
      } else if (e instanceof ErrorReply reply && reply.hasCode("NOAUTH", "WRONGPASS")) {
        why += " Set REDISCLI_AUTH to the password, or SENTINEL_AUTH to that of a Sentinel";
      } else {
        why = NodeUrl.reason(e);
      }
      return new ImportException(this + ": " + why);
    }

    @Override
    public String toString() {
      return (tls.isPresent() ? "rediss://" : "redis://") + host + ":" + port;
    }
  }

  private final Socket socket;
  private final RespReader in;
  private Runnable whenReading = () -> {};

  private RedisConnection(Socket socket) {
    this.socket = socket;
    this.in =
        new RespReader(
            (into, offset, length) -> {
              whenReading.run();
              int count = socket.getInputStream().read(into, offset, length);
              if (count < 0) { // so that nobody takes it for a damaged snapshot
                throw new SocketException("Redis has closed the connection");
              }
              return count;
            },
            ISO_8859_1);
  }

  static RedisConnection open(Server server) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(server.host, server.port), CONNECT_MILLIS);
      socket.setSoTimeout(READ_MILLIS);
      socket.setTcpNoDelay(true);
      if (server.tls.isPresent()) {
        Tls tls = server.tls.get();
        String name = tls.name.orElse(server.host);
        SSLSocket secure =
            (SSLSocket)
                tls.context.getSocketFactory().createSocket(socket, name, server.port, true);
        SSLParameters parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS"); // checks the host's name
        secure.setSSLParameters(parameters);
        socket = secure;
      }
      RedisConnection connection = new RedisConnection(socket);
      if (!server.signIn.isEmpty()) {
        var _ = connection.call("AUTH", server.signIn);
      }
      return connection;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  RespReader in() {
    return in;
  }

  void whenReading(Runnable action) {
    whenReading = action;
  }

  List<Bytes> call(Object... parts) throws IOException {
    send(List.of(arguments(parts)));
    return reply();
  }

  /** Returns an empty reply if the server lacks or forbids the command. */
  List<Bytes> callIfAllowed(Object... parts) throws IOException {
    send(List.of(arguments(parts)));
    return replyIfAllowed();
  }

  /** The strings and numbers of a reply, without its nesting and its nulls. */
  List<Bytes> reply() throws IOException {
    return arguments(nested(in.reply()));
  }

  /** A reply as {@link Bytes} or as a list of such replies. A null is an empty list. */
  static Object nested(ReplyValue reply) throws ErrorReply {
    return switch (reply) {
      case ReplyValue.Failure(String line) -> throw new ErrorReply(line);
      case ReplyValue.Bulk(Bytes bytes) -> bytes;
      case ReplyValue.Simple(String line) -> Bytes.wrap(line.getBytes(ISO_8859_1));
      case ReplyValue.Int(long number) -> Bytes.utf8(Long.toString(number));
      case ReplyValue.Aggregate(var _, List<ReplyValue> items) -> {
        List<Object> all = new ArrayList<>();
        for (ReplyValue item : items) {
          all.add(nested(item));
        }
        yield all;
      }
      default -> List.of();
    };
  }

  List<Bytes> replyIfAllowed() throws IOException {
    try {
      return reply();
    } catch (ErrorReply e) {
      if (!e.isRefusal()) {
        throw e;
      }
      return List.of();
    }
  }

  synchronized void send(List<List<Bytes>> commands) throws IOException {
    socket.getOutputStream().write(RedisReplies.requests(commands));
  }

  /** The fields of {@code INFO}. If that is forbidden, those of {@code HELLO}, which never is. */
  Map<String, String> describe() throws IOException {
    Map<String, String> fields = new HashMap<>();
    callIfAllowed("INFO").stream()
        .flatMap(text -> text.utf8().lines())
        .map(line -> line.split(":", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> fields.putIfAbsent(pair[0], pair[1]));
    List<Bytes> hello = fields.isEmpty() ? call("HELLO", 2) : List.of();
    for (int at = 1; at < hello.size(); at += 2) {
      fields.putIfAbsent(hello.get(at - 1).utf8(), hello.get(at).utf8());
    }
    return fields;
  }

  /** Asks for the writes from an offset on, or else for a snapshot. Returns the answer's words. */
  String[] psync(String id, long offset) throws IOException {
    var _ = callIfAllowed("REPLCONF", "capa", "eof", "capa", "psync2");
    // Only Valkey knows a version: without it, it sends no TTLs of fields.
    var _ = callIfAllowed("REPLCONF", "version", "9.0.0");
    try {
      String answer = call("PSYNC", id, offset).getFirst().utf8();
      if (!answer.matches("\\S+ \\S+ \\d{1,18}")
          && (offset < 0 || !answer.startsWith("CONTINUE"))) {
        throw new ImportException("Redis answers PSYNC with '%s'".formatted(answer));
      }
      return answer.split(" ", -1);
    } catch (ErrorReply e) {
      throw e.hasCode("NOMASTERLINK") ? new IOException(NO_PRIMARY, e) : e;
    }
  }

  /** Waits for a snapshot. Its first line has the length, or a mark that also follows its end. */
  String snapshotHead() throws IOException {
    String head = in.head();
    if (head.startsWith("-")) {
      throw new ErrorReply(head.substring(1));
    }
    return head;
  }

  void readSnapshot(String head, RdbListener listener) throws IOException {
    var _ = RdbReader.read(in, listener);
    in.skipNBytes(head.startsWith("$EOF:") ? head.length() - "$EOF:".length() : 0);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
