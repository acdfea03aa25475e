package dev.memdi.edge.resp.pubsub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RedisTools;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.edge.resp.dispatch.RedisServer;
import dev.memdi.testing.SharesClusters;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("long")
@Tag("programs")
@SharesClusters
class KeyspaceEventsTest {
  private static final String ALL = "__key*__:*";

  /** On keys of one shard, for the changes of one shard are told in their order. */
  private static final List<String> COMMANDS =
      List.of(
          "SET {k} v",
          "SET {k} v EX 100",
          "SETEX {k} 100 v",
          "GETSET {k} w",
          "SET {k} v NX",
          "APPEND {k} x",
          "SETRANGE {k} 1 y",
          "GETRANGE {k} 0 1",
          "INCR {k}n",
          "DECRBY {k}n 5",
          "INCRBYFLOAT {k}n 1.5",
          "EXPIRE {k} 100",
          "EXPIRE {k} 50 GT",
          "PERSIST {k}",
          "PERSIST {k}",
          "GETEX {k} EX 100",
          "GETEX {k} PERSIST",
          "RENAME {k} {k}2",
          "COPY {k}2 {k}3",
          "MSET {k}4 1 {k}5 2",
          "DEL {k}4 {k}5 {k}6",
          "GETDEL {k}3",
          "EXPIRE {k}2 -1",
          "MULTI",
          "SET {k}7 1",
          "INCR {k}7",
          "EXEC",
          "HSET {k}h a 1 b 2",
          "HSET {k}h a 1",
          "HSETNX {k}h a 2",
          "HSETNX {k}h c 2",
          "HINCRBY {k}h n 1",
          "HINCRBYFLOAT {k}h n 1.5",
          "EXPIRE {k}h 100",
          "HDEL {k}h a x",
          "HDEL {k}h x",
          "RENAME {k}h {k}i",
          "HDEL {k}i b c n",
          "SADD {k}s a b c",
          "SADD {k}s a",
          "SREM {k}s a",
          "SREM {k}s a",
          "SPOP {k}s",
          "COPY {k}s {k}t",
          "SPOP {k}s",
          "SREM {k}t b c",
          "RENAME {k}7 {k}n",
          "RPUSH {k}l a",
          "EVAL redis.call('del','{k}l');redis.call('set','{k}l',1);redis.call('incr','{k}l') 0",
          "GET {k}l", // waits until this shard has applied the script, whose home is shard 0
          "SET {k}end 1");

  @TempDir private Path directory;

  private static void run(RawRespClient client, String line) {
    assertThat(client.call(line.split(" "))).doesNotStartWith("-ERR");
  }

  private static void listen(RawRespClient client, String classes) {
    assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", classes)).isEqualTo("+OK");
    assertThat(client.call("PSUBSCRIBE", ALL)).isEqualTo("[psubscribe, " + ALL + ", :1]");
  }

  private static List<String> heardUntil(String last, RawRespClient client) {
    List<String> heard = new ArrayList<>();
    do {
      heard.add(client.read().replace("[pmessage, " + ALL + ", ", "["));
    } while (!heard.getLast().equals(last));
    return heard;
  }

  private static List<String> without(String event, List<String> heard) {
    return heard.stream().filter(message -> !message.contains(event)).toList();
  }

  @Test
  void eachNodePublishesTheEventsOfRedis() throws Exception {
    assumeTrue(RedisTools.isInstalled("redis-server"), "there is no redis-server here");
    try (RespNode nodes = RespNode.sharedThree();
        RedisServer redis = RedisServer.start(directory);
        RawRespClient theirs = redis.raw();
        RawRespClient one = nodes.raw(0);
        RawRespClient other = nodes.raw(1);
        RawRespClient redisWriter = redis.raw();
        RawRespClient writer = nodes.raw(2)) {
      List.of(theirs, one, other).forEach(client -> listen(client, "KEAn"));
      for (String command : COMMANDS) {
        run(redisWriter, command);
        run(writer, command);
      }
      List<String> expected = heardUntil("[__keyevent@0__:set, {k}end]", theirs);
      assertThat(expected).hasSizeGreaterThan(50);
      assertThat(expected).contains("[__keyevent@0__:new, {k}]");
      for (RawRespClient listener : List.of(one, other)) {
        List<String> heard = heardUntil("[__keyevent@0__:set, {k}end]", listener);
        // only these two events of RENAME, which are of different keys, have another order
        assertThat(without("new", heard)).isEqualTo(without("new", expected));
        assertThat(without("rename_from", heard)).isEqualTo(without("rename_from", expected));
      }
    }
  }

  @Test
  void expiriesAndChangesThroughOtherEdgesArePublished() {
    try (RespNode nodes = RespNode.sharedThree();
        RawRespClient listener = nodes.raw(0);
        RawRespClient writer = nodes.raw(1)) {
      listen(listener, "Ex$");
      assertThat(writer.call("SET", "{k}", "v", "PX", "20")).isEqualTo("+OK");
      assertThat(listener.read()).endsWith(" __keyevent@0__:set, {k}]");
      assertThat(listener.read()).endsWith(" __keyevent@0__:expired, {k}]");
      nodes
          .cluster()
          .keyValues(2)
          .set(Key.utf8("{k}"), Bytes.utf8("v"))
          .toCompletableFuture()
          .join();
      assertThat(listener.read()).endsWith(" __keyevent@0__:set, {k}]");
      assertThat(writer.call("DEL", "{k}")).isEqualTo(":1"); // nobody wants to hear of that
      assertThat(writer.call("SET", "{k}", "v")).isEqualTo("+OK");
      assertThat(listener.read()).endsWith(" __keyevent@0__:set, {k}]");
    }
  }

  @Test
  void changeIsPublishedOnceThoughItsLeaderDies() {
    try (RespNode nodes = RespNode.start(3)) {
      int leader = nodes.cluster().leaderOf(Key.utf8("n"));
      try (RawRespClient listener = nodes.raw((leader + 1) % 3);
          RawRespClient writer = nodes.raw((leader + 2) % 3)) {
        listen(listener, "K$");
        for (int i = 1; i <= 100; i++) {
          if (i == 50) {
            nodes.cluster().kill(leader);
          }
          assertThat(writer.call("INCR", "n")).isEqualTo(":" + i);
        }
        assertThat(writer.call("APPEND", "n", "!")).isEqualTo(":4");
        List<String> heard = heardUntil("[__keyspace@0__:n, append]", listener);
        assertThat(heard).hasSize(101);
        assertThat(heard.subList(0, 100)).containsOnly("[__keyspace@0__:n, incrby]");
      }
    }
  }

  @Test
  void nodePublishesOnlyTheConfiguredClasses() {
    try (RespNode nodes = RespNode.start(1, "memdi.node.resp.notify-keyspace-events = \"KE$\"");
        RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("CONFIG", "GET", "notify*"))
          .isEqualTo("[notify-keyspace-events, $KE]");
      for (String letters : List.of("KEA", "Kg", "AKE$mn", "KEg$lshzxetd", "")) {
        assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", letters))
            .isEqualTo("+OK");
      }
      assertThat(client.call("CONFIG", "SET", "notify-keyspace-events", "KE$")).isEqualTo("+OK");
      assertThat(client.call("SUBSCRIBE", "__keyspace@0__:k")).contains("subscribe");
      try (RawRespClient writer = nodes.raw(0)) {
        run(writer, "SET k v");
      }
      assertThat(client.read()).isEqualTo("[message, __keyspace@0__:k, set]");
    }
  }
}
