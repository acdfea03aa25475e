package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.MemdiClient;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Key;
import dev.memdi.api.feature.OldestRelease;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import dev.memdi.testkit.MemdiTestKit;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code HOTKEYS} and {@code MEMDI TOP}. */
@Tag("cluster")
@SharesClusters
class HotKeysTest {
  private static final String INVALID =
      """
      START => METRICS parameter is required
      START COUNT 1 => METRICS parameter is required
      START METRICS x => METRICS count must be > 0 and <= 2
      START METRICS 3 CPU NET CPU => METRICS count must be > 0 and <= 2
      START METRICS 2 CPU => METRICS count does not match number of metric types provided
      START METRICS 2 NET net => METRICS NET defined more than once!
      START METRICS 1 REQUESTS => METRICS no valid metrics passed. Supported: CPU|NET
      START METRICS 1 CPU COUNT => syntax error
      START METRICS 1 CPU COUNT 65 => COUNT must be between 1 and 64
      START METRICS 1 CPU DURATION 0 => DURATION must be between 1 and 1000000
      START METRICS 1 CPU SAMPLE -1 => SAMPLE ratio must be positive
      START METRICS 1 CPU SAMPLE 2147483648 => SAMPLE ratio must be positive
      START METRICS 1 CPU SLOTS 1 1 => SLOTS parameter cannot be used in non-cluster mode
      START METRICS 1 CPU SOON 1 => syntax error
      GET all => wrong number of arguments for 'hotkeys|get' command
      """;

  private static final String START = "HOTKEYS START METRICS 1 NET";

  private final List<RawRespClient> clients = new ArrayList<>();

  @AfterEach
  void endSession() {
    clients.stream().limit(1).forEach(first -> run(first, "HOTKEYS STOP; HOTKEYS RESET"));
    clients.forEach(RawRespClient::close);
  }

  private RawRespClient use(RawRespClient client) {
    clients.add(client);
    return client;
  }

  private RawRespClient ofThree(int node) {
    return use(RespNode.sharedThree().raw(node));
  }

  private RawRespClient ofOne() {
    return use(RespNode.sharedOne().raw(0));
  }

  /** Sends the commands at once, and returns the last reply. */
  static String run(RawRespClient client, String commands) {
    List<String> lines = List.of(commands.split("; ?"));
    var _ =
        client.pipeline(
            lines.subList(0, lines.size() - 1).stream()
                .map(line -> List.of(line.split(" ")))
                .toList());
    return client.call(lines.getLast().split(" "));
  }

  private static String byBytes(RawRespClient client) {
    return run(client, "HOTKEYS GET").replaceFirst(".*by-net-bytes, (.*)]]", "$1");
  }

  private static boolean anySamples() {
    MemdiTestKit nodes = SharedClusters.threeNodes().nodes();
    return IntStream.range(0, 3)
        .anyMatch(n -> NodeStatistics.of(nodes.node(n).system()).sampling().isOn());
  }

  @Test
  void sessionCoversAllNodesAndIsControlledAtAny() {
    RawRespClient a = ofThree(0);
    RawRespClient b = ofThree(1);
    RawRespClient c = ofThree(2);
    assertThat(run(a, "HOTKEYS GET")).isEqualTo("nil");
    assertThat(run(a, START + " COUNT 2")).isEqualTo("+OK");
    assertThat(run(b, START)).isEqualTo("-ERR hotkey tracking session already in progress");
    assertThat(run(c, "HOTKEYS RESET")).endsWith("in progress, stop tracking first");

    // a GET of a missing key takes 25 bytes
    clients.forEach(client -> run(client, "GET x"));
    var _ = run(c, "GET y; GET y; GET z");
    assertThat(run(b, "HOTKEYS GET")).startsWith("[[tracking-active, :1,");
    assertThat(run(c, "HOTKEYS STOP")).isEqualTo("+OK");
    var _ = run(a, "GET x");

    assertThat(byBytes(b)).isEqualTo("[x, :75, y, :50]");
    assertThat(run(a, "HOTKEYS STOP")).isEqualTo("nil");
    assertThat(run(b, "HOTKEYS RESET")).isEqualTo("+OK");
    assertThat(run(c, "HOTKEYS GET")).isEqualTo("nil");
  }

  @Test
  void pipelinesTransactionsAndScriptsCountInAllDatabasesOfTheKeyspace() {
    RawRespClient client = ofOne();
    var _ = run(client, START);
    var _ = run(client, "SET s 1;".repeat(100));
    var _ = run(client, "SELECT 2; SET s 1");
    var _ = run(client, "MULTI; GET m; GET m; EXEC; MULTI; GET discarded; DISCARD");
    var _ = run(client, "EVAL return 2 e e argument; SPUBLISH channel x; MGET a a");
    var _ = run(client, "CLIENT KEYSPACE cache; GET other");

    assertThat(byBytes(client)).isEqualTo("[other, :29]");
    assertThat(byBytes(ofOne())).isEqualTo("[s, :3232, e, :66, a, :42, m, :40]");
  }

  @Test
  void requestsOfTheJavaClientCount() {
    RawRespClient client = ofThree(0);
    var _ = run(client, START);
    try (MemdiClient java = SharedClusters.threeNodes().client(1)) {
      var _ = java.keyValues().get(Key.utf8("of-java")).toCompletableFuture().join();
    }

    assertThat(byBytes(client)).startsWith("[of-java, ");
  }

  @Test
  @Tag("long")
  void requestsOfHttpCountUnlessTheyMeasureMemory() throws Exception {
    try (RespNode node = RespNode.start(1, "memdi.node.http { enabled = on, port = 0 }");
        RawRespClient client = node.raw(0);
        HttpClient http = HttpClient.newHttpClient()) {
      var _ = run(client, "SET measured 1; " + START);
      for (String path : List.of("/kv/of-http", "/prefixes")) {
        var request = HttpRequest.newBuilder(node.cluster().httpUri(0).resolve(path)).build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body()).isNotEmpty();
      }

      assertThat(byBytes(client)).startsWith("[of-http, ").doesNotContain("measured");
    }
  }

  @Test
  void userSeesOnlyKeysThatItMayRead() {
    GuardedRespNode node = new GuardedRespNode();
    RawRespClient admin = use(node.admin());
    RawRespClient shop = use(node.user("shop", "status", "read default/shop:", "write"));
    var _ = run(admin, START);
    var _ = run(shop, "GET denied");

    String top =
        Await.value(
            "an interval has the keys",
            () -> {
              var _ =
                  run(
                      admin,
                      "GET shop:1; GET secret; CLIENT KEYSPACE cache; GET shop:2; CLIENT KEYSPACE default");
              return run(shop, "MEMDI TOP");
            },
            reply -> reply.contains("shop:1"));

    assertThat(top).doesNotContain("secret", "shop:2");
    assertThat(byBytes(shop)).matches("\\[shop:1, :\\d+]");
    assertThat(byBytes(admin)).contains("secret").doesNotContain("denied");
  }

  @Test
  void patternDoesNotRevealTheStartOfALongKey() {
    RawRespClient admin = ofThree(0);
    String start = "k".repeat(255) + "x";
    var _ =
        run(admin, "ACL SETUSER some on >pw +@all ~*x;" + START + "; GET x; GET " + start + "y");
    RawRespClient some = ofThree(0);
    assertThat(run(some, "AUTH some pw")).isEqualTo("+OK");

    assertThat(byBytes(some)).isEqualTo("[x, :25]");
    assertThat(byBytes(admin)).contains(start + "... (1 more bytes)");
  }

  @Test
  void topNamesKeysAndClientsOfAllNodesBesideASession() {
    RawRespClient viewer = ofThree(0);
    RawRespClient worker = ofThree(2);
    var _ = run(viewer, START);
    var _ = run(worker, "GET early; CLIENT SETNAME worker; SELECT 3");

    String top =
        Await.value(
            "an interval has the keys",
            () -> {
              var _ = run(worker, "GET hot; GET hot; GET hot; GET warm");
              return run(viewer, "MEMDI TOP");
            },
            reply -> reply.contains("warm") && reply.contains("worker"));

    assertThat(top.replaceAll(":\\d+(?=])|(:\\d+, ){2}:\\d+", "N"))
        .startsWith("[[[hot, default, :3, N], [warm, default, :3, N]], [[")
        .containsPattern("node-2, 127.0.0.1:\\d+, worker, default, N]");
    assertThat(run(viewer, "HOTKEYS GET")).contains("tracking-active, :1", "early");
    assertThat(run(viewer, "ACL SETUSER some on >pw +@all -client|list ~*")).isEqualTo("+OK");
    assertThat(run(ofThree(0), "AUTH some pw; MEMDI TOP")).endsWith(", []]");
  }

  @Test
  void keysOfOtherDatabasesNeedSelect() {
    RawRespClient admin = ofThree(0);
    assertThat(run(admin, "ACL SETUSER zero on >pw +@all -select ~*; " + START)).isEqualTo("+OK");

    var _ = run(admin, "GET shown; SELECT 3; SET hidden 1; SELECT 0; PING");

    RawRespClient zero = ofThree(0);
    assertThat(run(zero, "AUTH zero pw")).isEqualTo("+OK");
    assertThat(byBytes(zero)).contains("shown").doesNotContain("hidden");
    assertThat(byBytes(admin)).contains("shown", "hidden");
  }

  @Test
  @Tag("long")
  void samplingEndsAfterItsDurationAndWhenNobodyLooks() {
    RawRespClient client = ofThree(0);
    var _ = run(client, START + " DURATION 1; MEMDI TOP");
    assertThat(anySamples()).isTrue();

    Await.that("no node samples", () -> !anySamples());
    assertThat(run(client, "HOTKEYS GET")).startsWith("[[tracking-active, :0,");
  }

  @Test
  void slotsSelectKeysWithRedirects() {
    RawRespClient client = use(RespNode.sharedOne().server("memdi.node.resp.redirect = on").raw(0));
    String slots = START + " SLOTS ";
    assertThat(run(client, slots + "0")).endsWith("SLOTS count must be between 1 and 16384");
    assertThat(run(client, slots + "2 1")).endsWith("not enough slot numbers provided");
    assertThat(run(client, slots + "1 16384")).endsWith("Invalid or out of range slot");
    assertThat(run(client, slots + "2 1 1")).endsWith("duplicate slot number");
    assertThat(run(client, slots + "1 1 SLOTS 1 2")).endsWith("parameter already specified");

    assertThat(run(client, slots + "3 2 15495 1; GET a; GET b; HOTKEYS GET"))
        .contains("selected-slots, [[:1, :2], [:15495]], all-commands-selected-slots-us")
        .contains("net-bytes-all-commands-selected-slots, :25,")
        .endsWith("by-net-bytes, [a, :25]]]");
  }

  @Test
  void nodesOfTheEarlierReleaseAreNotAsked() {
    Memdi node = SharedClusters.oneNode().node(0);
    Routers mixed = node.routers().with(HotKeysTest::ofEarlierRelease);
    RawRespClient client =
        use(new RawRespClient(RespNode.serve(node, "", mixed, FixedAccess.OPEN)));

    assertThat(List.of(START, "HOTKEYS GET", "MEMDI TOP"))
        .allSatisfy(line -> assertThat(run(client, line)).endsWith("once all nodes are upgraded"));
  }

  private static Router ofEarlierRelease(Router router) {
    return new ForwardingRouter() {
      @Override
      protected Router delegate() {
        return router;
      }

      @Override
      protected Router around(Router view) {
        return ofEarlierRelease(view);
      }

      @Override
      public int level() {
        return OldestRelease.LEVEL;
      }
    };
  }

  @Test
  void invalidArgumentsStartNothing() {
    assertRefusesInvalidArguments(ofOne());
  }

  static void assertRefusesInvalidArguments(RawRespClient client) {
    INVALID
        .lines()
        .map(line -> line.split(" => "))
        .forEach(pair ->
            assertThat(run(client, "HOTKEYS " + pair[0])).as(pair[0]).isEqualTo("-ERR " + pair[1]));
    assertThat(run(client, "HOTKEYS GET")).isEqualTo("nil");
  }
}
