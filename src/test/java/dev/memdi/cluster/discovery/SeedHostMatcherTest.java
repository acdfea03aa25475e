package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.config.Address;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeedHostMatcherTest {
  private static final Map<String, List<InetAddress>> NAMES =
      Map.of(
          "127.0.0.1", addresses("127.0.0.1"),
          "localhost", addresses("127.0.0.1", "::1"),
          "10.0.0.1", addresses("10.0.0.1"),
          "db1", addresses("10.0.0.1"),
          "db1.example", addresses("10.0.0.1"),
          "db2.example", addresses("10.0.0.2"),
          "service", addresses("10.0.0.1", "10.0.0.2"));

  @Test
  void nodeGoesByTheNameThatTheSeedsGiveIt() {
    assertThat(host("127.0.0.1:1", "localhost:1", "localhost:2")).isEqualTo("localhost");
    assertThat(host("localhost:2", "127.0.0.1:1", "127.0.0.1:2")).isEqualTo("127.0.0.1");
    assertThat(host("127.0.0.1:1", "localhost:1")).isEqualTo("localhost");
    assertThat(host("10.0.0.1:1", "db2.example:1", "db1.example:1")).isEqualTo("db1.example");
    assertThat(host("db1:1", "db1.example:1", "db2.example:1")).isEqualTo("db1.example");
  }

  @Test
  void nodeThatTheSeedsDoNotNameGoesByItsOwnName() {
    assertThat(host("127.0.0.1:3", "localhost:1", "localhost:2")).isEqualTo("127.0.0.1");
    assertThat(host("db1:1", "db2.example:1", "unknown:1")).isEqualTo("db1");
    assertThat(host("unknown:1", "db1:1", "db2.example:1")).isEqualTo("unknown");
    assertThat(host("db1:1")).isEqualTo("db1");
  }

  @Test
  void nodeThatIsNamedAsItIsNeedsNoNameService() {
    SeedHostMatcher offline =
        new SeedHostMatcher(host -> {
          throw new AssertionError("looked up " + host);
        });

    assertThat(offline.of(address("db1:1"), List.of(address("db1:1"), address("db2:1"))))
        .isEqualTo("db1");
  }

  @Test
  void nodeDoesNotTakeTheNameOfAServiceForItself() {
    assertThat(host("db1:1", "service:1", "db2.example:1")).isEqualTo("db1");
    assertThat(host("10.0.0.1:1", "db1:1")).isEqualTo("10.0.0.1");
  }

  private static String host(String own, String... seeds) {
    return new SeedHostMatcher(host -> NAMES.getOrDefault(host, List.of()))
        .of(address(own), Arrays.stream(seeds).map(SeedHostMatcherTest::address).toList());
  }

  private static Address address(String text) {
    return Address.parse(text).orElseThrow();
  }

  private static List<InetAddress> addresses(String... numbers) {
    return Arrays.stream(numbers).map(InetAddress::ofLiteral).toList();
  }
}
