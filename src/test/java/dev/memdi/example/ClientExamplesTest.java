package dev.memdi.example;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Texts;
import dev.memdi.jcache.MemdiCachingProvider;
import dev.memdi.testkit.MemdiTestKit;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The examples of docs/java-client.md and docs/frameworks.md work with the test kit, too. */
@Tag("cluster")
@Tag("long")
class ClientExamplesTest {
  @Test
  void loginsAreKnownAtEveryNode() {
    try (MemdiTestKit cluster = MemdiTestKit.start(2)) {
      new Logins(cluster.keyValues(0)).begin("1", "ada");
      Logins there = new Logins(cluster.keyValues(1));

      assertThat(there.user("1")).contains("ada");
      assertThat(there.user("2")).isEmpty();
    }
  }

  @Test
  @Timeout(60)
  void priceIsReadAgainAfterItHasChanged() {
    try (MemdiTestKit cluster = MemdiTestKit.start(2);
        Prices prices = new Prices(cluster.keyValues(0))) {
      Texts there = cluster.keyValues(1).texts();
      assertThat(prices.of("tea")).isEmpty();
      there.set("price:tea", "3");
      while (!prices.of("tea").equals(Optional.of("3"))) {
        Thread.onSpinWait();
      }
      there.delete("price:tea");
      while (prices.of("tea").isPresent()) {
        Thread.onSpinWait();
      }
    }
  }

  @Test
  void cartsAreFilledAtEveryNode() {
    Config settings =
        ConfigFactory.parseString(
            "memdi.keyspaces = [ { name = default }, { name = carts, mode = leaderless } ]");
    try (MemdiTestKit cluster = MemdiTestKit.start(2, settings)) {
      for (String keyspace : List.of("default", "carts")) {
        Carts here = new Carts(cluster.node(0).keyspace(keyspace));
        Carts there = new Carts(cluster.node(1).keyspace(keyspace));

        here.add("ada", "tea", 1);
        there.add("ada", "tea", 2);
        there.add("ada", "milk", 1);
        here.like("ada", "cake");
        there.like("ada", "cake");

        assertThat(here.content("ada")).isEqualTo(Map.of("milk", "1", "tea", "3"));
        assertThat(here.wishes("ada")).containsExactly("cake");
      }
    }
  }

  @Test
  void bankIsAskedOnceForAllServers() {
    try (MemdiTestKit cluster = MemdiTestKit.start(2)) {
      AtomicInteger questions = new AtomicInteger();
      for (int node = 0; node < cluster.size(); node++) {
        Rates rates =
            new Rates(
                MemdiCachingProvider.over(cluster.keyValues(node), new Properties()),
                currency -> BigDecimal.valueOf(questions.incrementAndGet()));
        assertThat(rates.of("EUR")).isEqualTo(BigDecimal.ONE);
      }
    }
  }

  @Test
  void jobRunsOnOneServerAtATime() {
    try (MemdiTestKit cluster = MemdiTestKit.start(2)) {
      Jobs here = new Jobs(cluster.keyValues(0));
      Jobs there = new Jobs(cluster.keyValues(1));
      List<Long> numbers = new ArrayList<>();

      assertThat(
              here.run(
                  "report",
                  number -> {
                    numbers.add(number);
                    assertThat(there.run("report", numbers::add)).isFalse();
                  }))
          .isTrue();
      assertThat(there.run("report", numbers::add)).isTrue();

      assertThat(numbers).hasSize(2).isSorted().doesNotHaveDuplicates();
    }
  }
}
