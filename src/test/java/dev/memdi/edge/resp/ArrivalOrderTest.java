package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
@Tag("long")
class ArrivalOrderTest {
  private static final String SLOW = "EVAL \"for i = 1, 100000 do end\" 0\r\n";
  private static RespNode node;

  private final RawRespClient writer = node.raw(0);
  private final RawRespClient reader = node.raw(0);

  @BeforeAll
  static void start() {
    node = RespNode.start(1);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void disconnect() {
    writer.close();
    reader.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DEL k",
        "UNLINK other k",
        "*2\r\n$3\r\nDEL\r\n$1\r\nj\r\n*2\r\n$3\r\nDEL\r\n$1\r\nk",
        "SCRIPT EXISTS ends-the-batch\r\nDEL k",
        "MULTI\r\nDEL k\r\nEXEC",
        "EVAL \"redis.call('del', KEYS[1])\" 1 k"
      })
  void readSeesAWriteThatArrivedBeforeIt(String removal) {
    for (int timely = 0, round = 0; timely < 5; round++) {
      assertThat(round).as("rounds, of which %d were timely", timely).isLessThan(200);
      assertThat(reader.call("SET", "k", "old")).isEqualTo("+OK");
      long begun = System.nanoTime();
      sendAndAwaitArrival(SLOW + removal);

      String found = reader.call("EXISTS", "k");

      if (System.nanoTime() - begun < ArrivalOrder.MAX_WAIT.toNanos()) {
        assertThat(found).isEqualTo(":0");
        timely++;
      }
      (SLOW + removal)
          .lines()
          .filter(line -> line.contains(" ") || line.matches("MULTI|EXEC|[*]2"))
          .forEach(_ -> writer.read());
    }
  }

  @Test
  void readSeesAWriteWhoseSocketIsReportedAfterItsOwn() {
    try (RespNode oneLoop = RespNode.start(1, "memdi-dispatcher.threads = 1");
        RawRespClient first = oneLoop.raw(0);
        RawRespClient second = oneLoop.raw(0)) {
      Executor loop =
          oneLoop
              .cluster()
              .node(0)
              .system()
              .dispatchers()
              .lookup(DispatcherSelector.fromConfig("memdi-dispatcher"));
      for (int timely = 0, round = 0; timely < 5; round++) {
        assertThat(round).as("rounds, of which %d were timely", timely).isLessThan(200);
        assertThat(second.call("SET", "k", "old")).isEqualTo("+OK");
        assertThat(first.call("EXISTS", "k")).isEqualTo(":1");
        long begun = System.nanoTime();
        loop.execute(() -> { // so both are ready at its next poll
          first.write("EXISTS k\r\n");
          second.write("DEL k\r\n");
        });

        String found = first.read();

        if (System.nanoTime() - begun < ArrivalOrder.MAX_WAIT.toNanos()) {
          assertThat(found).isEqualTo(":0");
          timely++;
        }
        assertThat(second.read()).isEqualTo(":1");
      }
    }
  }

  @Test
  void readIsAnsweredWhileTheWriteIsPaused() {
    assertThat(reader.call("CLIENT", "PAUSE", "600000", "WRITE")).isEqualTo("+OK");
    try {
      sendAndAwaitArrival("SET paused 1");

      assertThat(reader.call("EXISTS", "paused")).isEqualTo(":0");
    } finally {
      reader.call("CLIENT", "UNPAUSE");
    }
    assertThat(writer.read()).isEqualTo("+OK");
  }

  private void sendAndAwaitArrival(String commands) {
    writer.write("PING\r\n" + commands + "\r\n");
    assertThat(writer.read()).isEqualTo("+PONG");
  }
}
