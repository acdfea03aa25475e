package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Caller;
import dev.memdi.access.FixedAccess;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.config.FixedLimits;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.command.CommandSubmission;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a client of a user with limited permissions can do. */
@Tag("cluster")
@SharesClusters
class PermissionsTest {
  private static final GuardedRespNode node = new GuardedRespNode();

  @BeforeEach
  void prepare() {
    node.access().reset();
    try (RawRespClient admin = node.admin()) {

      assertThat(admin.call("MSET", "a:1", "1", "a:2", "2", "b:1", "3", "c:1", "4", "d", "5"))
          .isEqualTo("+OK");
    }
  }

  private static void assertAnswers(RawRespClient client, String... answers) {
    for (String answer : answers) {
      assertThat(client.read()).isEqualTo(answer);
    }
  }

  private static void setRules(String user, String rules) {
    node.access().withRules(user, "secret", "on nopass " + rules);
  }

  /** A client of a new user with the rules of {@code ACL SETUSER}. */
  private static RawRespClient ruled(String user, String rules) {
    setRules(user, rules);
    RawRespClient client = node.stranger();
    assertThat(client.call("AUTH", user, "secret")).isEqualTo("+OK");
    return client;
  }

  private static String denied(String what) {
    return "-NOPERM access denied: shop may not " + what;
  }

  @Test
  void onlyTheDeniedCommandsOfAPipelineFail() {
    try (RawRespClient shop = node.user("shop", "read,write default/a:", "read default/b:")) {
      shop.write(
          """
          GET a:1\r
          GET c:1\r
          SET a:1 x\r
          SET b:1 x\r
          GET a:1\r
          MSET a:2 x b:1 x\r
          MGET a:1 b:1\r
          MGET a:1 c:1\r
          INCR a:2\r
          PING\r
          """);
      String b = denied("write default/b:1; it may write default/a:");
      String c = denied("read default/c:1; it may read default/a:, read default/b:");
      assertAnswers(shop, "1", c, "+OK", b, "x", b, "[x, 3]", c, ":3", "+PONG");
    }
  }

  @Test
  void transactionWithADeniedCommandIsDiscarded() {
    try (RawRespClient shop = node.user("shop", "read,write default/a:")) {
      shop.write("MULTI\r\nSET a:1 x\r\nSET b:1 x\r\nEXEC\r\nGET a:1\r\n");
      assertAnswers(
          shop,
          "+OK",
          "+QUEUED",
          denied("write default/b:1; it may write default/a:"),
          "-EXECABORT Transaction discarded because of previous errors.",
          "1");
      shop.write("MULTI\r\nPUBLISH news x\r\nEXEC\r\n");
      assertThat(shop.read()).isEqualTo("+OK");
      assertThat(shop.read()).startsWith("-NOPERM");
      assertThat(shop.read()).startsWith("-EXECABORT");
    }
  }

  @Test
  void permissionsAreCheckedAgainWhenATransactionIsExecuted() {
    try (RawRespClient shop = node.user("shop", "read,write")) {
      shop.write("MULTI\r\nSET {a:}1 x\r\nSET b{a:}1 x\r\nGET {a:}1\r\n");
      assertAnswers(shop, "+OK", "+QUEUED", "+QUEUED", "+QUEUED");
      node.access().with("shop", "secret of shop", "read,write default/{a:}");
      assertThat(shop.call("EXEC"))
          .isEqualTo("[+OK, " + denied("write default/b{a:}1; it may write default/{a:}") + ", x]");
    }
  }

  @Test
  void execDoesNotRunACommandThatTheUserHasLostSinceMulti() {
    try (RawRespClient shop = ruled("shop", "~* +@all")) {
      shop.write("MULTI\r\nDEL a:1\r\nGET a:1\r\n");
      assertAnswers(shop, "+OK", "+QUEUED", "+QUEUED");
      setRules("shop", "~* +@all -del");
      assertThat(shop.call("EXEC")).startsWith("[-NOPERM ").endsWith("'del' command, 1]");
    }
  }

  @Test
  void watchNeedsToReadTheKey() {
    try (RawRespClient shop = node.user("shop", "read,write default/a:")) {
      assertThat(shop.call("WATCH", "a:1")).isEqualTo("+OK");
      shop.write("MULTI\r\nSET a:1 x\r\nEXEC\r\n");
      assertAnswers(shop, "+OK", "+QUEUED", "[+OK]");
      assertThat(shop.call("WATCH", "b:1")).startsWith("-NOPERM");
      shop.write("MULTI\r\nSET a:1 y\r\nEXEC\r\n");
      assertAnswers(shop, "+OK", "+QUEUED", "nil");
    }
  }

  @Test
  void connectedClientLosesWhatItsUserLoses() {
    try (RawRespClient shop = node.user("shop", "read")) {
      assertThat(shop.call("GET", "a:1")).isEqualTo("1");
      node.access().remove("shop");
      assertThat(shop.call("GET", "a:1")).isEqualTo("-NOAUTH Authentication required.");
      assertThat(shop.call("KEYS", "*")).isEqualTo("-NOAUTH Authentication required.");
      node.access().with("shop", "secret of shop", "read default/b:");
      assertThat(shop.call("GET", "a:1")).startsWith("-NOPERM");
      assertThat(shop.call("GET", "b:1")).isEqualTo("3");
    }
  }

  @Test
  void listsAndCountsHaveOnlyWhatTheUserMayRead() {
    try (RawRespClient shop = node.user("shop", "read default/a:", "read default/c:")) {
      assertThat(shop.call("KEYS", "*")).isEqualTo("[a:1, a:2, c:1]");
      assertThat(shop.call("KEYS", "b*")).startsWith("-NOPERM");
      assertThat(shop.call("SCAN", "0", "COUNT", "100")).isEqualTo("[0, [a:1, a:2, c:1]]");
      assertThat(shop.call("DBSIZE")).isEqualTo(":3");
      for (int i = 0; i < 20; i++) {
        assertThat(shop.call("RANDOMKEY")).isIn("a:1", "a:2", "c:1");
      }
    }
  }

  @Test
  void scanInSmallPagesFindsEveryKeyOnce() {
    try (RawRespClient shop = node.user("shop", "read default/a:", "read default/c:")) {
      StringBuilder found = new StringBuilder();
      String cursor = "0";
      do {
        String page = shop.call("SCAN", cursor, "COUNT", "1");
        cursor = page.substring(1, page.indexOf(','));
        found.append(page, page.indexOf(',') + 2, page.length() - 1);
      } while (!cursor.equals("0"));
      assertThat(found.toString().replace("[]", "")).isEqualTo("[a:1][a:2][c:1]");
    }
  }

  @Test
  void flushDeletesOnlyWhatTheUserMayReadAndWrite() {
    try (RawRespClient shop = node.user("shop", "read", "write default/a:", "write default/c:");
        RawRespClient admin = node.admin()) {
      assertThat(shop.call("FLUSHALL")).isEqualTo("+OK");
      assertThat(admin.call("KEYS", "*")).isEqualTo("[b:1, d]");
    }
    try (RawRespClient blind = node.user("blind", "write default/b:", "read default/d")) {
      assertThat(blind.call("FLUSHALL")).startsWith("-NOPERM");
    }
  }

  @Test
  void waitNeedsNoPermissionToSeeTheCluster() {
    try (RawRespClient shop = node.user("shop", "write")) {
      assertThat(shop.call("SET", "a:1", "x")).isEqualTo("+OK");
      assertThat(shop.call("WAIT", "0", "0")).isEqualTo(":0");
      assertThat(shop.call("CLUSTER", "SLOTS")).startsWith("[[:0, ");
    }
  }

  @Test
  void commandThatWaitsEndsThoughItsUserIsGone() {
    try (RawRespClient shop = node.user("shop", "read,write");
        RawRespClient admin = node.admin()) {
      shop.write("WAIT 9 200\r\nGET a:1\r\n");
      Await.that(
          "the command waits", () -> admin.call("CLIENT", "LIST").contains("cmd=wait user=shop"));
      node.access().remove("shop");
      assertThat(shop.read()).isEqualTo(":0");
      assertThat(shop.read()).isEqualTo("-NOAUTH Authentication required.");
    }
  }

  @Test
  void infoAndConfigHideNodeDetailsWithoutTheStatusPermission() {
    try (RawRespClient shop = node.user("shop", "read");
        RawRespClient monitor = node.user("monitor", "status")) {
      assertThat(shop.call("INFO"))
          .contains("redis_version", "maxmemory_policy", "role:master")
          .doesNotContain("connected_clients", "used_memory", "db0:keys");
      assertThat(monitor.call("INFO")).contains("connected_clients", "used_memory", "db0:keys");
      assertThat(shop.call("INFO", "stats")).doesNotContain("total_commands_processed");
      assertThat(monitor.call("INFO", "stats")).contains("total_commands_processed");
      assertThat(shop.call("CONFIG", "GET", "*")).contains("databases").doesNotContain("port");
      assertThat(monitor.call("CONFIG", "GET", "*")).contains("databases", "port");
    }
  }

  @Test
  void monitorShowsOnlyTheArgumentsThatItsUserMaySee() {
    try (RawRespClient viewer = node.user("viewer", "status", "read default/a:", "subscribe news");
        RawRespClient ruled = ruled("ruled", "~* &* +monitor");
        RawRespClient admin = node.admin()) {
      assertThat(List.of(viewer.call("MONITOR"), ruled.call("MONITOR"))).containsOnly("+OK");
      for (String command : List.of("SET a:1 shown", "PUBLISH news shown")) {
        admin.call(command.split(" "));
        assertThat(viewer.read()).contains("shown");
      }
      for (String command :
          List.of(
              "SET b:1 hidden", "ECHO hidden", "PUBLISH other hidden", "PUBSUB NUMSUB hidden")) {
        admin.call(command.split(" "));
        assertThat(viewer.read()).contains("redacted").doesNotContain("hidden");
      }

      node.access().with("viewer", "secret of viewer", "read");
      admin.call("PING");
      assertThat(viewer.read()).isEqualTo("closed");
    }
  }

  private static String eval(RawRespClient client, String call) {
    return client.call("EVAL", "return redis.call(" + call + ")", "0");
  }

  @Test
  void scriptSeesOnlyTheChannelsOfItsUser() {
    try (RawRespClient listener = node.admin();
        RawRespClient knownToScripts = RespNode.sharedOne().raw(0);
        RawRespClient shop = node.user("shop", "read,write", "subscribe news");
        RawRespClient deaf = node.user("deaf", "read,write");
        RawRespClient ruled = ruled("ruled", "~* &news +@all")) {
      for (String channel : List.of("news", "other")) {
        listener.call("SUBSCRIBE", channel);
        knownToScripts.call("SUBSCRIBE", channel);
      }

      assertThat(eval(shop, "'pubsub', 'channels'")).isEqualTo("[news]");
      assertThat(eval(shop, "'pubsub', 'numsub', 'other'")).contains("ACL failure");
      assertThat(eval(deaf, "'pubsub', 'channels'")).contains("ACL failure");
      assertThat(
              List.of(
                  eval(ruled, "'pubsub', 'numsub', 'news', 'other'"),
                  ruled.call("PUBSUB", "NUMSUB", "news", "other")))
          .containsOnly("[news, :1, other, :0]");
    }
  }

  @Test
  void scriptLearnsNothingAboutKeysThatItsUserMayNotRead() {
    try (RawRespClient shop = node.user("shop", "read,write default/a:");
        RawRespClient blind = node.user("blind", "write");
        RawRespClient admin = node.admin()) {
      assertThat(eval(blind, "'dbsize'")).contains("ACL failure");
      assertThat(eval(shop, "'memory', 'stats'")).contains("ACL failure");
      assertThat(eval(admin, "'info', 'memory'")).contains("used_memory");
      assertThat(eval(shop, "'info', 'memory'")).doesNotContain("used_memory");
    }
  }

  @Test
  void slowLogShowsTheArgumentsOfAnAdministrativeCommandOnlyToWhoMayRunIt() {
    try (RawRespClient ruled = ruled("ruled", "~* &* +@all -client|kill");
        RawRespClient admin = node.admin()) {
      admin.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
      admin.call("CLIENT", "KILL", "ID", "987654321");

      assertThat(admin.call("SLOWLOG", "GET")).contains("987654321");
      assertThat(ruled.call("SLOWLOG", "GET")).contains("KILL").doesNotContain("987654321");
    }
  }

  @Test
  void ruleForOneCommandDoesNotAdmitAnAnonymousJavaClient() {
    RespNode real = RespNode.sharedOne();
    try (RawRespClient admin = real.raw(0)) {
      assertThat(admin.call("ACL SETUSER default reset on nopass +ping".split(" ")))
          .isEqualTo("+OK");
    }
    try (RawRespClient anonymous = real.raw(0)) {
      assertThat(anonymous.call("PING")).isEqualTo("+PONG");
      assertThat(anonymous.call("MEMDI", "HELLO", "4")).startsWith("-NOAUTH");
    }
  }

  @Test
  void noPartitionOfALeaderlessKeyspaceRunsItsPartOfADeniedCommand() {
    try (RawRespClient shop = node.user("shop", "read,write carts/a:")) {
      assertThat(shop.call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
      assertThat(shop.call("MSET a:1 x a:2 x a:3 x b:1 x".split(" "))).startsWith("-NOPERM");
      assertThat(callAsOtherEdgesDo("MSET a:1 x a:2 x a:3 x b:1 x")).asString().contains("denied");
      assertThat(shop.call("EXISTS", "a:1", "a:2", "a:3")).isEqualTo(":0");
    }
  }

  private static Outcome callAsOtherEdgesDo(String command) {
    User shop = new User("shop", List.of(), new Grants(List.of(Grant.parse("write carts/a:"))));
    GuardedRouter carts =
        new GuardedRouter(
            SharedClusters.oneNode().node(0).routers().named("carts").orElseThrow(),
            new Caller(new Origin("http", "127.0.0.1"), () -> shop),
            FixedAccess.NO_AUDIT,
            () -> FixedLimits.of(1024, 1024, 1000, 1000, 1 << 20));
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    var _ =
        CommandSubmission.submit(
            carts,
            0,
            Stream.of(command.split(" ")).map(Bytes::utf8).toList(),
            0,
            0,
            part -> new Request(part, Ack.QUORUM, Consistency.LOCAL, Duration.ofMinutes(1)),
            1000,
            new CommandSubmission.Recipient(false, () -> false, Pacing.ORDERED),
            outcome::complete);
    return outcome.join();
  }
}
