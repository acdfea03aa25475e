package dev.memdi.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A real primary, its replica, and a Sentinel that knows both. */
final class WatchedRedis implements AutoCloseable {
  final RedisServer primary;
  final RedisServer replica;
  final int port = Ports.free();
  final Process sentinel;

  WatchedRedis(Path directory) throws IOException {
    primary = server(directory);
    replica = replicaOf(primary, directory);
    Path file =
        Files.writeString(
            directory.resolve("sentinel.conf"),
            "bind 127.0.0.1\nport %d\nsentinel monitor shop 127.0.0.1 %d 1\n"
                .formatted(port, primary.port()));
    sentinel =
        new ProcessBuilder("redis-server", file.toString(), "--sentinel")
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("sentinel.log").toFile())
            .start();
    var _ =
        Await.success(
            "the Sentinel",
            () ->
                assertThat(call(port, "SENTINEL", "REPLICAS", "shop"))
                    .contains("" + primary.port()));
  }

  /** A server in a directory of its own that sends snapshots without a delay. */
  static RedisServer server(Path parent, String... options) throws IOException {
    RedisServer server =
        RedisServer.start(
            Files.createTempDirectory(parent, "redis"),
            Stream.concat(Stream.of("--repl-diskless-sync-delay", "0"), Stream.of(options))
                .toArray(String[]::new));
    var _ = call(server.port(), "CONFIG", "SET", "shutdown-timeout", "0"); // Redis 6 has none
    return server;
  }

  static RedisServer replicaOf(RedisServer primary, Path parent) throws IOException {
    RedisServer replica = server(parent, "--replicaof", "127.0.0.1", "" + primary.port());
    Await.that(
        "the replica",
        () ->
            call(primary.port(), "INFO").contains(replica.port() + ",state=online")
                && call(replica.port(), "INFO").contains("master_link_status:up"));
    return replica;
  }

  static String call(int port, String... arguments) {
    try (RawRespClient client = new RawRespClient(port)) {
      return client.call(arguments);
    }
  }

  @Override
  public void close() {
    sentinel.destroyForcibly().onExit().join();
    replica.close();
    primary.close();
  }
}
