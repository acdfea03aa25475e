package dev.memdi.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.routing.Routers;
import dev.memdi.testing.SharedClusters;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands of Redis 8 need no code of their own in scripts, transactions or HTTP. */
@Tag("cluster")
@SharesClusters
class Redis8CommandsTest extends HttpEdgeFixture {
  private static final List<String> SETUP =
      List.of(
          "FLUSHALL",
          "XADD s 1 f v",
          "XADD s 2 f v",
          "XGROUP CREATE s g 0",
          "XREADGROUP GROUP g c STREAMS s >");

  private record Call(String line, String resp, String json) {}

  private static final List<Call> CALLS =
      List.of(
          new Call("HSETEX h EX 900 FIELDS 2 f x g y", ":1", "1"),
          new Call("HGETEX h PERSIST FIELDS 1 f", "[x]", "[\"x\"]"),
          new Call("HGETDEL h FIELDS 1 g", "[y]", "[\"y\"]"),
          new Call("MSETEX 3 a 1 b 2 c 3 NX EX 900", ":1", "1"),
          new Call("DELEX b IFEQ 2", ":1", "1"),
          new Call("XDELEX s ACKED IDS 2 1 2", "[:2, :2]", "[2,2]"),
          new Call("XACKDEL s g IDS 2 1 3", "[:1, :-1]", "[1,-1]"));

  @Override
  public Routers routers() {
    return SharedClusters.oneNode().node(0).routers();
  }

  @Test
  void eachRunsInAScriptInMultiAndThroughHttp() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      SETUP.forEach(line -> client.call(line.split(" ")));
      for (Call call : CALLS) {
        String eval = "EVAL return(redis.call(unpack(ARGV))) 0 " + call.line;
        assertThat(client.call(eval.split(" "))).as(eval).isEqualTo(call.resp);
      }

      SETUP.forEach(line -> client.call(line.split(" ")));
      client.call("MULTI");
      CALLS.forEach(call -> client.call(call.line.split(" ")));
      assertThat(client.call("EXEC")).isEqualTo(CALLS.stream().map(Call::resp).toList().toString());

      SETUP.forEach(line -> client.call(line.split(" ")));
      for (Call call : CALLS) {
        String body = "{\"words\": [\"" + call.line.replace(" ", "\", \"") + "\"]}";
        post("/command", body).isJson(200, "{\"reply\":" + call.json + "}");
      }
    }
  }

  @Test
  void serverIsASecondNameOfRedis() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("EVAL", "return server == redis and server.call('PING')", "0"))
          .isEqualTo("+PONG");
      String code =
          "server.register_function('of_valkey', function() return server.call('PING') end)";
      assertThat(client.call("FUNCTION", "LOAD", "#!lua name=valkey\n" + code)).isEqualTo("valkey");
      assertThat(client.call("FCALL", "of_valkey", "0")).isEqualTo("+PONG");
      assertThat(client.call("FUNCTION", "DELETE", "valkey")).isEqualTo("+OK");
    }
  }

  @Test
  void blockedReaderClaimsAnEntryThatBecomesIdle() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      SETUP.forEach(line -> client.call(line.split(" ")));

      assertThat(
              client.call("XREADGROUP GROUP g d COUNT 1 BLOCK 0 CLAIM 300 STREAMS s >".split(" ")))
          .matches("\\[\\[s, \\[\\[1-0, \\[f, v], :\\d+, :1]]]]");
    }
  }

  @Test
  void conditionOnACollectionIsOfTheWrongType() {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      SETUP.forEach(line -> client.call(line.split(" ")));

      assertThat(client.call("SET", "s", "new", "IFEQ", "a")).startsWith("-WRONGTYPE");
      assertThat(client.call("DELIFEQ", "s", "a")).startsWith("-WRONGTYPE");
    }
  }

  @Test
  void expiredFieldIsAbsentAndLeavesNoTtl() {
    PlainShard shard = new PlainShard();
    shard.run("HSET h kept 1");
    shard.run("HSETEX h PX 5 FIELDS 2 f 1 g 1");
    shard.run("HSETEX whole PX 5 FIELDS 1 f 1");
    shard.advance(5);

    assertThat(shard.run("HGETEX h PERSIST FIELDS 1 g")).isEqualTo("[nil]");
    for (String key : List.of("h", "whole")) {
      assertThat(shard.run("HSETEX " + key + " FNX KEEPTTL FIELDS 1 f 2")).isEqualTo("1");
      assertThat(shard.run("HTTL " + key + " FIELDS 2 f g")).isEqualTo("[-1, -2]");
    }
  }
}
