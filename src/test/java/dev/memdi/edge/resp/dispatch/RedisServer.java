package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.Ports;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RedisTools;
import dev.memdi.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A real Redis, for comparison. */
public final class RedisServer implements AutoCloseable {
  private static final String REDIS_8 = "redis8-server";

  private final Process process;
  private final int port;

  private RedisServer(Process process, int port) {
    this.process = process;
    this.port = port;
  }

  /** Listens when it comes back. The property {@code test.redis-server} names another program. */
  public static RedisServer start(Path directory, String... options) throws IOException {
    return start(System.getProperty("test.redis-server", "redis-server"), directory, options);
  }

  /** Starts Redis 8, and skips the test if it is not installed. */
  public static RedisServer start8(Path directory) throws IOException {
    try {
      assumeTrue(RedisTools.isInstalled(REDIS_8), "there is no " + REDIS_8 + " here");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(e);
    }
    return start(REDIS_8, directory);
  }

  private static RedisServer start(String program, Path directory, String... options)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(program, "--save", "", "--hz", "500"));
    command.addAll(List.of(options));
    return launch(command, directory);
  }

  /** Starts Kvrocks, which has JSON and Bloom filters. Skips the test if it is not installed. */
  public static RedisServer startKvrocks(Path directory) throws IOException, InterruptedException {
    assumeTrue(RedisTools.isInstalled("kvrocks"), "there is no kvrocks here: see .ci/run");
    return launch(List.of("kvrocks", "--dir", directory.toString(), "--workers", "1"), directory);
  }

  private static RedisServer launch(List<String> program, Path directory) throws IOException {
    int port = Ports.free();
    List<String> command = new ArrayList<>(program);
    command.addAll(List.of("--port", "" + port, "--bind", "127.0.0.1"));
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    RedisServer server = new RedisServer(process, port);
    Await.that("the server listens", server::isListening);
    return server;
  }

  /** Whether {@code redis-server} is installed, and has the commands of Redis 7.4. */
  public static boolean isRecent() throws IOException, InterruptedException {
    if (!RedisTools.isInstalled("redis-server")) {
      return false;
    }
    Process process = new ProcessBuilder("redis-server", "--version").start();
    String version = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return Pattern.compile(" v=(7\\.[4-9]|[89]|\\d\\d)").matcher(version).find();
  }

  public int port() {
    return port;
  }

  public RawRespClient raw() {
    return new RawRespClient(port);
  }

  private boolean isListening() {
    try (Socket _ = new Socket("127.0.0.1", port)) {
      return true;
    } catch (IOException notYet) {
      assertThat(process.isAlive()).as("the server runs").isTrue();
      return false;
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
