package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Sickness;
import dev.memdi.edge.resp.cluster.RedisNode;
import dev.memdi.raft.LeaderChange;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The replies of a Sentinel on both ports, in a cluster that the test makes up. */
@Tag("cluster")
@SharesClusters
class SentinelTest {
  private static final NodeId B = new NodeId("b", 1);
  private static final NodeId C = new NodeId("c", 1);
  private static final String SWITCH = "mymaster 10.0.0.2 6379 ::3 6380";

  private final Memdi node = SharedClusters.oneNode().node(0);
  private final LeaderDirectory leaders = new LeaderDirectory();
  private final FixedAccess access = new FixedAccess();
  private final int sentinelPort = Ports.free();
  private int redisPort;

  private void start(String settings) {
    access.with("admin", "secret", "read,write", "publish,subscribe", "status,operate");
    redisPort =
        RespNode.serve(
            node.system(),
            node,
            "memdi.access.file = users.conf, memdi.node.sentinel { enabled = on, port = %d\n%s }"
                .formatted(sentinelPort, settings),
            node.routers(),
            access,
            leaders,
            node.clusterAdministration());
  }

  private void join() {
    knowLeader();
    leaders.primary().catalogNames(Optional.of("b"));
  }

  private void knowLeader() {
    leaders.viewChanged(
        new ClusterView(
            List.of(
                member(node.id(), "10.0.0.1:6379", true),
                member(B, "10.0.0.2:6379", true),
                member(C, "[::3]:6380", false))));
    leaders.leaderChanged(new LeaderChange(0, 1, Optional.of(new Peer(B, "b:1"))));
  }

  private static ClusterView.Node member(NodeId id, String resp, boolean reachable) {
    return new ClusterView.Node(
        id,
        "h:1",
        Optional.empty(),
        Optional.of(resp),
        reachable,
        false,
        Long.MAX_VALUE,
        false,
        ClusterView.Node.LATEST,
        true,
        Long.MAX_VALUE);
  }

  private static RawRespClient admin(int port) {
    RawRespClient client = new RawRespClient(port);
    assertThat(client.call("AUTH", "admin", "secret")).isEqualTo("+OK");
    return client;
  }

  @Test
  void sickNodeEndsItsConnectionsOnceAndServesClientsThatComeBack() {
    start("");
    join();
    try (RawRespClient old = admin(redisPort)) {
      leaders.viewChanged(
          new ClusterView(
                  List.of(
                      member(node.id(), "10.0.0.1:6379", true),
                      member(B, "10.0.0.2:6379", true),
                      member(C, "[::3]:6380", true)))
              .withSick(Map.of(node.id().name(), Sickness.SLOW_DISK)));
      assertThat(old.read()).isEqualTo("closed");
    }
    try (RawRespClient back = admin(redisPort)) {
      assertThat(back.call("BLPOP", "sick-node-list", "1.3")).as("over a check").isEqualTo("nil");
      assertThat(back.call("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void nodeThatServesKeysWaitsForThePrimaryInsteadOfRefusing() {
    start("");
    leaders.primary().follow(_ -> {});
    knowLeader();
    try (RawRespClient redis = admin(redisPort);
        RawRespClient sentinel = new RawRespClient(sentinelPort)) {
      redis.send("SENTINEL", "get-master-addr-by-name", "mymaster");
      sentinel.send("SENTINEL", "get-master-addr-by-name", "mymaster");
      try (RawRespClient other = admin(redisPort)) {
        assertThat(other.call("PING")).as("other commands do not wait").isEqualTo("+PONG");
      }
      leaders.primary().catalogNames(Optional.of("b"));
      assertThat(redis.read()).isEqualTo("[10.0.0.2, 6379]");
      assertThat(sentinel.read()).isEqualTo("[10.0.0.2, 6379]");
    }
  }

  @Test
  void waitForThePrimaryEnds() {
    start("");
    leaders.primary().follow(_ -> {});
    knowLeader();
    try (RawRespClient client = admin(redisPort)) {
      assertThat(client.call("SENTINEL", "MASTERS")).startsWith("-LOADING ");
    }
  }

  @Test
  void redisPortNamesThePrimaryOnceItsNodeKnowsALeader() {
    start("names = [mymaster, shop]");
    try (RawRespClient client = admin(redisPort)) {
      assertThat(client.call("SENTINEL", "MASTERS")).startsWith("-LOADING ");
      assertThat(client.call("PING")).as("a starting node lets clients wait").isEqualTo("+PONG");
      join();
      assertThat(client.call("SENTINEL", "get-master-addr-by-name", "shop"))
          .isEqualTo("[10.0.0.2, 6379]");
      assertThat(client.call("SENTINEL", "get-master-addr-by-name", "x")).isEqualTo("nil");
      assertThat(client.call("SENTINEL", "MASTER", "x")).startsWith("-ERR No such master");
      assertThat(client.call("SENTINEL", "MASTERS"))
          .isEqualTo(
              "[%s, %s]"
                  .formatted(
                      client.call("SENTINEL", "MASTER", "mymaster"),
                      client.call("SENTINEL", "MASTER", "shop")));
      assertThat(client.call("SENTINEL", "MASTER", "shop"))
          .as("the fields of Redis 7.4")
          .matches(
              ("\\[name, shop, ip, 10.0.0.2, port, 6379, runid, %s, flags, master,"
                      + " link-pending-commands, 0, link-refcount, 1, last-ping-sent, 0,"
                      + " last-ok-ping-reply, 0, last-ping-reply, 0, down-after-milliseconds, [1-9]\\d*,"
                      + " info-refresh, 0, role-reported, master, role-reported-time, 0,"
                      + " config-epoch, 0, num-slaves, 0, num-other-sentinels, 2, quorum, 2,"
                      + " failover-timeout, [1-9]\\d*, parallel-syncs, 1]")
                  .formatted(RedisNode.id("b")));
      assertThat(client.call("SENTINEL", "SENTINELS", "shop"))
          .matches(
              ".*10.0.0.2, port, 6379.*flags, sentinel, .*::3, port, 6380.*flags, s_down,[a-z,]*, .*");
      assertThat(client.call("SENTINEL", "REPLICAS", "shop")).isEqualTo("[]");
      assertThat(client.call("SENTINEL", "CKQUORUM", "shop")).startsWith("+OK 2 usable");
      assertThat(client.call("SENTINEL", "RESET", "s*")).isEqualTo(":1");
      assertThat(client.call("SENTINEL", "FAILOVER", "shop")).startsWith("-NOGOODSLAVE");
      client.call("HELLO", "3");
      assertThat(client.exactly(List.of("SENTINEL", "MASTER", "shop")).kind()).isEqualTo('%');
    }
  }

  @Test
  void onlyAChangeOfThePrimaryIsPublishedOnSwitchMaster() {
    start("");
    join();
    try (RawRespClient client = admin(redisPort);
        RawRespClient onRedisPort = admin(redisPort);
        RawRespClient onOwnPort = new RawRespClient(sentinelPort)) {
      onRedisPort.call("SUBSCRIBE", "+switch-master");
      assertThat(onOwnPort.call("PSUBSCRIBE", "*")).isEqualTo("[psubscribe, *, :1]");
      assertThat(onOwnPort.call("SUBSCRIBE", "+switch-master")).endsWith(":2]");
      assertThat(client.call("PUBLISH", "news", "x")).isEqualTo(":0");
      assertThat(client.call("PUBLISH", "+switch-master", "x")).startsWith("-ERR only memdi");
      assertThat(client.call("EVAL", "return redis.call('publish', '+switch-master', 'x')", "0"))
          .startsWith("-ERR only memdi");

      leaders.primary().catalogNames(Optional.of("c"));

      assertThat(onRedisPort.read()).isEqualTo("[message, +switch-master, " + SWITCH + "]");
      assertThat(onOwnPort.read()).isEqualTo("[message, +switch-master, " + SWITCH + "]");
      assertThat(onOwnPort.read()).isEqualTo("[pmessage, *, +switch-master, " + SWITCH + "]");
    }
  }

  @Test
  void openSentinelPortServesStrangersButHasNoData() {
    start("");
    join();
    try (RawRespClient stranger = new RawRespClient(sentinelPort);
        RawRespClient admin = admin(sentinelPort)) {
      assertThat(stranger.call("HELLO", "3")).contains("mode, sentinel");
      assertThat(stranger.call("CLIENT", "SETINFO", "LIB-NAME", "x")).isEqualTo("+OK");
      assertThat(stranger.call("ROLE")).isEqualTo("[sentinel, [mymaster]]");
      assertThat(stranger.call("INFO"))
          .contains("redis_mode:sentinel", "master0:name=mymaster,status=ok,address=10.0.0.2:6379");
      assertThat(stranger.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"))
          .isEqualTo("[10.0.0.2, 6379]");
      assertThat(stranger.call("SENTINEL", "FAILOVER", "mymaster")).startsWith("-NOAUTH");
      assertThat(stranger.call("SUBSCRIBE", "x".repeat(257))).startsWith("-ERR the Sentinel port");
      access.withCommands(
          "app", "word", CommandPermissions.of(List.of("get"), List.of("role", "info")));
      assertThat(stranger.call("AUTH", "app", "word")).isEqualTo("+OK");
      assertThat(stranger.call("ROLE")).as("a sign-in takes nothing away").startsWith("[sentinel");
      for (String line : List.of("SET k v", "GET k", "PUBLISH c m", "EVAL x 0", "CLIENT PAUSE 1")) {
        assertThat(admin.call(line.split(" "))).startsWith("-ERR unknown");
      }
    }
  }

  /** Redis' list is its Sentinel's reply to {@code COMMAND LIST}, in version 7.4. */
  @Test
  void sentinelPortHasTheCommandsOfRedisExceptThoseThatWouldChangeTheCluster() {
    String inRedis =
        """
        acl acl|cat acl|deluser acl|dryrun acl|genpass acl|getuser acl|help acl|list acl|load acl|log
        acl|save acl|setuser acl|users acl|whoami auth client client|caching client|getname
        client|getredir client|help client|id client|info client|kill client|list client|no-evict
        client|pause client|reply client|setinfo client|setname client|tracking client|trackinginfo
        client|unblock client|unpause command command|count command|docs command|getkeys
        command|getkeysandflags command|help command|info command|list hello info ping psubscribe
        publish punsubscribe role sentinel sentinel|ckquorum sentinel|config sentinel|debug
        sentinel|failover sentinel|flushconfig sentinel|get-master-addr-by-name sentinel|help
        sentinel|info-cache sentinel|is-master-down-by-addr sentinel|master sentinel|masters
        sentinel|monitor sentinel|myid sentinel|pending-scripts sentinel|remove sentinel|replicas
        sentinel|reset sentinel|sentinels sentinel|set sentinel|simulate-failure sentinel|slaves
        shutdown subscribe unsubscribe
        """;
    String ofTheCluster =
        "acl.(deluser|dryrun|genpass|getuser|list|load|log|save|setuser|users)|client.(un)?pause|shutdown";
    String ofMonitoring =
        "publish|sentinel.(config|debug|flushconfig|info-cache|is-master-down-by-addr|monitor"
            + "|pending-scripts|remove|set|simulate-failure)";
    Stream<String> expected =
        Stream.of((inRedis + "quit reset").split("\\s+", -1))
            .filter(name -> !name.matches(ofTheCluster) && !name.matches(ofMonitoring));
    start("");
    try (RawRespClient stranger = new RawRespClient(sentinelPort)) {
      assertThat(stranger.call("COMMAND", "LIST").replaceAll("[\\[\\]]", "").split(", ", -1))
          .containsExactlyInAnyOrderElementsOf(expected.toList());
    }
  }

  @Test
  void sentinelPortTakesTheOpeningCommandsOfLibrariesAndTracksNoKeys() {
    start("");
    join();
    try (RawRespClient stranger = new RawRespClient(sentinelPort);
        RawRespClient writer = admin(redisPort)) {
      stranger.call("HELLO", "3");
      for (String line :
          List.of("TRACKING ON OPTIN", "CACHING YES", "TRACKING ON BCAST", "NO-EVICT ON")) {
        assertThat(stranger.call(("CLIENT " + line).split(" "))).as(line).isEqualTo("+OK");
      }
      assertThat(stranger.call("CLIENT", "TRACKING", "MAYBE")).isEqualTo("-ERR syntax error");
      assertThat(writer.call("SET", "private", "v")).isEqualTo("+OK");
      assertThat(stranger.call("CLIENT", "GETREDIR")).as("no tracker").isEqualTo(":-1");
      assertThat(stranger.call("ACL", "WHOAMI")).isEqualTo("default");
    }
  }

  @Test
  void sentinelPortListsItsOwnClientsAndToAStrangerOnlyItself() {
    start("");
    try (RawRespClient stranger = new RawRespClient(sentinelPort);
        RawRespClient admin = admin(sentinelPort);
        RawRespClient ofRedisPort = admin(redisPort)) {
      stranger.call("CLIENT", "SETNAME", "stranger");
      ofRedisPort.call("CLIENT", "SETNAME", "app");
      assertThat(admin.call("CLIENT", "LIST"))
          .contains("name=stranger", "user=admin")
          .doesNotContain("name=app");
      assertThat(stranger.call("CLIENT", "LIST")).contains("name=stranger").hasLineCount(1);
      assertThat(stranger.call("CLIENT", "KILL", "USER", "admin")).startsWith("-NOAUTH");
      assertThat(admin.call("CLIENT", "KILL", "TYPE", "normal")).isEqualTo(":1");
      assertThat(ofRedisPort.call("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void rulesDecideWhoSeesOtherClientsOfAnOpenSentinelPort() {
    start("");
    access.withRules("app", "secret", "+@all -@admin").withRules("ops", "secret", "+client|list");
    try (RawRespClient other = admin(sentinelPort);
        RawRespClient client = new RawRespClient(sentinelPort)) {
      other.call("CLIENT", "SETNAME", "other");
      client.call("AUTH", "app", "secret");
      assertThat(client.call("CLIENT", "LIST")).contains("user=app").doesNotContain("name=other");
      client.call("AUTH", "ops", "secret");
      assertThat(client.call("CLIENT", "LIST")).contains("name=other");
    }
  }

  @Test
  void openSentinelPortTakesAnyPasswordOfDefaultWithoutGivingPermissions() {
    start("");
    join();
    try (RawRespClient client = admin(sentinelPort);
        RawRespClient onRedisPort = new RawRespClient(redisPort)) {
      assertThat(client.call("HELLO", "3", "AUTH", "default", "x")).contains("mode, sentinel");
      assertThat(client.call("SENTINEL", "FAILOVER", "mymaster")).startsWith("-NOAUTH");
      assertThat(client.call("AUTH", "default", "x")).isEqualTo("+OK");
      assertThat(client.call("AUTH", "x")).contains("without any password configured");
      assertThat(client.call("AUTH", "admin", "x")).startsWith("-WRONGPASS");
      assertThat(onRedisPort.call("AUTH", "default", "x")).startsWith("-WRONGPASS");
    }
  }

  @Test
  void sentinelPortSendsClientsOnUntilItsNodeKnowsALeader() {
    start("");
    try (RawRespClient client = new RawRespClient(sentinelPort)) {
      assertThat(client.call("HELLO", "3")).startsWith("-LOADING ");
      assertThat(client.call("PING")).startsWith("-ERR ");
      assertThat(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")).isEqualTo("nil");
      assertThat(client.call("SENTINEL", "MASTERS")).isEqualTo("[]");
      join();
      assertThat(client.call("PING")).isEqualTo("+PONG");
    }
  }

  @Test
  void sentinelPortCanRequireAuthentication() {
    start("sign-in = on");
    join();
    try (RawRespClient stranger = new RawRespClient(sentinelPort);
        RawRespClient admin = admin(sentinelPort)) {
      for (String line :
          List.of("SENTINEL MASTERS", "HELLO 3", "INFO", "PSUBSCRIBE *", "CLIENT LIST")) {
        assertThat(stranger.call(line.split(" "))).startsWith("-NOAUTH");
      }
      assertThat(stranger.call("HELLO", "3", "AUTH", "default", "x")).startsWith("-WRONGPASS");
      assertThat(admin.call("SENTINEL", "MASTERS")).contains("10.0.0.2");
    }
  }

  @Test
  void sentinelPortClosesTheConnectionsOfARemovedUser() {
    start("sign-in = on");
    try (RawRespClient admin = admin(sentinelPort)) {
      access.delete("admin");
      assertThat(admin.read()).isEqualTo("closed");
    }
  }
}
