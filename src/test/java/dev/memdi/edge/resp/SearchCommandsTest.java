package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.Memdi;
import dev.memdi.Ports;
import dev.memdi.access.FixedAccess;
import dev.memdi.command.WireReply;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How searches behave on a connection. own-replies.txt has their options and errors. */
@Tag("cluster")
@SharesClusters
class SearchCommandsTest {
  private static RespNode nodes;

  private final RawRespClient client = nodes.raw(0);

  @BeforeAll
  static void start() {
    nodes = RespNode.sharedThree();
  }

  @BeforeEach
  void createIndex() {
    assertThat(call("FT.CREATE i PREFIX 2 a: b: SCHEMA t TAG CASESENSITIVE n NUMERIC"))
        .isEqualTo("+OK");
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  private String call(String command) {
    return client.call(command.split(" "));
  }

  private static List<String> words(String command) {
    return List.of(command.split(" "));
  }

  @Test
  void searchKeepsItsPlaceInAPipeline() {
    List<List<String>> commands = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      commands.add(words("HSET a:" + i + " t x"));
      commands.add(words("FT.SEARCH i @t:{x} LIMIT 0 0"));
    }
    List<WireReply> replies = client.pipeline(commands);
    for (int i = 0; i < 20; i++) {
      assertThat(replies.get(2 * i + 1)).hasToString("*1[:" + (i + 1) + "]");
    }
  }

  @Test
  void largePagesOfOneShardArriveThroughEachNode() {
    String filler = "f".repeat(10_000);
    client.pipeline(
        IntStream.range(0, 300)
            .mapToObj(n -> words("HSET a:{x}" + n + " n " + n + " filler " + filler))
            .toList());
    for (int node = 0; node < 3; node++) {
      try (RawRespClient other = nodes.raw(node)) {
        WireReply page = other.exactly(words("FT.SEARCH i * SORTBY n LIMIT 50 1000"));
        assertThat(page.text()).isEqualTo("501");
        List<WireReply> reply = page.items();
        for (int i = 0; i < 250; i++) {
          assertThat(reply.get(2 * i + 1).text()).isEqualTo("a:{x}" + (50 + i));
          assertThat(reply.get(2 * i + 2).items())
              .map(WireReply::text)
              .containsExactlyInAnyOrder("n", "" + (50 + i), "filler", filler);
        }
      }
    }
  }

  @Test
  @Tag("long")
  void aggregationReadsAllPagesOfAllShards() {
    // One shard has more matches than a page.
    client.call(
        "EVAL",
        "for i = 1, 18000 do redis.call('HSET', (i % 20 == 0 and 'b:' or 'a:{x}') .. i, 'n', i) end",
        "0");
    assertThat(call("FT.AGGREGATE i * GROUPBY 0 REDUCE COUNT 0 AS c REDUCE SUM 1 @n AS s"))
        .isEqualTo("[:1, [c, 18000, s, 162009000]]");
    call("HELLO 3");
    assertThat(client.exactly(words("FT.AGGREGATE i * SORTBY 2 @n DESC MAX 1")).toString())
        .contains(
            "*1[%2[+extra_attributes, %1[\"n, \"18000], +values, *0]], +total_results, :18000");
  }

  @Test
  void onlyThePageMustFitIntoAReply() {
    String filler = "f".repeat(900_000); // these nodes allow replies of 4 MiB
    for (int n = 0; n < 8; n++) {
      call("HSET a:{x}" + n + " t together filler " + filler);
      call("HSET b:" + n + " t apart filler " + filler);
    }
    assertThat(client.exactly(words("FT.SEARCH i @t:{together} LIMIT 3 4")).text()).isEqualTo("9");
    assertThat(client.exactly(words("FT.SEARCH i @t:{together}")).text()).contains("lower LIMIT");
    assertThat(client.exactly(words("FT.SEARCH i @t:{apart}")).text())
        .contains("memdi.limits.message");
  }

  @Test
  void replicaPortServesTheReads() {
    int port = Ports.free();
    var _ = nodes.server("memdi.node.resp-replica { enabled = on, port = " + port + " }");
    call("CLIENT ACK leader");
    call("HSET a:1 t x");
    try (RawRespClient replica = new RawRespClient(port)) {
      assertThat(replica.call("FT.SEARCH", "i", "*")).isEqualTo("[:1, a:1, [t, x]]");
      assertThat(replica.call("FT._LIST")).isEqualTo("[i]");
    }
  }

  @Test
  void version3RepliesWithMaps() {
    call("HSET a:1 t X");
    call("HELLO 3");
    assertThat(client.exactly(words("FT.SEARCH i * WITHSCORES SCORER DOCSCORE")))
        .hasToString(
            "%5[+attributes, *0, +format, \"STRING, +results, *1[%4[+id, \"a:1, +score, ,1,"
                + " +extra_attributes, %1[\"t, \"X], +values, *0]], +total_results, :1, +warning, *0]");
    assertThat(client.exactly(words("FT.TAGVALS i t"))).hasToString("~1[\"X]");
    assertThat(client.exactly(words("FT.INFO i")).toString())
        .contains("%5[+identifier, \"t,", "+flags, *1[\"CASESENSITIVE]", "+percent_indexed, ,1,");
  }

  @Test
  void infoHasThePositionsThatNodeRedisReads() {
    call("FT.CREATE own STOPWORDS 1 the SCHEMA t TEXT");
    List<WireReply> info = client.exactly(words("FT.INFO own")).items();
    assertThat(Stream.of(8, 38, 42, 44, 46, 48).map(at -> info.get(at).text()))
        .containsExactly(
            "num_docs",
            "hash_indexing_failures",
            "percent_indexed",
            "gc_stats",
            "cursor_stats",
            "stopwords_list");
  }

  @Test
  void transactionThatOnlyReadsMaySearch() {
    call("HSET a:1 t x n 6");
    call("MULTI");
    for (String command :
        List.of("FT.SEARCH i @t:{x} NOCONTENT", "HGET a:1 n", "FT.SEARCH i (", "FT.TAGVALS i t")) {
      assertThat(call(command)).isEqualTo("+QUEUED");
    }

    assertThat(call("EXEC")).startsWith("[[:1, a:1], 6, -Syntax error").endsWith(", [x]]");
  }

  @ParameterizedTest
  @CsvSource({
    "LOAD 1 @n, 0, 24",
    "LOAD 1 @n FILTER @n>=5 LIMIT 2 9, 7, 15",
    "LOAD 1 @n SORTBY 1 @n MAX 99, 0, 24",
    "GROUPBY 1 @n, 0, 24"
  })
  void cursorContinuesAtAnyNode(String steps, int first, int last) {
    IntStream.range(0, 25).forEach(n -> call("HSET a:%02d n %d".formatted(n, n)));
    List<String> read = new ArrayList<>();

    String command = "FT.AGGREGATE i * WITHCURSOR COUNT 4 " + steps;
    for (int page = 0; !command.endsWith(" 0"); page++) {
      try (RawRespClient any = nodes.raw(page % 3)) {
        List<WireReply> reply = any.exactly(words(command)).items();
        assertThat(reply.getFirst().items()).hasSizeBetween(1, 5);
        reply.getFirst().items().stream()
            .skip(1)
            .forEach(row -> read.add(row.items().getLast().text()));
        command = "FT.CURSOR READ i " + reply.getLast().text();
      }
    }

    assertThat(read)
        .isEqualTo(IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList());
  }

  @Test
  void cursorStaysWhereItWasAfterAFailure() {
    call("HSET a:1 n 1");
    call("HSET a:2 t x");
    String id =
        client
            .exactly(words("FT.AGGREGATE i * LOAD 1 @n APPLY @n AS n WITHCURSOR COUNT 1"))
            .items()
            .getLast()
            .text();

    try (RawRespClient other = nodes.raw(1)) {
      assertThat(other.call("FT.CURSOR", "READ", "i", id)).startsWith("-Could not find the value");
    }
    call("HSET a:2 n 2");

    assertThat(call("FT.CURSOR READ i " + id)).isEqualTo("[[:2, [n, 2]], :" + id + "]");
  }

  @Test
  void cursorBelongsToItsUserAndIndexUntilItIsDeleted() {
    call("HSET a:1 n 1");
    call("FT.CREATE j SCHEMA n NUMERIC");
    String id =
        client.exactly(words("FT.AGGREGATE i * WITHCURSOR COUNT 1")).items().getLast().text();

    assertThat(call("FT.CURSOR READ j " + id)).startsWith("-Cursor not found");
    try (RawRespClient reader =
            new GuardedRespNode(nodes.cluster().node(1)).user("reader", "read default/");
        RawRespClient other = nodes.raw(2)) {
      assertThat(reader.call("FT.CURSOR", "READ", "i", id)).startsWith("-Cursor not found");
      assertThat(other.call("FT.CURSOR", "DEL", "i", id)).isEqualTo("+OK");
    }
    assertThat(call("FT.CURSOR DEL i " + id)).isEqualTo("-Cursor does not exist");
  }

  @Test
  void searchIsRefusedBesideWritesInScriptsAndInOtherDatabases() {
    for (List<String> both :
        List.of(List.of("SET k 1", "FT.SEARCH i *"), List.of("FT.INFO i", "SET k 1"))) {
      call("MULTI");
      call(both.getFirst());
      assertThat(call(both.getLast())).startsWith("-ERR a transaction with a search can only read");
      assertThat(call("EXEC")).startsWith("-EXECABORT");
    }
    assertThat(call("EVAL return(redis.call('FT.SEARCH','i','*')) 0"))
        .contains("not allowed from script");
    call("SELECT 1");
    assertThat(call("FT.SEARCH i *")).contains("only in database 0");
    assertThat(call("FT.DROPINDEX i")).contains("only in database 0");
  }

  @Test
  void userMustReadEveryPrefixEvenForAnError() {
    call("HSET b:1 t secret");
    call("FT.ALIASADD alias i");
    GuardedRespNode guarded = new GuardedRespNode(nodes.cluster().node(1));
    try (RawRespClient partial = guarded.user("partial", "read default/a:", "read default/b:1");
        RawRespClient reader = guarded.user("reader", "read default/a:", "read default/b:")) {
      for (String command :
          List.of(
              "FT.SEARCH i *",
              "FT.SEARCH alias *",
              "FT.SEARCH i (",
              "FT.AGGREGATE i * LOAD *",
              "FT.AGGREGATE i (",
              "FT.HYBRID i SEARCH * VSIM @v $q PARAMS 2 q x",
              "FT.CURSOR READ i 1",
              "FT.CURSOR DEL i 1",
              "FT.INFO i",
              "FT.TAGVALS i t")) {
        assertThat(partial.call(command.split(" ")))
            .as(command)
            .startsWith("-NOPERM access denied: partial may not read all keys of the index;");
      }
      assertThat(reader.call("FT.SEARCH", "alias", "*")).isEqualTo("[:1, b:1, [t, secret]]");
      assertThat(reader.call("FT.DROPINDEX", "i", "DD")).startsWith("-NOPERM");
    }
  }

  @Test
  void deniedUserCreatesNoIndexInAnyShard() {
    GuardedRespNode guarded = new GuardedRespNode(nodes.cluster().node(1));
    try (RawRespClient shop = guarded.user("shop", "read,write default/a:")) {
      assertThat(shop.call("FT.CREATE all SCHEMA t TAG".split(" ")))
          .startsWith("-NOPERM")
          .endsWith("all keys of the index");
      assertThat(shop.call("FT.CREATE own PREFIX 1 a: SCHEMA t TAG".split(" "))).isEqualTo("+OK");
    }
    assertThat(call("FT._LIST")).isEqualTo("[i, own]");
  }

  @Test
  void argumentsAreBoundedInSizeAndNumber() {
    String large = " " + "x".repeat(800_000);
    assertThat(call("FT.SEARCH i * RETURN 3" + large.repeat(3))).contains("over the limit");
    assertThat(call("FT.SEARCH i * RETURN 4097" + numbered(4097, " f#"))).contains("4096");
    assertThat(call("FT.SEARCH i * RETURN 33" + numbered(33, " $" + ".a".repeat(2040) + "#")))
        .contains("131072 bytes of JSON paths");
    assertThat(call("FT.SEARCH i * PARAMS 32770" + numbered(16_385, " p# v"))).contains("16384");
    assertThat(call("FT.CREATE j PREFIX 4097" + numbered(4097, " #") + " SCHEMA t TAG"))
        .contains("4096");
  }

  private static String numbered(int count, String pattern) {
    return IntStream.range(0, count)
        .mapToObj(i -> pattern.replace("#", "" + i))
        .collect(Collectors.joining());
  }

  @Test
  void aggregationReadsDocumentsAboveTheBoundOfAReplyInPages() {
    String filler = "f".repeat(900_000);
    for (int n = 0; n < 6; n++) {
      call("HSET a:{x}" + n + " filler " + filler);
    }
    assertThat(call("FT.AGGREGATE i * LOAD 1 filler GROUPBY 0 REDUCE COUNT 0 AS c"))
        .isEqualTo("[:1, [c, 6]]");
  }

  @Test
  void clusterClientsAreNeverRedirected() {
    call("HSET a:1 t x");
    for (int node = 0; node < 3; node++) {
      Memdi memdi = nodes.cluster().node(node);
      FixedAccess access = new FixedAccess();
      access.with("root", "secret", "read,write");
      try (RawRespClient other =
          new RawRespClient(
              RespNode.serve(memdi, "memdi.node.resp.redirect = on", memdi.routers(), access))) {
        other.call("AUTH", "root", "secret");
        assertThat(other.call("SELECT", "1")).contains("cluster mode");
        assertThat(other.call("FT.CREATE", "own" + node, "SCHEMA", "t", "TAG")).isEqualTo("+OK");
        assertThat(other.call("FT.SEARCH", "own" + node, "@t:{x}")).isEqualTo("[:1, a:1, [t, x]]");
      }
    }
  }
}
