package dev.memdi.cli.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A configuration may come from a pipe, which can be read only once. */
@Tag("long")
class ConfigPipeTest {
  private final List<Config> started = new ArrayList<>();
  private final StringWriter err = new StringWriter();

  @AfterEach
  void forgetTheName() {
    System.clearProperty("memdi.node.name");
    ConfigFactory.invalidateCaches();
  }

  @Test
  void pipeIsReadLikeAFile(@TempDir Path directory) throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();

    assertThat(start(pipe, "memdi.a = für".getBytes(UTF_8))).as(err::toString).isZero();
    assertThat(started.getLast().getString("memdi.a")).isEqualTo("für");

    assertThat(start(pipe, "memdi.a = für".getBytes(ISO_8859_1))).isEqualTo(2);
    assertThat(err.toString()).contains(pipe + " is not UTF-8 text");
  }

  private int start(Path pipe, byte[] text) {
    Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.write(pipe, text)));
    return new CommandLine(new NodeCommand(started::add, _ -> List.of()))
        .setErr(new PrintWriter(err))
        .execute("--seeds=x", "--config=" + pipe);
  }
}
