package dev.memdi.edge.http.route;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class ConnectionInputTest {
  @Test
  void responseAfterTheCloseReservesNothing() {
    MemoryAccount account = Accounts.ample();
    var input =
        new ConnectionInput(Accounts.connection(account), new EmbeddedChannel(), () -> true);
    input.received(500_000);
    input.responded(400_000);
    assertThat(account.child(Use.REQUESTS).used()).isGreaterThan(400_000);

    input.close();
    input.responded(400_000);

    assertThat(account.child(Use.REQUESTS).used()).isZero();
  }
}
