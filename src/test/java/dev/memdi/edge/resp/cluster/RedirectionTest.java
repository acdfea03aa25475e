package dev.memdi.edge.resp.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.admin.ClusterAdministration;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.routing.Administration;
import dev.memdi.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that are to clients as those of a Redis Cluster are. */
@Tag("cluster")
@Tag("long")
class RedirectionTest {
  private static final Pattern RUN =
      Pattern.compile("\\[:(\\d+), :(\\d+), \\[127.0.0.1, :(\\d+), ([0-9a-f]{40}), \\[]]");

  private static RespNode nodes;

  @BeforeAll
  static void start() {
    nodes = RespNode.startRedirecting(3);
  }

  @AfterAll
  static void stop() {
    nodes.close();
  }

  private static int leaderOf(String key) {
    return nodes.cluster().leaderOf(Key.utf8(key));
  }

  private static String moved(String key) {
    return "-MOVED %d 127.0.0.1:%d".formatted(slot(key), nodes.port(leaderOf(key)));
  }

  private static int slot(String key) {
    return HashSlot.of(Key.utf8(key));
  }

  @Test
  void aKeyIsServedByItsLeaderAlone() {
    for (int i = 0; i < 20; i++) {
      String key = "alone" + i;
      int leader = leaderOf(key);
      for (int node = 0; node < 3; node++) {
        try (RawRespClient client = nodes.raw(node)) {
          boolean leads = node == leader;
          assertThat(client.call("SET", key, "v")).isEqualTo(leads ? "+OK" : moved(key));
          assertThat(client.call("GET", key)).isEqualTo(leads ? "v" : moved(key));
          assertThat(client.call("LMPOP", "1", key, "LEFT"))
              .startsWith(leads ? "-WRONGTYPE" : moved(key));
        }
      }
    }
  }

  /** Otherwise a client would keep its stale map, and its extra hop, after a replica has moved. */
  @Test
  void nodeWithoutAReplicaRedirectsToo() {
    String settings = "memdi { cluster.shards = 1, placement.report-interval = 1s }";
    try (RespNode four = RespNode.startRedirecting(4, settings)) {
      int leader = four.cluster().leaderOf(Key.utf8("key"));
      String moved = "-MOVED %d 127.0.0.1:%d".formatted(slot("key"), four.port(leader));
      for (int node = 0; node < 4; node++) {
        try (RawRespClient client = four.raw(node)) {
          String expected = node == leader ? "nil" : moved;
          var _ = Await.value("node " + node, () -> client.call("GET", "key"), expected::equals);
        }
      }
    }
  }

  /** The nodes learn of a switch at different times, and clients give up after five attempts. */
  @Test
  void redirectionsEndDuringReshardings() {
    try (RespNode three = RespNode.startRedirecting(3, "memdi.cluster.shards = 1");
        RawRespClient first = three.raw(0);
        RawRespClient second = three.raw(1);
        RawRespClient third = three.raw(2)) {
      Map<Integer, RawRespClient> byPort =
          Map.of(three.port(0), first, three.port(1), second, three.port(2), third);
      ClusterAdministration administration = three.cluster().node(0).clusterAdministration();
      for (int shards : List.of(5, 2, 4, 3, 6, 2)) {
        reshard(administration, shards);
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        for (int key = 0; !allShow(shards, byPort.values()); key++) {
          assertThat(System.nanoTime() - deadline).as("the delay of the switch").isNegative();
          assertThat(replies("k" + key, first, byPort)).endsWith("nil");
        }
        Await.that(
            "the switch in the catalog",
            () ->
                administration.reshardings().toCompletableFuture().join().getFirst().shards()
                    == shards);
        Await.that("redirections again", () -> redirecting(byPort.values()) == 2);
      }
    }
  }

  /** The assigned leader may still use the old shards, and name this node as their leader. */
  @ParameterizedTest
  @CsvSource({"1h, 2", "1s, 3"})
  void nodeWithoutAReplicaForwardsUntilTheOldShardsAreDropped(String dropAfter, int expected) {
    String settings =
        "memdi { cluster.shards = 1, placement.report-interval = 1s, resharding.drop-after = %s }"
            .formatted(dropAfter);
    try (RespNode four = RespNode.startRedirecting(4, settings);
        RawRespClient first = four.raw(0);
        RawRespClient second = four.raw(1);
        RawRespClient third = four.raw(2);
        RawRespClient fourth = four.raw(3)) {
      List<RawRespClient> clients = List.of(first, second, third, fourth);
      Await.that("all but the leader redirect", () -> redirecting(clients) == 3);
      reshard(four.cluster().node(0).clusterAdministration(), 2);
      Await.that("the switch", () -> allShow(2, clients));
      assertThat(Await.value("redirections", () -> redirecting(clients), it -> it >= expected))
          .isEqualTo(expected);
    }
  }

  /** How many of the nodes redirect a read. */
  private static long redirecting(Collection<RawRespClient> clients) {
    return clients.stream().filter(it -> it.call("GET", "key").startsWith("-MOVED ")).count();
  }

  private static void reshard(ClusterAdministration administration, int shards) {
    var verdict = administration.execute(new AdminCommand.ReshardKeyspace("default", shards));
    assertThat(verdict.toCompletableFuture().join())
        .isInstanceOf(Administration.Verdict.Accepted.class);
  }

  private static boolean allShow(int shards, Collection<RawRespClient> clients) {
    String firstRange = "[[:0, :%d,".formatted(Math.ceilDiv(HashSlot.SLOTS, shards) - 1);
    return clients.stream().allMatch(it -> it.call("CLUSTER", "SLOTS").startsWith(firstRange));
  }

  /** The replies to at most five attempts to read a key. */
  private static List<String> replies(
      String key, RawRespClient first, Map<Integer, RawRespClient> byPort) {
    List<String> replies = new ArrayList<>(List.of(first.call("GET", key)));
    while (replies.size() < 5 && replies.getLast().startsWith("-MOVED ")) {
      int port = Integer.parseInt(replies.getLast().replaceAll(".*:", ""));
      replies.add(byPort.get(port).call("GET", key));
    }
    return replies;
  }

  @Test
  void keysOfSeveralSlotsAreRefusedEvenWhereOneNodeLeadsThem() {
    String other = "near1";
    for (int i = 2; leaderOf("near") != leaderOf(other) || slot("near") == slot(other); i++) {
      other = "near" + i;
    }
    String crossSlot = "-CROSSSLOT Keys in request don't hash to the same slot";
    try (RawRespClient client = nodes.raw(leaderOf("near"))) {
      assertThat(client.call("MGET", "near", other)).isEqualTo(crossSlot);
      assertThat(client.call("MSET", "near", "1", other, "2")).isEqualTo(crossSlot);
      assertThat(client.call("MSET", "near", "1", "{near}2", "2")).isEqualTo("+OK");
      assertThat(client.call("MSETEX", "2", "near", "1", other, "2")).isEqualTo(crossSlot);
      assertThat(client.call("MSETEX", "2", "near", "1", "{near}2", "2", "XX")).isEqualTo(":1");
      assertThat(client.call("DEL", "near", "{near}2")).isEqualTo(":2");
    }
  }

  @Test
  void shardChannelIsRedirectedLikeAKey() {
    int leader = leaderOf("news");
    try (RawRespClient here = nodes.raw(leader);
        RawRespClient elsewhere = nodes.raw((leader + 1) % 3)) {
      assertThat(elsewhere.call("SSUBSCRIBE", "news")).isEqualTo(moved("news"));
      assertThat(elsewhere.call("SPUBLISH", "news", "x")).isEqualTo(moved("news"));
      assertThat(elsewhere.call("SUNSUBSCRIBE", "news")).isEqualTo("[sunsubscribe, news, :0]");
      assertThat(here.call("SSUBSCRIBE", "news", "other")).startsWith("-CROSSSLOT ");
      assertThat(here.call("SSUBSCRIBE", "news")).isEqualTo("[ssubscribe, news, :1]");
    }
  }

  @Test
  void aTransactionIsOfOneSlotAndOfItsLeader() {
    try (RawRespClient here = nodes.raw(leaderOf("tx"));
        RawRespClient elsewhere = nodes.raw((leaderOf("tx") + 1) % 3)) {
      assertThat(here.call("MULTI")).isEqualTo("+OK");
      assertThat(here.call("SET", "tx", "1")).isEqualTo("+QUEUED");
      assertThat(here.call("INCR", "{tx}n")).isEqualTo("+QUEUED");
      assertThat(here.call("EXEC")).isEqualTo("[+OK, :1]");
      assertThat(elsewhere.call("MULTI")).isEqualTo("+OK");
      assertThat(elsewhere.call("SET", "tx", "2")).isEqualTo(moved("tx"));
      assertThat(elsewhere.call("EXEC")).startsWith("-EXECABORT");
      assertThat(elsewhere.call("WATCH", "tx")).isEqualTo(moved("tx"));
      assertThat(elsewhere.call("PING")).isEqualTo("+PONG");
      assertThat(here.call("GET", "tx")).isEqualTo("1");
    }
  }

  @Test
  void aTransactionOverSlotsOfOneNodeIsRefusedAtItsEnd() {
    String other = "end1";
    for (int i = 2; leaderOf("end") != leaderOf(other) || slot("end") == slot(other); i++) {
      other = "end" + i;
    }
    try (RawRespClient here = nodes.raw(leaderOf("end"))) {
      assertThat(here.call("MULTI")).isEqualTo("+OK");
      assertThat(here.call("SET", "end", "1")).isEqualTo("+QUEUED");
      assertThat(here.call("SET", other, "1")).isEqualTo("+QUEUED");
      assertThat(here.call("EXEC")).startsWith("-CROSSSLOT ");
      assertThat(here.call("EXEC")).isEqualTo("-ERR EXEC without MULTI");
      assertThat(here.call("EXISTS", "end")).isEqualTo(":0");
    }
  }

  @Test
  void readOnlyClientReadsTheLocalReplica() {
    try (RawRespClient leader = nodes.raw(leaderOf("copy"));
        RawRespClient client = nodes.raw((leaderOf("copy") + 1) % 3)) {
      assertThat(leader.call("SET", "copy", "1")).isEqualTo("+OK");
      client.write("READONLY\r\nGET {copy}none\r\n");
      assertThat(client.read()).isEqualTo("+OK");
      assertThat(client.read()).isEqualTo("nil");
      String seen =
          Await.value(
              "the replica", () -> client.call("GET", "copy"), value -> !value.equals("nil"));
      assertThat(seen).isEqualTo("1");
      assertThat(client.call("SET", "copy", "2")).isEqualTo(moved("copy"));
      assertThat(client.call("READWRITE")).isEqualTo("+OK");
      assertThat(client.call("GET", "copy")).isEqualTo(moved("copy"));
    }
  }

  @Test
  void theMapNamesTheLeaderOfEverySlot() {
    try (RawRespClient client = nodes.raw(1)) {
      Matcher run = RUN.matcher(client.call("CLUSTER", "SLOTS"));
      List<Integer> begins = new ArrayList<>();
      int next = 0;
      while (run.find()) {
        assertThat(Integer.parseInt(run.group(1))).isEqualTo(next);
        begins.add(next);
        next = Integer.parseInt(run.group(2)) + 1;
        assertThat(port(next - 1)).isEqualTo(Integer.parseInt(run.group(3)));
        assertThat(port(begins.getLast())).isEqualTo(Integer.parseInt(run.group(3)));
      }
      assertThat(next).isEqualTo(HashSlot.SLOTS);
      assertThat(begins).hasSize(4);
    }
  }

  private static int port(int slot) {
    int key = 0;
    while (slot("k" + key) != slot) {
      key++;
    }
    return nodes.port(leaderOf("k" + key));
  }

  @Test
  void slotMapIsReturnedInEveryFormat() {
    try (RawRespClient client = nodes.raw(0)) {
      String self = client.call("CLUSTER", "MYID");
      assertThat(self).matches("[0-9a-f]{40}");
      assertThat(client.call("CLUSTER", "KEYSLOT", "{user:7}:name"))
          .isEqualTo(":" + slot("user:7"));
      assertThat(client.call("CLUSTER", "NODES"))
          .contains(self + " 127.0.0.1:" + nodes.port(0) + "@")
          .contains(" myself,master - 0 0 ")
          .contains("127.0.0.1:" + nodes.port(1) + "@", "127.0.0.1:" + nodes.port(2) + "@")
          .matches("(?s)([0-9a-f]{40} \\S+ \\S*master - 0 0 \\d+ connected( \\d+(-\\d+)?)*\n){3}");
      assertThat(client.call("CLUSTER", "INFO"))
          .contains("cluster_state:ok", "cluster_slots_ok:16384", "cluster_known_nodes:3");
      assertThat(client.call("CLUSTER", "SHARDS"))
          .contains("slots, [:0, :4095]", "slots, [:12288, :16383]", "role, replica");
      assertThat(client.call("INFO", "cluster")).contains("cluster_enabled:1");
      assertThat(client.call("HELLO", "3")).contains("mode, cluster");
      assertThat(client.call("CLUSTER", "SHARDS")).contains("health, online");
      assertThat(client.call("CLUSTER", "ADDSLOTS", "1"))
          .isEqualTo("-ERR unknown subcommand 'ADDSLOTS'. Try CLUSTER HELP.");
    }
  }

  @Test
  void anyNodeListsTheKeysOfASlot() {
    List<String> keys = new ArrayList<>();
    try (RawRespClient leader = nodes.raw(leaderOf("{slot}"))) {
      for (int i = 0; i < 25; i++) {
        keys.add("{slot}" + i);
        assertThat(leader.call("SET", keys.getLast(), "v")).isEqualTo("+OK");
      }
      assertThat(leader.call("SET", "{slot}short", "v", "PX", "1")).isEqualTo("+OK");
    }
    String slot = "" + slot("{slot}");
    for (int node = 0; node < 3; node++) {
      try (RawRespClient client = nodes.raw(node)) {
        String counted =
            Await.value(
                "the short one is gone",
                () -> client.call("CLUSTER", "COUNTKEYSINSLOT", slot),
                count -> !count.equals(":26"));
        assertThat(counted).isEqualTo(":25");
        assertThat(told(client.call("CLUSTER", "GETKEYSINSLOT", slot, "100")))
            .containsExactlyInAnyOrderElementsOf(keys);
        assertThat(told(client.call("CLUSTER", "GETKEYSINSLOT", slot, "7")))
            .hasSize(7)
            .isSubsetOf(keys);
        assertThat(client.call("CLUSTER", "GETKEYSINSLOT", slot, "0")).isEqualTo("[]");
        assertThat(client.call("CLUSTER", "COUNTKEYSINSLOT", "" + slot("a slot of its own")))
            .isEqualTo(":0");
      }
    }
  }

  private static List<String> told(String array) {
    return List.of(array.substring(1, array.length() - 1).split(", "));
  }

  @Test
  void noSlotIsBeyondTheLast() {
    try (RawRespClient client = nodes.raw(0)) {
      String noInteger = "-ERR value is not an integer or out of range";
      String noSlot = "-ERR Invalid slot or number of keys";
      assertThat(client.call("CLUSTER", "COUNTKEYSINSLOT", "16384")).isEqualTo("-ERR Invalid slot");
      assertThat(client.call("CLUSTER", "COUNTKEYSINSLOT", "-1")).isEqualTo("-ERR Invalid slot");
      assertThat(client.call("CLUSTER", "COUNTKEYSINSLOT", "a")).isEqualTo(noInteger);
      assertThat(client.call("CLUSTER", "GETKEYSINSLOT", "16384", "1")).isEqualTo(noSlot);
      assertThat(client.call("CLUSTER", "GETKEYSINSLOT", "0", "-1")).isEqualTo(noSlot);
      assertThat(client.call("CLUSTER", "GETKEYSINSLOT", "0", "a")).isEqualTo(noInteger);
      assertThat(client.call("CLUSTER", "GETKEYSINSLOT", "16384", "a")).isEqualTo(noInteger);
      assertThat(client.call("CLUSTER", "GETKEYSINSLOT", "0"))
          .isEqualTo("-ERR wrong number of arguments for 'cluster|getkeysinslot' command");
    }
  }

  @Test
  void nodeIdDependsOnlyOnTheName() {
    TreeSet<String> numbers = new TreeSet<>();
    for (int node = 0; node < 3; node++) {
      numbers.add(RedisNode.id("node-" + node));
    }
    assertThat(numbers).hasSize(3);
    try (RawRespClient client = nodes.raw(2)) {
      assertThat(client.call("CLUSTER", "MYID")).isEqualTo(RedisNode.id("node-2"));
    }
  }
}
