package dev.memdi.node.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cluster.discovery.NodeSource.Answer;
import dev.memdi.config.Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NameServiceSourceTest {
  private static List<Answer> ask(InetAddress... addresses) {
    List<Answer> answers = new ArrayList<>();
    new NameServiceSource(
            new Address("memdi.example", 7),
            host -> host.equals("memdi.example") ? List.of(addresses) : List.of(),
            Runnable::run)
        .ask(new Address("127.0.0.1", 7), Optional.empty(), answers::add);
    return answers;
  }

  @Test
  void allAddressesOfTheNameAreNodes() throws Exception {
    assertThat(ask(InetAddress.getByName("127.0.0.2"), InetAddress.getByName("::1")))
        .containsExactly(
            Answer.of(
                "DNS", List.of(new Address("127.0.0.2", 7), new Address("0:0:0:0:0:0:0:1", 7))));
  }

  @Test
  void namesANameWithoutAddress() {
    assertThat(ask().getFirst().problem().orElseThrow())
        .contains("memdi.example", "memdi.cluster.dns");
  }
}
