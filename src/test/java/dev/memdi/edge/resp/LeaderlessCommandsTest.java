package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Redis protocol in a keyspace without leaders. */
@Tag("cluster")
@SharesClusters
class LeaderlessCommandsTest {
  private static RespNode nodes;

  private RawRespClient client;

  @BeforeAll
  static void start() {
    nodes = RespNode.sharedOne();
  }

  @BeforeEach
  void connect() {
    client = nodes.raw(0);
    assertThat(client.call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
  }

  @AfterEach
  void disconnect() {
    client.close();
  }

  @Test
  void plainCommandsWorkAsEver() {
    assertThat(client.call("SET", "a", "1", "EX", "100")).isEqualTo("+OK");
    assertThat(client.call("MSET", "b", "2", "c", "3")).isEqualTo("+OK");
    assertThat(client.call("MSET", "{x}1", "4", "{x}2", "5")).isEqualTo("+OK");
    assertThat(client.call("DEL", "{x}1", "{x}2")).isEqualTo(":2");
    assertThat(client.call("MGET", "a", "b", "x")).isEqualTo("[1, 2, nil]");
    client.assertTtl("a", 100);
    assertThat(client.call("PERSIST", "a")).isEqualTo(":1");
    assertThat(client.call("PERSIST", "a")).isEqualTo(":0");
    assertThat(client.call("EXPIRE", "b", "100")).isEqualTo(":1");
    assertThat(client.call("EXPIRE", "x", "100")).isEqualTo(":0");
    assertThat(client.call("EXISTS", "a", "b", "x")).isEqualTo(":2");
    assertThat(client.call("DBSIZE")).isEqualTo(":3");
    assertThat(client.call("KEYS", "*")).contains("a", "b", "c");
    assertThat(client.call("DEL", "a", "x")).isEqualTo(":1");
    assertThat(client.call("GET", "a")).isEqualTo("nil");
    assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    assertThat(client.call("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void writesThatDependOnTheirKeysWork() {
    client.send("SET", "a", "1");
    client.send("INCR", "a");
    client.send("SET", "b", "1", "NX");
    client.send("SET", "b", "2", "NX");
    client.send("APPEND", "a", "2");
    client.send("GET", "a");
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo(":2");
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.read()).isEqualTo("nil");
    assertThat(client.read()).isEqualTo(":2");
    assertThat(client.read()).isEqualTo("22");
    assertThat(client.call("GETSET", "a", "3")).isEqualTo("22");
    assertThat(client.call("GETDEL", "a")).isEqualTo("3");
    assertThat(client.call("SETNX", "a", "1.5")).isEqualTo(":1");
    assertThat(client.call("INCRBYFLOAT", "a", "0.25")).isEqualTo("1.75");
    assertThat(client.call("EXPIRE", "a", "100", "XX")).isEqualTo(":0");
    assertThat(client.call("RENAME", "a", "{a}2")).isEqualTo("+OK");
    assertThat(client.call("MGET", "a", "{a}2")).isEqualTo("[nil, 1.75]");
  }

  /** The plain write begins while the replica answers the conditional one. */
  @Test
  void plainWriteFollowsAConditionalOneThatHasWaitedForReplicas() {
    RespNode three = RespNode.sharedThree();
    for (int node = 0; node < 3; node++) {
      try (RawRespClient other = three.raw(node)) {
        other.call("CLIENT", "KEYSPACE", "carts");

        other.write("SETNX {t}lock%1$d 1\r\nSET {t}value%1$d 2\r\n".formatted(node));

        assertThat(other.read()).isEqualTo(":1");
        assertThat(other.read()).isEqualTo("+OK");
      }
    }
  }

  @Test
  void transactionIsDoneWhole() {
    assertThat(client.call("SET", "a", "1")).isEqualTo("+OK");
    assertThat(client.call("WATCH", "a")).isEqualTo("+OK");
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    assertThat(client.call("INCRBY", "a", "4")).isEqualTo("+QUEUED");
    assertThat(client.call("SET", "{a}2", "x")).isEqualTo("+QUEUED");
    assertThat(client.call("EXEC")).isEqualTo("[:5, +OK]");
    assertThat(client.call("MGET", "a", "{a}2")).isEqualTo("[5, x]");
    assertThat(client.call("WATCH", "a")).isEqualTo("+OK");
    assertThat(nodes.raw(0).call("CLIENT", "KEYSPACE", "carts")).isEqualTo("+OK");
    assertThat(client.call("SET", "a", "2")).isEqualTo("+OK");
    assertThat(client.call("MULTI")).isEqualTo("+OK");
    assertThat(client.call("SET", "a", "3")).isEqualTo("+QUEUED");
    assertThat(client.call("EXEC")).isEqualTo("nil");
    assertThat(client.call("GET", "a")).isEqualTo("2");
  }

  @Test
  void transactionMayChangeHashesAndSets() {
    assertThat(client.call("HSET", "{a}h", "f", "1", "g", "2")).isEqualTo(":2");
    client.call("MULTI");
    client.call("HINCRBY", "{a}h", "f", "4");
    client.call("HDEL", "{a}h", "g");
    client.call("SADD", "{a}s", "x", "y");
    client.call("SPOP", "{a}s", "2");
    client.call("HGETALL", "{a}h");
    client.call("EXPIRE", "{a}h", "100");
    assertThat(client.call("EXEC")).isEqualTo("[:5, :1, :2, [x, y], [f, 5], :1]");
    assertThat(client.call("HGETALL", "{a}h")).isEqualTo("[f, 5]");
    client.assertTtl("{a}h", 100);
    assertThat(client.call("EXPIRE", "{a}h", "50", "GT")).isEqualTo(":0");
    assertThat(client.call("TYPE", "{a}s")).isEqualTo("+none");
    assertThat(client.call("RENAME", "{a}h", "{a}i")).isEqualTo("+OK");
    assertThat(client.call("COPY", "{a}i", "{a}h")).isEqualTo(":1");
    assertThat(client.call("HGETALL", "{a}h")).isEqualTo("[f, 5]");
    client.assertTtl("{a}h", 100);
    client.call("MULTI");
    client.call("DEL", "{a}h");
    client.call("SET", "{a}h", "1");
    assertThat(client.call("EXEC")).isEqualTo("[:1, +OK]");
    assertThat(client.call("GET", "{a}h")).isEqualTo("1");
  }

  /** Executes a transaction, if nobody has changed the keys that it watches. */
  private String exec() {
    client.call("MULTI");
    client.call("INCR", "{a}n");
    return client.call("EXEC");
  }

  @Test
  void transactionMayWatchHashesAndSets() {
    RawRespClient other = nodes.raw(0);
    other.call("CLIENT", "KEYSPACE", "carts");
    client.call("HSET", "{a}h", "f", "1", "g", "2");
    client.call("SADD", "{a}s", "x", "y", "z");
    client.call("WATCH", "{a}none", "{a}h", "{a}s");
    assertThat(exec()).isEqualTo("[:1]");
    List<List<String>> changes =
        List.of(
            List.of("HSET", "{a}h", "f", "3"),
            List.of("HINCRBY", "{a}h", "f", "1"),
            List.of("HDEL", "{a}h", "g"),
            List.of("SADD", "{a}s", "w"),
            List.of("SREM", "{a}s", "w"),
            List.of("SPOP", "{a}s"),
            List.of("EXPIRE", "{a}s", "100"),
            List.of("DEL", "{a}s"),
            List.of("SADD", "{a}none", "x"));
    for (List<String> change : changes) {
      client.call("WATCH", "{a}none", "{a}h", "{a}s");
      assertThat(other.call(change.toArray(String[]::new))).doesNotStartWith("-");
      assertThat(exec()).as("%s", change).isEqualTo("nil");
    }
    client.call("WATCH", "{a}none", "{a}h", "{a}s");
    assertThat(exec()).isEqualTo("[:2]");
    client.call("WATCH", "{a}h");
    client.call("MULTI");
    client.call("HSET", "{a}h", "f", "5");
    assertThat(client.call("EXEC")).isEqualTo("[:0]");
    client.call("WATCH", "{a}h");
    client.call("MULTI");
    assertThat(client.call("EXEC")).as("of nothing").isEqualTo("[]");
  }

  @Test
  void commandsThatNeedALeaderAreRefused() {
    assertThat(client.call("WAIT", "1", "0")).startsWith("-NEEDLEADER");
  }

  @Test
  void siblingsAreShownAndReplacedWithTheirContext() {
    assertThat(client.call("VSET", "a", "x", "1")).startsWith("-ERR");
    assertThat(client.call("CLIENT", "KEYSPACE", "lists")).isEqualTo("+OK");
    assertThat(client.call("SET", "a", "1")).isEqualTo("+OK");
    assertThat(client.call("SET", "a", "2")).isEqualTo("+OK");
    assertThat(client.call("GET", "a")).startsWith("-SIBLINGS key 'a' has 2 versions");
    assertThat(client.call("MGET", "a", "b")).startsWith("-SIBLINGS key 'a' has 2 versions");
    assertThat(client.call("GETDEL", "a")).startsWith("-SIBLINGS");
    assertThat(client.call("GETSET", "a", "9")).startsWith("-SIBLINGS");
    String both = client.call("VGET", "a");
    assertThat(both).endsWith(", [2, 1]]");
    String context = both.substring(1, both.indexOf(','));
    assertThat(client.call("VSET", "a", context, "3", "EX", "100")).isEqualTo("+OK");
    assertThat(client.call("GET", "a")).isEqualTo("3");
    client.assertTtl("a", 100);
    assertThat(client.call("VSET", "a", context, "4")).isEqualTo("+OK");
    assertThat(client.call("VGET", "a")).as("3 was not seen").endsWith(", [4, 3]]");
    assertThat(client.call("VDEL", "a", context)).as("neither was 4").isEqualTo(":1");
    assertThat(client.call("VGET", "a")).endsWith(", [4, 3]]");
    assertThat(client.call("DEL", "a")).isEqualTo(":1");
    assertThat(client.call("VGET", "a")).endsWith(", []]");
    assertThat(client.call("CLIENT", "KEYSPACE", "default")).isEqualTo("+OK");
    assertThat(client.call("VSET", "a", context, "4")).contains("has leaders");
    assertThat(client.call("VGET", "a")).contains("has leaders");
  }

  @Test
  void setsWorkAsEver() {
    assertThat(client.call("SADD", "s", "b", "a", "b")).isEqualTo(":2");
    assertThat(client.call("SADD", "s", "a", "c")).isEqualTo(":1");
    assertThat(client.call("SMEMBERS", "s")).isEqualTo("[a, b, c]");
    assertThat(client.call("SCARD", "s")).isEqualTo(":3");
    assertThat(client.call("SISMEMBER", "s", "c")).isEqualTo(":1");
    assertThat(client.call("SMISMEMBER", "s", "c", "x")).isEqualTo("[:1, :0]");
    assertThat(client.call("SSCAN", "s", "0", "MATCH", "[ab]")).isEqualTo("[0, [a, b]]");
    assertThat(client.call("SRANDMEMBER", "s", "5")).isEqualTo("[a, b, c]");
    assertThat(client.call("SREM", "s", "a", "x")).isEqualTo(":1");
    assertThat(client.call("SMEMBERS", "s")).isEqualTo("[b, c]");
    assertThat(client.call("SREM", "s", "b", "c")).isEqualTo(":2");
    assertThat(client.call("EXISTS", "s")).isEqualTo(":0");
    assertThat(client.call("SMEMBERS", "s")).isEqualTo("[]");
  }

  @Test
  void membersAreHandedOutOnce() {
    assertThat(client.call("SPOP", "s")).isEqualTo("nil");
    client.call("SADD", "s", "a", "b", "c", "d");
    for (String count : List.of("1", "2")) { // each is decided together with the others
      client.send("SPOP", "s", count);
      client.send("SCARD", "s");
    }
    Set<String> taken =
        new TreeSet<>(List.of(client.read().replaceAll("[\\[\\]]", "").split(", ")));
    assertThat(client.read()).isEqualTo(":3");
    taken.addAll(List.of(client.read().replaceAll("[\\[\\]]", "").split(", ")));
    assertThat(client.read()).isEqualTo(":1");
    taken.add(client.call("SPOP", "s"));
    assertThat(taken).containsExactly("a", "b", "c", "d");
    assertThat(client.call("TYPE", "s")).isEqualTo("+none");
    client.call("HSET", "h", "f", "v");
    assertThat(client.call("SPOP", "h")).startsWith("-WRONGTYPE");
    client.call("SET", "s", "v");
    assertThat(client.call("SPOP", "s")).startsWith("-WRONGTYPE");
  }

  @Test
  void hashesWorkAsEver() {
    assertThat(client.call("HSET", "h", "b", "2", "a", "1")).isEqualTo(":2");
    assertThat(client.call("HSET", "h", "a", "3")).isEqualTo(":0");
    assertThat(client.call("HGETALL", "h")).isEqualTo("[a, 3, b, 2]");
    assertThat(client.call("HMGET", "h", "b", "x")).isEqualTo("[2, nil]");
    assertThat(client.call("HINCRBY", "h", "a", "4")).isEqualTo(":7");
    assertThat(client.call("HINCRBY", "h", "n", "1")).isEqualTo(":1");
    assertThat(client.call("HGET", "h", "a")).isEqualTo("7");
    assertThat(client.call("HLEN", "h")).isEqualTo(":3");
    assertThat(client.call("HDEL", "h", "n", "a")).isEqualTo(":2");
    assertThat(client.call("HLEN", "h")).isEqualTo(":1");
    assertThat(client.call("HGETALL", "h")).isEqualTo("[b, 2]");
    assertThat(client.call("HSCAN", "h", "0")).isEqualTo("[0, [b, 2]]");
    assertThat(client.call("HINCRBY", "h", "n", "5")).as("it begins anew").isEqualTo(":5");
    assertThat(client.call("HSET", "h", "b", "text")).isEqualTo(":0");
    assertThat(client.call("HINCRBY", "h", "b", "5")).contains("hash value is not an integer");
    assertThat(client.call("HSETNX", "h", "c", "1")).isEqualTo(":1");
    assertThat(client.call("HSETNX", "h", "c", "2")).isEqualTo(":0");
    assertThat(client.call("HINCRBYFLOAT", "h", "c", "0.5")).isEqualTo("1.5");
    assertThat(client.call("HINCRBYFLOAT", "h", "n", "0.5")).isEqualTo("5.5");
    assertThat(client.call("HINCRBYFLOAT", "h", "b", "1")).contains("not a");
    assertThat(client.call("HGETALL", "h")).isEqualTo("[b, text, c, 1.5, n, 5.5]");
    assertThat(client.call("HDEL", "h", "b", "c", "n")).isEqualTo(":3");
    assertThat(client.call("TYPE", "h")).isEqualTo("+none");
  }

  @Test
  void collectionsAreKeysLikeOthers() {
    client.call("SET", "a", "1");
    client.call("HSET", "h", "f", "v");
    client.call("SADD", "s", "m");
    assertThat(client.call("SCAN", "0", "COUNT", "100", "TYPE", "hash")).isEqualTo("[0, [h]]");
    assertThat(client.call("KEYS", "*")).contains("a", "h", "s");
    assertThat(client.call("DBSIZE")).isEqualTo(":3");
    assertThat(client.call("INFO", "keyspace")).contains("db0:keys=3,");
    assertThat(client.call("TYPE", "s")).isEqualTo("+set");
    assertThat(client.call("TYPE", "a")).isEqualTo("+string");
    assertThat(client.call("GET", "h")).startsWith("-WRONGTYPE");
    assertThat(client.call("INCR", "h")).startsWith("-WRONGTYPE");
    assertThat(client.call("SADD", "h", "x")).startsWith("-WRONGTYPE");
    assertThat(client.call("HGET", "a", "x")).startsWith("-WRONGTYPE");
    assertThat(client.call("MGET", "a", "h")).isEqualTo("[1, nil]");
    assertThat(client.call("TTL", "h")).isEqualTo(":-1");
    assertThat(client.call("EXPIRE", "h", "100")).isEqualTo(":1");
    assertThat(client.call("HSET", "h", "g", "w")).isEqualTo(":1");
    client.assertTtl("h", 100);
    assertThat(client.call("PERSIST", "h")).isEqualTo(":1");
    assertThat(client.call("TTL", "h")).isEqualTo(":-1");
    assertThat(client.call("PEXPIRE", "h", "0")).isEqualTo(":1");
    assertThat(client.call("HGETALL", "h")).isEqualTo("[]");
    assertThat(client.call("SET", "s", "2")).isEqualTo("+OK");
    assertThat(client.call("GET", "s")).isEqualTo("2");
    assertThat(client.call("DEL", "s")).isEqualTo(":1");
    assertThat(client.call("SADD", "s", "n")).isEqualTo(":1");
    assertThat(client.call("SMEMBERS", "s")).isEqualTo("[n]");
    assertThat(client.call("UNLINK", "s")).isEqualTo(":1");
    assertThat(client.call("SCARD", "s")).isEqualTo(":0");
    assertThat(client.call("CLIENT", "READ", "quorum")).isEqualTo("+OK");
    client.call("HSET", "k", "f", "v");
    assertThat(client.call("HGET", "k", "f")).isEqualTo("v");
    assertThat(client.call("HGETALL", "k")).isEqualTo("[f, v]");
  }

  @Test
  void infoTellsTheNumberOfKeys() {
    assertThat(client.call("INFO", "keyspace")).doesNotContain("db0");
    assertThat(client.call("MSET", "a", "1", "b", "2")).isEqualTo("+OK");
    assertThat(client.call("INFO", "keyspace")).contains("db0:keys=2,");
  }

  @Test
  void connectionChoosesWhatItsWritesWaitFor() {
    assertThat(client.call("CLIENT", "ACK")).isEqualTo("quorum");
    assertThat(client.call("CLIENT", "ACK", "one")).isEqualTo("+OK");
    assertThat(client.call("SET", "a", "1")).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "ACK", "disk")).contains("use one, quorum or all");
    assertThat(client.call("CLIENT", "READ", "quorum")).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "READ", "linearizable")).isEqualTo("+OK");
    assertThat(client.call("GET", "a")).isEqualTo("1");
    assertThat(client.call("HSETNX", "h", "f", "v")).isEqualTo(":1");
    assertThat(client.call("HMGET", "h", "f", "g")).isEqualTo("[v, nil]");
    assertThat(client.call("HGET", "a", "f")).startsWith("-WRONGTYPE");
    assertThat(client.call("HGETALL", "h")).isEqualTo("[f, v]");
    assertThat(client.call("HLEN", "h")).startsWith("-NEEDLEADER");
    assertThat(client.call("WATCH", "a", "h", "none")).isEqualTo("+OK");
    assertThat(client.call("UNWATCH")).isEqualTo("+OK");
    assertThat(client.call("DBSIZE")).startsWith("-NEEDLEADER");
    assertThat(client.call("CLIENT", "READ", "quorum")).isEqualTo("+OK");
    assertThat(client.call("MGET", "a", "b")).isEqualTo("[1, nil]");
    assertThat(client.call("CLIENT", "KEYSPACE", "default")).isEqualTo("+OK");
    assertThat(client.call("CLIENT", "ACK", "one")).contains("use leader or quorum");
    assertThat(client.call("GET", "a")).isEqualTo("nil");
  }
}
