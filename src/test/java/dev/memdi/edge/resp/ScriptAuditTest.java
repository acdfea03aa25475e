package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.LogLines;
import dev.memdi.testing.SharesClusters;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("cluster")
@SharesClusters
@ResourceLock("memdi.audit")
class ScriptAuditTest {
  private static final String ANY = "return redis.pcall(unpack(ARGV))";

  private final LogLines audit = new LogLines("memdi.audit");

  @AfterEach
  void close() {
    audit.close();
  }

  /** The lines since the last call, each as its action, target, outcome and context. */
  private List<String> actions() {
    List<String> all =
        audit.lines().stream()
            .filter(line -> line.matches(".*\"(write|flush\\w+)\".*\"done\".*"))
            .map(line -> line.replaceAll(".*\"action\":|\"\\w+\":|[\"}]", ""))
            .toList();
    audit.lines().clear();
    return all;
  }

  @Test
  void flushesAreAuditedWithoutAuditOfWrites() {
    try (RawRespClient client = RespNode.sharedOne().raw(0)) {
      audit.lines().clear();
      assertThat(client.call("SELECT", "3")).isEqualTo("+OK");
      assertThat(client.call("EVAL", ANY, "0", "SET", "a", "1")).isEqualTo("+OK");
      for (String flush : List.of("FLUSHDB", "FLUSHALL")) {
        assertThat(client.call("EVAL", ANY, "0", flush)).isEqualTo("+OK");
        assertThat(client.call(flush)).isEqualTo("+OK");
      }
      assertThat(actions())
          .containsExactly(
              "flushdb,default/3,done,lua",
              "flushdb,default/3,done",
              "flushall,default,done,lua",
              "flushall,default,done");
    }
  }

  @Test
  void auditHasTheKeysThatAScriptWroteAndNoOthers() {
    try (RespNode node = RespNode.start(1, "memdi.access.audit-writes = on");
        RawRespClient client = node.raw(0)) {
      String script =
          "redis.call('mset', 'b', 1, 'c', 1) redis.pcall('incrby', 'd', 'x') return redis.call('get', 'a')";
      assertThat(client.call("EVAL", script, "1", "a")).isEqualTo("nil");
      assertThat(actions()).containsExactly("write,default/b,done,lua", "write,default/c,done,lua");
      assertThat(client.call("EVAL", ANY, "1", "b", "GET", "b")).isEqualTo("1");
      assertThat(client.call("EVAL", "redis.call('flushall') string.rep('x', 1e12)", "0"))
          .endsWith("changed nothing");
      assertThat(actions()).isEmpty();

      client.call("BF.RESERVE full 0.001 1 NONSCALING".split(" "));
      client.call("BF.ADD", "full", "first");
      assertThat(actions()).hasSize(2);
      assertThat(client.call("BF.ADD", "full", "second")).startsWith("-ERR non scaling");
      assertThat(client.call("EVAL", ANY, "0", "BF.ADD", "full", "second")).startsWith("-ERR");
      assertThat(actions()).as("writes that replied with an error").isEmpty();

      client.call("HELLO", "3");
      assertThat(client.call("CLIENT", "TRACKING", "on"))
          .isEqualTo("+OK"); // adds a report of reads
      assertThat(client.call("EVAL", ANY, "0", "FLUSHALL")).isEqualTo("+OK");
      assertThat(actions()).containsExactly("flushall,default,done,lua");
    }
  }

  @Test
  @Tag("long")
  void reportOfManyKeysLeavesMemoryForTheReply() {
    String settings =
        """
        memdi.access.audit-writes = on
        memdi.limits { value = 64KiB, session-pending-bytes = 1MiB }
        memdi.node.resp.in-flight-bytes = 512KiB
        """;
    try (RespNode node = RespNode.start(1, settings);
        RawRespClient client = node.raw(0)) {
      String script =
          "for i = 100, 399 do redis.call('del', 'old:' .. i .. ARGV[1]) end return string.rep('y', 100000)";
      assertThat(client.call("EVAL", script, "0", "x".repeat(1000))).hasSize(100_000);
      assertThat(actions())
          .hasSize(34)
          .startsWith("write,default/old:100" + "x".repeat(1000) + ",done,lua")
          .endsWith("write,default/old:*,done,lua");
    }
  }

  @Test
  void aclLogHasTheDenialsThatAScriptCaught() {
    RespNode node = RespNode.sharedOne();
    try (RawRespClient admin = node.raw(0);
        RawRespClient shop = node.raw(0)) {
      admin.call("ACL SETUSER shop on >word ~o:* &news* +@all -del".split(" "));
      assertThat(shop.call("AUTH", "shop", "word")).isEqualTo("+OK");
      admin.call("ACL", "LOG", "RESET");
      String script =
          "redis.pcall('get', 'x') redis.pcall('del', 'o:1') redis.pcall('publish', 'y', 1) redis.acl_check_cmd('get', 'asked') return 1";
      assertThat(shop.call("EVAL", script, "0")).isEqualTo(":1");
      assertThat(admin.call("ACL", "LOG"))
          .contains(
              "key, context, lua, object, default/x, username, shop",
              "command, context, lua, object, del,",
              "channel, context, lua, object, y,")
          .doesNotContain("asked");
    }
  }
}
