package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three clients, each at another node, find each other and each other's cursors. */
@Timeout(120)
@Tag("cluster")
@SharesClusters
class ClientsOfAllNodesTest {
  private RawRespClient a;
  private RawRespClient b;
  private RawRespClient c;

  @BeforeEach
  void connect() {
    RespNode nodes = RespNode.sharedThree();
    a = nodes.raw(0);
    b = nodes.raw(1);
    c = nodes.raw(2);
  }

  @AfterEach
  void disconnect() {
    List.of(a, b, c).forEach(RawRespClient::close);
  }

  private static String idOf(RawRespClient client) {
    return client.call("CLIENT", "ID").substring(1);
  }

  @Test
  @Tag("long")
  void aListOverTheLimitIsRefusedAndNotCutShort() {
    List<RawRespClient> named =
        Stream.generate(() -> RespNode.sharedThree().raw(0)).limit(100).toList();
    try {
      named.forEach(client -> name(client, "n".repeat(16_000)));
      assertThat(a.call("CLIENT", "LIST")).startsWith("-ERR").contains("memdi.limits.message");
    } finally {
      named.forEach(client -> name(client, "")); // the nodes are shared
      named.forEach(RawRespClient::close);
    }
  }

  private static void name(RawRespClient client, String name) {
    assertThat(client.call("CLIENT", "SETNAME", name)).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "SETINFO", "LIB-NAME", name)).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "SETINFO", "LIB-VER", name)).isEqualTo("+OK");
  }

  @Test
  void listHasTheClientsOfAllNodes() {
    b.call("CLIENT", "SETNAME", "at-b");
    c.call("CLIENT", "SETNAME", "at-c");
    assertThat(a.call("CLIENT", "LIST")).contains("name=at-b", "name=at-c");
    String[] two = {"CLIENT", "LIST", "ID", idOf(a), idOf(c)};
    assertThat(b.call(two).lines()).hasSize(2).anyMatch(line -> line.contains("name=at-c"));
    b.call("MULTI");
    b.call(two);
    assertThat(b.call("EXEC")).contains("name=at-c");
  }

  @Test
  void killReachesAnotherNode() {
    String id = idOf(b);
    String address = c.call("CLIENT", "INFO").replaceAll("(?s).* addr=(\\S+).*", "$1");
    assertThat(a.call("CLIENT", "KILL", "ID", id, "TYPE", "pubsub")).isEqualTo(":0");
    assertThat(a.call("CLIENT", "KILL", "ID", id)).isEqualTo(":1");
    assertThat(a.call("CLIENT", "KILL", address)).isEqualTo("+OK");
    assertThat(a.call("CLIENT", "KILL", address)).isEqualTo("-ERR No such client");
    assertThat(List.of(b.read(), c.read())).containsOnly("closed");
  }

  @Test
  @Tag("long")
  void killByAgeSparesYoungerClients() {
    String id = idOf(b);
    assertThat(a.call("CLIENT", "KILL", "ID", id, "MAXAGE", "100000")).isEqualTo(":0");
    assertThat(a.call("CLIENT", "KILL", "MAXAGE", "0"))
        .isEqualTo("-ERR maxage should be greater than 0");
    assertThat(a.call("CLIENT", "KILL", "MAXAGE", "x"))
        .isEqualTo("-ERR maxage is not an integer or out of range");
    Await.that("it is a second old", () -> !c.call("CLIENT", "LIST", "ID", id).contains(" age=0 "));
    assertThat(a.call("CLIENT", "KILL", "ID", id, "MAXAGE", "1")).isEqualTo(":1");
    assertThat(b.read()).isEqualTo("closed");
  }

  @Test
  void killUsesTheLastOfRepeatedFilters() {
    List<String> arguments = new ArrayList<>(List.of("CLIENT", "KILL"));
    IntStream.range(0, 20_000).forEach(_ -> arguments.addAll(List.of("ID", "1")));
    arguments.addAll(List.of("id", idOf(b)));
    assertThat(a.call(arguments.toArray(String[]::new))).isEqualTo(":1");
    assertThat(b.read()).isEqualTo("closed");
  }

  @Test
  void unblockReachesAnotherNode() {
    String id = idOf(b);
    b.send("BLPOP", "nothing", "0");
    Await.that("it waits", () -> a.call("CLIENT", "LIST", "ID", id).contains("flags=b"));
    assertThat(c.call("INFO", "clients")).contains("blocked_clients:1\r");
    assertThat(c.call("CLIENT", "UNBLOCK", id, "ERROR")).isEqualTo(":1");
    assertThat(b.read()).startsWith("-UNBLOCKED");
    assertThat(c.call("CLIENT", "UNBLOCK", id)).isEqualTo(":0");
  }

  @Test
  void invalidationsAreRedirectedToAnotherNode() {
    String id = idOf(b);
    b.call("SUBSCRIBE", "__redis__:invalidate");
    a.call("HELLO", "3");
    assertThat(a.call("CLIENT", "TRACKING", "ON", "REDIRECT", "1")).endsWith("does not exist");
    assertThat(a.call("CLIENT", "TRACKING", "ON", "REDIRECT", id)).isEqualTo("+OK");
    a.call("MGET", "{t}a", "{t}b");
    c.call("SET", "{t}a", "1");
    assertThat(b.read()).isEqualTo("[message, __redis__:invalidate, [{t}a]]");
    assertThat(c.call("CLIENT", "KILL", "ID", id)).isEqualTo(":1");
    c.call("SET", "{t}b", "1");
    assertThat(a.read()).isEqualTo("[tracking-redir-broken, :" + id + "]");
  }

  @Test
  void scanOfASetContinuesAtAnyNode() {
    List<String> add = new ArrayList<>(List.of("SADD", "set"));
    IntStream.range(0, 1000).forEach(i -> add.add("m" + i));
    a.call(add.toArray(String[]::new));
    String cursor = "0";
    long members = 0;
    for (int page = 0; page == 0 || !cursor.equals("0"); page++) {
      String reply = List.of(a, b, c).get(page % 3).call("SSCAN", "set", cursor);
      assertThat(reply).startsWith("[");
      cursor = reply.substring(1, reply.indexOf(','));
      members += reply.chars().filter(letter -> letter == 'm').count();
    }
    assertThat(members).isEqualTo(1000);
  }
}
