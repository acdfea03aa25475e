package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.http.data.ManualClock;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class AddressLimitsTest {
  @Test
  void oldestFailureIsForgottenWhenTooManyAddressesHaveFailed() {
    AddressLimits limits = new AddressLimits(new ManualClock(), (_, _) -> {});
    for (int i = 0; i <= AddressLimits.MAX_ADDRESSES; i++) {
      limits.failed("address " + i);
    }

    assertThat(limits.mustWait("address 0")).isFalse();
    assertThat(limits.mustWait("address 1")).isTrue();
  }

  @Test
  void clientIsLimitedByItsAddressWhateverItsPort() {
    var client = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 4711);

    assertThat(Origin.of("http", client).address()).isEqualTo("192.0.2.1");
    assertThat(Origin.of("http", null).address()).isEqualTo("unknown");
  }
}
