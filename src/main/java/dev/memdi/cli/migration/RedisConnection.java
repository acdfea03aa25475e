package dev.memdi.cli.migration;

import dev.memdi.api.Bytes;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.rdb.RdbKey;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** A connection to a Redis server. Two threads may send. */
final class RedisConnection implements Closeable {
  private static final int CONNECT_MILLIS = 5_000;
  private static final int READ_MILLIS = 60_000; // Redis' own repl-timeout

  /** A server, and the words of {@code AUTH} if it needs them. Its text has no password. */
  record Server(String host, int port, Optional<SSLContext> tls, List<Bytes> signIn) {
    @Override
    public String toString() {
      return (tls.isPresent() ? "rediss://" : "redis://") + host + ":" + port;
    }
  }

  private final Socket socket;
  private final RespInput in;
  private Runnable whenReading = () -> {};

  private RedisConnection(Socket socket) {
    this.socket = socket;
    this.in =
        new RespInput(buffer -> {
          whenReading.run();
          int count = socket.getInputStream().read(buffer);
          if (count < 0) { // so that nobody takes it for a damaged snapshot
            throw new SocketException("Redis has closed the connection");
          }
          return count;
        });
  }

  static RedisConnection open(Server server) throws IOException {
    Socket socket = new Socket();
    try {
      socket.connect(new InetSocketAddress(server.host, server.port), CONNECT_MILLIS);
      socket.setSoTimeout(READ_MILLIS);
      socket.setTcpNoDelay(true);
      if (server.tls.isPresent()) {
        SSLSocket secure =
            (SSLSocket)
                server
                    .tls
                    .get()
                    .getSocketFactory()
                    .createSocket(socket, server.host, server.port, true);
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

  RespInput in() {
    return in;
  }

  void whenReading(Runnable action) {
    whenReading = action;
  }

  List<Bytes> call(Object... words) throws IOException {
    send(List.of(CommandReplay.words(words)));
    return in.reply();
  }

  synchronized void send(List<List<Bytes>> commands) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (List<Bytes> words : commands) {
      out.writeBytes(Bytes.utf8("*" + words.size() + "\r\n").array());
      for (Bytes word : words) {
        out.writeBytes(
            Bytes.utf8("$" + word.length() + "\r\n")
                .concat(word)
                .concat(Bytes.utf8("\r\n"))
                .array());
      }
    }
    out.writeTo(socket.getOutputStream());
  }

  /** The fields of a section of {@code INFO}. */
  Map<String, String> info(String section) throws IOException {
    return call("INFO", section).stream()
        .flatMap(text -> text.utf8().lines())
        .map(line -> line.split(":", 2))
        .filter(pair -> pair.length == 2)
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, _) -> first));
  }

  /** Copies the keys with {@code SCAN} and {@code DUMP}, and returns their number. */
  long scan(CommandReplay replay, ProgressPrinter progress) throws IOException {
    long keys = 0;
    for (String name : new TreeMap<>(info("keyspace")).keySet()) {
      int database = Integer.parseInt(name.substring("db".length()));
      if (database != 0) { // it comes first, and a cluster has no SELECT
        var _ = call("SELECT", database);
      }
      Bytes cursor = Bytes.utf8("0");
      do {
        List<Bytes> page = call("SCAN", cursor, "COUNT", 500);
        cursor = page.removeFirst();
        send(
            page.stream()
                .flatMap(key ->
                    Stream.of(CommandReplay.words("PTTL", key), CommandReplay.words("DUMP", key)))
                .toList());
        long now = System.currentTimeMillis();
        for (Bytes key : page) {
          long ttl = Long.parseLong(in.reply().getFirst().utf8());
          List<Bytes> payload = in.reply();
          if (ttl != -2 && !payload.isEmpty()) { // else it has gone meanwhile
            replay.restore(database, key, ttl < 0 ? RdbKey.NEVER : now + ttl, payload.getFirst());
            keys++;
          }
        }
        progress.update("copying: " + ProgressPrinter.keys(keys));
      } while (!cursor.utf8().equals("0"));
    }
    try {
      replay.libraries(call("FUNCTION", "DUMP").getFirst());
    } catch (RespInput.ErrorReply e) {
      progress.print("memdi: warning: functions are not copied: " + e.getMessage());
    }
    return keys;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
