package dev.memdi.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SettingTableTest {
  private static final String EVENTS = "memdi.node.resp.notify-keyspace-events";
  private static final String BUFFERS = "client-output-buffer-limit";

  private static String parse(String name, String value) {
    return SettingTable.named(name).orElseThrow().parser().apply(value);
  }

  @Test
  void eventClassesAreStoredInTheirNormalForm() {
    assertThat(parse("notify-keyspace-events", "K".repeat(100_000))).isEqualTo("K");
    assertThat(parse("notify-keyspace-events", "ExKxg")).isEqualTo("gxKE");
    assertThat(parse("notify-keyspace-events", "mEnxAK")).isEqualTo("AnKEm");
  }

  @Test
  void noSettingAcceptsALongValue() {
    LiveSettings live = LiveSettings.of(ConfigFactory.empty());
    for (SettingRow row : SettingTable.ROWS) {
      for (String value :
          List.of("K".repeat(2000), "0".repeat(2000) + "1", "9s" + " ".repeat(2000))) {
        assertThat(live.problem(row.key(), value).orElse("accepted"))
            .as(row.key())
            .contains("more than 1024 characters")
            .hasSizeLessThan(200);
      }
    }
  }

  @Test
  void longValueOfAnEarlierReleaseIsStillFollowed() {
    LiveSettings live = LiveSettings.of(ConfigFactory.empty());
    var stored = new TreeMap<>(Map.of(EVENTS, "K".repeat(2000)));
    assertThat(live.follow(stored, List.of(), Map.of())).isEmpty();
  }

  @Test
  void bufferLimitsAreReadAsInRedis() {
    assertThat(parse(BUFFERS, "replica 9 9 9 Replica 1mb 1k 3"))
        .isEqualTo("normal 0 0 0 slave 1048576 1000 3 pubsub 33554432 8388608 60");
    assertThatThrownBy(() -> parse(BUFFERS, "normal 1 2")).hasMessageStartingWith("Wrong number");
    assertThatThrownBy(() -> parse(BUFFERS, "master 1 2 3"))
        .hasMessageStartingWith("Invalid client");
    assertThatThrownBy(() -> parse(BUFFERS, "normal 1x 2 3"))
        .hasMessageStartingWith("Error in hard");
  }
}
