package dev.memdi.edge.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.Accounts;
import dev.memdi.memory.Use;
import dev.memdi.testing.LogLines;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
  @Test
  void clientsThatComeAndGoAtTheLimitCauseOneWarning() {
    var listener =
        new EmbeddedChannel(new ConnectionLimit(1, Accounts.ample().child(Use.CONNECTIONS)));
    try (LogLines log = new LogLines(ConnectionLimit.class.getName())) {
      for (int i = 0; i < 10; i++) {
        var accepted = new EmbeddedChannel();
        var surplus = new EmbeddedChannel();
        listener.writeInbound(accepted, surplus);
        assertThat(ConnectionLimit.isSurplus(accepted)).isFalse();
        assertThat(ConnectionLimit.isSurplus(surplus)).isTrue();
        var _ = accepted.close();
      }
      assertThat(log.lines()).hasSize(1);
    }
  }
}
