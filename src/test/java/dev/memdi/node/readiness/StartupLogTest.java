package dev.memdi.node.readiness;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.config.Settings;
import dev.memdi.node.readiness.StartupLog.Port;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StartupLogTest {
  private final List<String> lines = new ArrayList<>();

  private StartupLog start(String settings) {
    Settings read = Settings.from(ConfigFactory.parseString(settings));
    return new StartupLog(lines::add, "1.2.3", "a", "a:25521", read);
  }

  private static InetSocketAddress at(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }

  @Test
  void serverIsReadyOnceWhenAllItsPortsAreOpen() {
    StartupLog log =
        start(
            """
            memdi.node { data = /srv/a, http.port = 0 }
            memdi.node { resp { enabled = on, port = 7 }, sentinel { enabled = on, port = 8 } }
            """);
    log.awaitPorts();
    log.opened(Port.REDIS, at(7));
    assertThat(log.ready(Duration.ofSeconds(1))).isFalse();
    log.opened(Port.HTTP, at(9));
    assertThat(log.ready(Duration.ofMillis(2500))).isTrue();
    assertThat(log.ready(Duration.ofSeconds(3))).isTrue();

    String details =
        "Redis 127.0.0.1:7, Sentinel 127.0.0.1:8, HTTP 127.0.0.1:%d, cluster a:25521; data in /srv/a";
    assertThat(lines)
        .containsExactly(
            "memdi 1.2.3, node a, is starting: " + details.formatted(0),
            "memdi 1.2.3, node a, is ready after 2.5 s: " + details.formatted(9));
  }

  @Test
  void embeddedNodeIsReadyWithoutPortsAndLogsThoseThatOpenLater() {
    StartupLog log = start("");
    assertThat(log.ready(Duration.ofSeconds(1))).isTrue();
    log.opened(Port.HTTP, at(9));

    assertThat(lines.subList(1, lines.size()))
        .containsExactly(
            "memdi 1.2.3, node a, is ready after 1.0 s: cluster a:25521; no data directory",
            "memdi 1.2.3, node a, listens at a further port: HTTP 127.0.0.1:9");
  }
}
