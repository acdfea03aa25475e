package dev.memdi.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class GatewayConnectorTest {
  /** Through a real connection, this would take 256 MiB of replies. */
  @Test
  void repliesThatTheApplicationDoesNotReadAreBounded() throws ReflectiveOperationException {
    Class<?> type = Class.forName(GatewayConnector.class.getName() + "$Replies");
    Constructor<?> constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    Object replies = constructor.newInstance();
    Method offer = type.getDeclaredMethod("offer", byte[].class);
    offer.setAccessible(true);
    Object piece = new byte[1 << 20];

    for (int held = 0; held <= 256; held++) {
      assertThat(offer.invoke(replies, piece)).isEqualTo(true);
    }
    assertThat(offer.invoke(replies, piece)).isEqualTo(false);
  }
}
