package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that has pipelined commands behind a busy {@code AUTH}, and then retries only that. */
@Tag("cluster")
@SharesClusters
class BusyAuthenticationTest {
  private final GuardedRespNode node = new GuardedRespNode();

  @ParameterizedTest
  @ValueSource(strings = {"MULTI; SET k v; EXEC", "SELECT 0"})
  void refusedCommandsThatLeaveNoStateDoNotBlockTheConnection(String commands) {
    node.access().with("shop", "secret", "read,write").setBusy(true);
    try (RawRespClient client = node.stranger()) {
      assertThat(client.call("AUTH", "shop", "secret")).startsWith("-BUSY");
      for (String command : commands.split("; ", -1)) {
        assertThat(client.call(command.split(" "))).startsWith("-NOAUTH");
      }
      node.access().setBusy(false);

      assertThat(client.call("AUTH", "shop", "secret")).isEqualTo("+OK");
      assertThat(client.call("GET", "k")).isEqualTo("nil");
    }
  }
}
