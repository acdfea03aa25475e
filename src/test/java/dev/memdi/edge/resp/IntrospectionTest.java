package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a node tells of its commands, keys and clients. */
@Tag("cluster")
@SharesClusters
class IntrospectionTest {
  /** Those of Redis 7.2 in its order, those of Valkey, and ours. */
  private static final List<String> FIELDS =
      List.of(
          ("id addr laddr fd name age idle flags db sub psub ssub multi qbuf qbuf-free argv-mem"
                  + " multi-mem rbs rbp obl oll omem tot-mem events cmd user redir resp lib-name"
                  + " lib-ver tot-net-in tot-net-out tot-cmds tls keyspace")
              .split(" "));

  private RespNode nodes;

  /** Each test has a new server, since it counts clients. */
  @BeforeEach
  void start() {
    nodes = RespNode.sharedOne();
  }

  @Test
  void commandsAreInCategories() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("COMMAND", "INFO", "get"))
          .isEqualTo(
              "[[get, :2, [+readonly, +fast], :1, :1, :1, [+@read, +@string, +@fast],"
                  + " [], [], []]]");
      assertThat(client.call("COMMAND", "INFO", "client|kill"))
          .contains("[+@admin, +@slow, +@dangerous, +@connection]");
      assertThat(client.call("ACL", "CAT")).startsWith("[keyspace, read, write, set, ");
      assertThat(client.call("ACL", "CAT", "Transaction"))
          .isEqualTo("[discard, exec, multi, unwatch, watch]");
      assertThat(client.call("COMMAND", "LIST", "FILTERBY", "ACLCAT", "transaction"))
          .isEqualTo("[discard, exec, multi, unwatch, watch]");
      assertThat(client.call("ACL", "CAT", "dangerous"))
          .contains("client|kill", "config|set", "flushall", "info", "keys")
          .doesNotContain("[get,", " get,");
      assertThat(client.call("ACL", "CAT", "scripting"))
          .startsWith("[eval, eval_ro, evalsha, evalsha_ro, fcall, fcall_ro, function|delete, ")
          .endsWith("script|load]");
      assertThat(client.call("ACL", "WHOAMI")).isEqualTo("default");
      assertThat(client.call("ACL", "DELUSER", "default"))
          .isEqualTo("-ERR The 'default' user cannot be removed");
      assertThat(client.call("ACL", "SAVE")).startsWith("-ERR this cluster is in memory");
    }
  }

  @Test
  void memoryUsageIsTheSizeOfTheArrays() {
    try (RawRespClient client = nodes.raw(0)) {
      client.call("SET", "k".repeat(16), "v".repeat(100));
      assertThat(client.call("MEMORY", "USAGE", "k".repeat(16))).isEqualTo(":144");
      client.call("EXPIRE", "k".repeat(16), "100");
      assertThat(client.call("MEMORY", "USAGE", "k".repeat(16), "SAMPLES", "0")).isEqualTo(":178");
      assertThat(client.call("MEMORY", "USAGE", "none")).isEqualTo("nil");
    }
  }

  @Test
  void memoryStatsHasTheFieldsOfRedis() {
    try (RawRespClient client = nodes.raw(0)) {
      client.call("SET", "k", "v");
      String fields = "\\[peak.allocated, :[1-9].*keys.count, :[1-9].*dataset.bytes, :[1-9].*";
      assertThat(client.call("MEMORY", "STATS")).matches(fields);
      assertThat(client.call("EVAL", "return redis.call('memory', 'stats')", "0")).matches(fields);
    }
  }

  @Test
  void objectDescribesAString() {
    try (RawRespClient client = nodes.raw(0)) {
      client.call("SET", "n", "5");
      assertThat(client.call("OBJECT", "ENCODING", "n")).isEqualTo("int");
      client.call("MSET", "short", "05", "long", "1".repeat(45));
      assertThat(client.call("OBJECT", "ENCODING", "short")).isEqualTo("embstr");
      assertThat(client.call("OBJECT", "ENCODING", "long")).isEqualTo("raw");
      assertThat(client.call("OBJECT", "REFCOUNT", "n")).isEqualTo(":1");
      assertThat(client.call("OBJECT", "IDLETIME", "n")).matches(":\\d+");
      assertThat(client.call("OBJECT", "IDLETIME", "none")).isEqualTo("nil");
      client.write("MULTI\r\nOBJECT ENCODING n\r\nMEMORY USAGE n\r\nOBJECT FREQ n\r\nEXEC\r\n");
      for (int i = 0; i < 4; i++) {
        assertThat(client.read()).isIn("+OK", "+QUEUED");
      }
      assertThat(client.read()).startsWith("[int, :32, -ERR An LFU maxmemory policy is not");
    }
  }

  @Test
  void clientInfoHasTheFieldsOfRedisInOrder() {
    try (RawRespClient client = nodes.raw(0)) {
      client.call("CLIENT", "SETNAME", "me");
      String line = client.call("CLIENT", "INFO");
      Matcher fields = Pattern.compile("([a-z-]+)=(\\S*)").matcher(line);
      List<String> names = new ArrayList<>();
      while (fields.find()) {
        names.add(fields.group(1));
      }
      assertThat(names).isEqualTo(FIELDS);
      assertThat(line)
          .contains(" name=me age=", " flags=N db=0 sub=0 psub=0 ssub=0 multi=-1 qbuf=0 ")
          .contains(" events=r cmd=client|info user=default redir=-1 resp=2 ")
          .endsWith(" tls=0 keyspace=default\n");
      assertThat(client.call("CLIENT", "LIST")).contains(" name=me age=");
    }
  }

  @Test
  void clientListCountsTheBytesAndCommandsOfPipelinesTransactionsAndMessages() {
    try (RawRespClient client = nodes.raw(0);
        RawRespClient other = nodes.raw(0)) {
      String id = other.call("CLIENT", "ID").substring(1);
      String sets = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n".repeat(100);
      other.write(sets);
      for (int i = 0; i < 100; i++) {
        assertThat(other.read()).isEqualTo("+OK");
      }
      String rest = "MULTI\r\nGET k\r\nEXEC\r\nSUBSCRIBE c\r\n";
      other.write(rest);
      assertThat(other.read() + other.read() + other.read()).isEqualTo("+OK+QUEUED[v]");
      assertThat(other.read()).isEqualTo("[subscribe, c, :1]");
      String large = "m".repeat(100_000);
      client.call("PUBLISH", "c", large);
      assertThat(other.read()).startsWith("[message, c, m");

      String in = "*2\r\n$6\r\nCLIENT\r\n$2\r\nID\r\n" + sets + rest;
      String out =
          (":" + id + "\r\n" + "+OK\r\n".repeat(101) + "+QUEUED\r\n*1\r\n$1\r\nv\r\n")
              + "*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n"
              + ("*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$100000\r\n" + large + "\r\n");
      assertThat(client.call("CLIENT", "LIST", "ID", id))
          .contains(
              " tot-net-in=%d tot-net-out=%d tot-cmds=105 ".formatted(in.length(), out.length()));
    }
  }

  @Test
  void clientListShowsPendingWork() {
    try (RawRespClient client = nodes.raw(0);
        RawRespClient other = nodes.raw(0)) {
      String id = other.call("CLIENT", "ID").substring(1);
      assertThat(other.call("CLIENT", "NO-EVICT", "on")).isEqualTo("+OK");
      assertThat(other.call("CLIENT", "NO-TOUCH", "on")).isEqualTo("+OK");
      assertThat(other.call("SUBSCRIBE", "a", "b")).startsWith("[subscribe, a");
      assertThat(other.read()).startsWith("[subscribe, b");
      other.write("*2\r\n$4\r\nPING\r\n$5\r\nhel"); // the beginning of a request
      String line =
          Await.value(
              "the request has arrived",
              () -> client.call("CLIENT", "LIST", "ID", id),
              text -> !text.contains(" qbuf=0 "));
      assertThat(line)
          .contains(" flags=PeT ", " sub=2 ", " qbuf=3 ", " argv-mem=4 ", " cmd=subscribe ");
      other.write("lo\r\nRESET\r\nFOO\r\n");
      assertThat(other.read()).isEqualTo("[pong, hello]");
      assertThat(other.read()).isEqualTo("+RESET");
      assertThat(other.read()).startsWith("-ERR unknown command");
      assertThat(client.call("CLIENT", "LIST", "ID", id))
          .contains(" flags=N ", " sub=0 ", " qbuf=0 ", " cmd=NULL ");
      other.write("MULTI\r\nSET a 1\r\nSET b 2\r\n");
      assertThat(other.read() + other.read() + other.read()).isEqualTo("+OK+QUEUED+QUEUED");
      assertThat(client.call("CLIENT", "LIST", "ID", id))
          .contains(" flags=x ", " multi=2 ")
          .doesNotContain(" multi-mem=0 ", " tot-mem=0 ");
    }
  }

  @Test
  void waitingClientIsFlagged() {
    try (RawRespClient client = nodes.raw(0);
        RawRespClient other = nodes.raw(0)) {
      String id = other.call("CLIENT", "ID").substring(1);
      assertThat(client.call("INFO", "clients")).contains("blocked_clients:0\r\n");
      other.send("WAIT", "1", "0"); // for a replica that there is not
      Await.value(
          "the client waits",
          () -> client.call("CLIENT", "LIST", "ID", id),
          line -> line.contains(" flags=b "));
      assertThat(client.call("INFO", "clients")).contains("blocked_clients:1\r\n");
    }
  }

  @Test
  void infoHasTheFieldsThatProgramsRead() {
    try (RawRespClient client = nodes.raw(0)) {
      String info = client.call("INFO");
      assertThat(info)
          .contains(
              "\nos:" + System.getProperty("os.name"),
              "\nrun_id:" + client.call("CLUSTER", "MYID") + "\r",
              "\nprocess_id:" + ProcessHandle.current().pid() + "\r",
              "\narch_bits:64\r",
              "\nloading:0\r",
              "\naof_enabled:0\r",
              "\naof_last_bgrewrite_status:ok\r",
              "\naof_last_write_status:ok\r",
              "\nconnected_slaves:0\r",
              "\nmaster_repl_offset:0\r",
              "\nrdb_bgsave_in_progress:0\r",
              "\nrdb_last_save_time" + client.call("LASTSAVE") + "\r")
          .containsPattern("\nused_memory_rss_human:\\d+\\.\\d\\d[MG]\r")
          .containsPattern("\ntotal_system_memory:[1-9]\\d{8,}\r")
          .containsPattern("\nused_memory_peak_human:[0-9.]+[BKM]\r")
          .containsPattern("\nmaxclients:[1-9]");
      assertThat(client.call("ROLE")).isEqualTo("[master, :0, []]");
      assertThat(client.call("MODULE", "LIST"))
          .contains("[name, ReJSON, ver, ", "[name, bf, ver, ");
      assertThat(client.call("BGSAVE")).startsWith("-ERR BGSAVE needs a keyspace with durability");
    }
  }

  @Test
  void scriptGetsTheSectionsOfInfoThatItAsksFor() {
    try (RawRespClient client = nodes.raw(0)) {
      assertThat(client.call("EVAL", "return redis.call('info', 'memory')", "0"))
          .contains("\nused_memory:")
          .doesNotContain("redis_version");
      assertThat(client.call("EVAL", "return redis.call('info')", "0"))
          .contains("\nos:", "\nrole:master", "\nloading:0");
    }
  }

  @Test
  void infoReportsMemoryAndKeys() {
    try (RawRespClient client = nodes.raw(0)) {
      Await.value("no keys", () -> client.call("INFO", "keyspace"), "# Keyspace\r\n"::equals);
      assertThat(client.call("DBSIZE")).isEqualTo(":0");
      for (int i = 0; i < 10; i++) {
        client.call("SET", "key" + i, "v");
      }
      assertThat(client.call("DBSIZE")).isEqualTo(":10");
      Await.value(
          "ten keys",
          () -> client.call("INFO"),
          info -> info.endsWith("# Keyspace\r\ndb0:keys=10,expires=0,avg_ttl=0\r\n"));
      assertThat(client.call("INFO")).containsPattern("used_memory:[1-9][0-9]+\r\n");
      assertThat(client.call("INFO", "memory"))
          .contains("maxmemory_policy:noeviction\r\n", "mem_allocator:jvm\r\n")
          .doesNotContain("Keyspace");
    }
  }
}
