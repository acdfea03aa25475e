package dev.memdi.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Main;
import dev.memdi.Ports;
import dev.memdi.node.logging.GrpcLog;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("long")
class ProcessHaltTest {
  @ParameterizedTest
  @CsvSource({
    "network, 3, ending with code 3: out of memory",
    "thread, 3, has failed",
    "pekko, 3, has failed",
    "grpc, 3, out of memory",
    "exit, 3, the stop has not ended",
    "leave, 3, the stop has not ended",
    "harmless, 0, has failed"
  })
  void serverEndsAfterAFault(String fault, int code, String line, @TempDir Path folder)
      throws Exception {
    Path log = folder.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@conf/jvm.options",
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "-Dlogback.configurationFile=dev/memdi/logback.xml",
                "-cp",
                System.getProperty("java.class.path"),
                Server.class.getName(),
                fault,
                "" + Ports.free(),
                "" + Ports.free())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).as(Files.readString(log)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(log)).isEqualTo(code);
      assertThat(Files.readString(log)).contains(line);
    } finally {
      process.destroyForcibly();
    }
  }

  static final class Server {
    private Server() {}

    public static void main(String[] args) throws Exception {
      if (args[0].equals("network")) {
        exhaustDirectMemory(Integer.parseInt(args[1]), args[2]);
        return;
      }
      boolean hangs = args[0].matches("exit|leave");
      ProcessHalt process =
          ProcessHalt.install(hangs ? Duration.ofMillis(100) : Duration.ofHours(1));
      Runnable fatal =
          () -> {
            throw new NoClassDefFoundError("planted");
          };
      switch (args[0]) {
        case "thread" -> new Thread(fatal).start();
        case "pekko" -> system().executionContext().execute(fatal);
        case "grpc" -> {
          GrpcLog.forward();
          Logger.getLogger("io.grpc.netty")
              .log(Level.INFO, "below the level", new IOException(new OutOfMemoryError()));
        }
        case "exit" ->
            Runtime.getRuntime().addShutdownHook(new Thread(new CompletableFuture<>()::join));
        case "leave" -> {
          ActorSystem<?> system = system();
          process.limitStopOf(system);
          CoordinatedShutdown.get(system)
              .addTask(
                  CoordinatedShutdown.PhaseServiceStop(),
                  "hangs",
                  () -> {
                    new CompletableFuture<>().join();
                    return new CompletableFuture<>();
                  });
          system.terminate();
        }
        default -> {
          LoggerFactory.getLogger(Server.class).error("caught", new StackOverflowError());
          new Thread(
                  () -> {
                    throw new IllegalStateException();
                  })
              .start();
        }
      }
    }

    private static ActorSystem<?> system() {
      return ActorSystem.create(
          Behaviors.empty(), "faulty", ConfigFactory.parseString("pekko.actor.provider = local"));
    }

    /** The HTTP server itself only closes a connection whose read fails. */
    private static void exhaustDirectMemory(int http, String cluster) throws IOException {
      Main.main(
          new String[] {
            "node",
            "--durability=memory",
            "--http=127.0.0.1:" + http,
            "--cluster=127.0.0.1:" + cluster
          });
      List<Object> held = new ArrayList<>();
      for (int size = 1 << 24; size > 0; ) {
        try {
          held.add(ByteBuffer.allocateDirect(size));
        } catch (OutOfMemoryError _) {
          size >>= 12;
        }
      }
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http)) {
        socket.getOutputStream().write('G');
        var _ = socket.getInputStream().read();
      } finally {
        Reference.reachabilityFence(held);
        System.exit(0);
      }
    }
  }
}
