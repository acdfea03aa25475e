package dev.memdi.cli.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import dev.memdi.recovery.archive.KeyspaceArchiver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.function.LongSupplier;

/** Serves the age of an archive to Prometheus. */
final class ArchiveMetrics implements AutoCloseable {
  private static final String NAME = "memdi_archive_age_seconds";

  private final HttpServer server;

  private ArchiveMetrics(HttpServer server) {
    this.server = server;
  }

  static ArchiveMetrics serve(InetSocketAddress address, Archiver archiver, LongSupplier clock)
      throws IOException {
    HttpServer server;
    try {
      server = HttpServer.create(address, 0);
    } catch (IOException e) {
      throw new IOException(
          "--metrics: can't listen on %s:%d (%s): stop the archiver that runs there, or choose another port"
              .formatted(address.getHostString(), address.getPort(), e.getMessage()),
          e);
    }
    // a thread for each request, so that a stalled client blocks no other
    server.setExecutor(Thread::startVirtualThread);
    server.createContext(
        "/metrics",
        exchange -> {
          try (exchange) {
            byte[] body = text(archiver, clock.getAsLong()).getBytes(UTF_8);
            exchange
                .getResponseHeaders()
                .set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    return new ArchiveMetrics(server);
  }

  private static String text(Archiver archiver, long now) {
    StringBuilder text = new StringBuilder();
    text.append(
        "# HELP " + NAME + " Writes that are older than this can be restored from the archive.\n");
    text.append("# TYPE " + NAME + " gauge\n");
    append(archiver.coveredAt(), "leader", now, text);
    append(archiver.copies().coveredAt(), "leaderless", now, text);
    return text.toString();
  }

  private static void append(
      Map<String, Long> coveredAt, String mode, long now, StringBuilder text) {
    coveredAt.forEach((keyspace, millis) -> {
      String age =
          millis == KeyspaceArchiver.NEVER
              ? "+Inf"
              : String.valueOf(Math.max(0, now - millis) / 1e3);
      text.append(NAME + "{keyspace=\"" + keyspace + "\",mode=\"" + mode + "\"} " + age + "\n");
    });
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
