package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("cluster")
@Tag("long")
class IdleConnectionsTest {
  @Test
  void timeoutHoldsOnAllNodesAndSparesClientsThatWait() {
    try (RespNode nodes = RespNode.start(3);
        RawRespClient subscriber = nodes.raw(1);
        RawRespClient blocked = nodes.raw(1);
        RawRespClient idle = nodes.raw(1);
        RawRespClient operator = nodes.raw(0)) {
      subscriber.call("SUBSCRIBE", "news");
      blocked.send("BLPOP", "jobs", "0");
      assertThat(operator.call("CONFIG", "SET", "timeout", "-1")).startsWith("-ERR");
      assertThat(operator.call("CONFIG", "SET", "timeout", "2")).isEqualTo("+OK");
      assertThat(idle.read()).isEqualTo("closed");
      try (RawRespClient late = nodes.raw(1)) {
        assertThat(late.call("PUBLISH", "news", "hi")).isEqualTo(":1");
        late.call("RPUSH", "jobs", "one");
      }
      assertThat(subscriber.read()).isEqualTo("[message, news, hi]");
      assertThat(blocked.read()).isEqualTo("[jobs, one]");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void kernelProbesAfterTheChosenTime() {
    try (RespNode node = RespNode.start(1);
        RawRespClient first = node.raw(0)) {
      assertThat(first.call("CONFIG", "GET", "tcp-keepalive")).isEqualTo("[tcp-keepalive, 300]");
      assertThat(first.call("CONFIG", "SET", "tcp-keepalive", "1000")).isEqualTo("+OK");
      try (RawRespClient second = node.raw(0)) {
        second.call("PING");
        List<Long> seconds =
            Await.value(
                "two timers",
                () -> Await.success("the sockets", () -> timers(node.port(0))),
                all -> all.size() == 2);
        assertThat(seconds.getFirst()).isBetween(100L, 300L);
        assertThat(seconds.getLast()).isBetween(800L, 1000L);
      }
    }
  }

  /** The seconds until the first probe of each connection at this port, in ascending order. */
  private static List<Long> timers(int port) throws IOException {
    Path v6 = Path.of("/proc/net/tcp6");
    String sockets =
        Files.readString(Path.of("/proc/net/tcp")) + (Files.exists(v6) ? Files.readString(v6) : "");
    return sockets
        .lines()
        .map(line -> line.strip().split(" +", -1))
        .filter(row -> row[1].endsWith(":%04X".formatted(port)) && row[5].startsWith("02:"))
        .map(row -> Long.parseLong(row[5].substring(3), 16) / 100)
        .sorted()
        .toList();
  }
}
