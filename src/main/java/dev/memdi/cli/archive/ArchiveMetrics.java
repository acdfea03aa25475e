package dev.memdi.cli.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the age of an archive, or the lag of a standby, to Prometheus. */
public final class ArchiveMetrics {
  private ArchiveMetrics() {}

  /** Reads the option {@code --metrics}. */
  public static InetSocketAddress address(
      String text, Function<String, RuntimeException> usageError) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? "127.0.0.1" : colon == 0 ? "0.0.0.0" : text.substring(0, colon);
    try {
      return new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
    } catch (IllegalArgumentException e) {
      throw usageError.apply("--metrics: '%s' is no port, and no HOST:PORT".formatted(text));
    }
  }

  public static Closeable serve(InetSocketAddress address, Supplier<String> text)
      throws IOException {
    HttpServer server;
    try {
      server = HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new IOException(
          "--metrics: can't listen on %s:%d (%s): stop the command that runs there, or choose another port"
              .formatted(address.getHostString(), address.getPort(), e.getMessage()),
          e);
    }
    // a thread for each request, so that a stalled client blocks no other
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            byte[] body = text.get().getBytes(UTF_8);
            exchange
                .getResponseHeaders()
                .set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return () -> server.stop(0);
  }

  /** The lines that begin a gauge. */
  public static String head(String name, String help) {
    return "# HELP " + name + " " + help + "\n# TYPE " + name + " gauge\n";
  }

  /** For each keyspace, the seconds since a time. They are infinite if that is 0. */
  public static String ages(String name, Map<String, Long> times, String labels, long now) {
    StringBuilder text = new StringBuilder();
    times.forEach((keyspace, millis) -> {
      String age =
          millis == KeyspaceArchiver.NEVER
              ? "+Inf"
              : String.valueOf(Math.max(0, now - millis) / 1e3);
      text.append(name + "{keyspace=\"" + keyspace + "\"" + labels + "} " + age + "\n");
    });
    return text.toString();
  }
}
