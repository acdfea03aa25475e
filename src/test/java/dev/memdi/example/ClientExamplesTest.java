package dev.memdi.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.KeyValues;
import dev.memdi.MemdiClient;
import dev.memdi.SortedSets;
import dev.memdi.Texts;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.jcache.MemdiCachingProvider;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testkit.MemdiTestKit;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The examples of the pages on the Java client and on frameworks work with the test kit, too. */
@SharesClusters
@Tag("cluster")
class ClientExamplesTest {
  private final MemdiTestKit cluster = SharedClusters.threeNodes().nodes();

  @Test
  void loginsAreKnownAtEveryNode() {
    new Logins(cluster.keyValues(0)).begin("1", "ada");
    Logins there = new Logins(cluster.keyValues(1));

    assertThat(there.user("1")).contains("ada");
    assertThat(there.user("2")).isEmpty();
  }

  @Test
  @Timeout(60)
  void priceIsReadAgainAfterItHasChanged() {
    try (Prices prices = new Prices(cluster.keyValues(0))) {
      Texts there = cluster.keyValues(1).texts();
      assertThat(prices.of("tea")).isEmpty();
      there.set("price:tea", "3");
      Await.value("the new price", () -> prices.of("tea"), Optional.of("3")::equals);
      there.delete("price:tea");
      Await.value("no price", () -> prices.of("tea"), Optional::isEmpty);
    }
  }

  @Test
  void customerIsRegisteredOnceAndStoredAsJson() {
    Customers there = new Customers(cluster.keyValues(1));
    assertThat(new Customers(cluster.keyValues(0)).register("ada", "ada@example.org")).isTrue();
    assertThat(there.register("ada", "other@example.org")).isFalse();
    there.reward("ada", 5);

    assertThat(cluster.keyValues(2).texts().get("customer:ada"))
        .contains("{\"email\":\"ada@example.org\",\"points\":5}");
  }

  @Test
  void leaderlessKeyspaceHasNoNearCache() {
    KeyValues leaderless = cluster.node(0).keyspace("carts");
    assertThatThrownBy(() -> new Prices(leaderless).close())
        .hasMessageContaining("needs a keyspace with leaders");
  }

  @Test
  @Timeout(60)
  void changeOfAnOrderIsLogged() throws InterruptedException {
    BlockingQueue<String> log = new LinkedBlockingQueue<>();
    try (var _ = OrderLog.follow(cluster.keyValues(0), log::add)) {
      cluster.keyValues(1).texts().set("order:1", "paid");
      assertThat(log.take()).isEqualTo("order:1 is paid");
    }
  }

  @Test
  @Timeout(60)
  void chatMessageReachesAnotherNode() throws InterruptedException {
    BlockingQueue<String> screen = new LinkedBlockingQueue<>();
    try (MemdiClient client = SharedClusters.threeNodes().client(1);
        var _ = new Chat(cluster.keyValues(0)).join("lobby", screen::add)) {
      new Chat(client.keyValues()).say("lobby", "hello");
      assertThat(screen.take()).isEqualTo("hello");
    }
  }

  @Test
  void cartsAreFilledAtEveryNode() {
    for (String keyspace : List.of("default", "carts")) {
      Ack ack =
          keyspace.equals("carts") ? Ack.ALL : Ack.QUORUM; // so that every node has each write
      Carts here = new Carts(cluster.node(0).keyspace(keyspace).with(ack));
      Carts there = new Carts(cluster.node(1).keyspace(keyspace).with(ack));

      here.add("ada", "tea", 1);
      there.add("ada", "tea", 2);
      there.add("ada", "milk", 1);
      here.like("ada", "cake");
      there.like("ada", "cake");

      assertThat(here.content("ada")).isEqualTo(Map.of("milk", "1", "tea", "3"));
      assertThat(here.wishes("ada")).containsExactly("cake");
    }
  }

  @Test
  void mailIsSentOnce() {
    new Mails(cluster.keyValues(0)).add("hello");
    Mails there = new Mails(cluster.keyValues(1));
    List<String> sent = new ArrayList<>();

    assertThat(there.sendNext(sent::add, Duration.ofSeconds(30))).isTrue();
    assertThat(there.sendNext(sent::add, Duration.ofMillis(1))).isFalse();
    assertThat(sent).containsExactly("hello");
  }

  @Test
  void salesAreCounted() {
    List.of("tea", "milk", "tea").forEach(new Sales(cluster.keyValues(0))::sell);
    new Sales(cluster.keyValues(1)).countSome("worker-1");

    assertThat(cluster.keyValues(2).sortedSets().reverseRange(Sales.RANKING, 0, 0))
        .succeedsWithin(Duration.ofSeconds(30))
        .isEqualTo(List.of(new SortedSets.Member(Bytes.utf8("tea"), 2)));
  }

  @Test
  void bankIsAskedOnceForAllServers() {
    AtomicInteger questions = new AtomicInteger();
    for (int node = 0; node < cluster.size(); node++) {
      Rates rates =
          new Rates(
              MemdiCachingProvider.over(cluster.keyValues(node), new Properties()),
              currency -> BigDecimal.valueOf(questions.incrementAndGet()));
      assertThat(rates.of("EUR")).isEqualTo(BigDecimal.ONE);
    }
  }

  @Test
  void jobRunsOnOneServerAtATime() {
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
