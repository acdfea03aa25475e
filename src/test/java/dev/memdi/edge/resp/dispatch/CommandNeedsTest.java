package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Need;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.edge.resp.GuardedRespNode;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.testing.SharesClusters;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tries every command without a user, without the right that it needs, and with it. */
@Tag("cluster")
@SharesClusters
class CommandNeedsTest {
  /** The words of a request for every command. A new command needs a line here. */
  private static final String REQUESTS =
      """
      ACL CAT
      ACL DELUSER bob
      ACL DRYRUN admin GET k
      ACL GENPASS
      ACL GETUSER admin
      ACL HELP
      ACL LIST
      ACL LOAD
      ACL LOG
      ACL SAVE
      ACL SETUSER bob
      ACL USERS
      ACL WHOAMI
      APPEND k 1
      AUTH admin secret
      CAS k 1 2
      CLIENT ACK
      CLIENT GETNAME
      CLIENT HELP
      CLIENT ID
      CLIENT INFO
      CLIENT KEYSPACE
      CLIENT KILL ID 1000000
      CLIENT LIST
      CLIENT NO-EVICT OFF
      CLIENT NO-TOUCH OFF
      CLIENT READ
      CLIENT REPLY ON
      CLIENT SETINFO LIB-NAME x
      CLIENT SETNAME x
      CLUSTER COUNTKEYSINSLOT 1
      CLUSTER GETKEYSINSLOT 1 1
      CLUSTER HELP
      CLUSTER INFO
      CLUSTER KEYSLOT k
      CLUSTER MYID
      CLUSTER NODES
      CLUSTER SHARDS
      CLUSTER SLOTS
      COMMAND
      COMMAND COUNT
      COMMAND DOCS get
      COMMAND GETKEYS GET k
      COMMAND HELP
      COMMAND INFO get
      COMMAND LIST
      CONFIG GET save
      CONFIG HELP
      CONFIG RESETSTAT
      CONFIG SET maxclients 1000
      COPY {k} {k}2
      DBSIZE
      DECR k
      DECRBY k 1
      DEL k
      DELIFEQ k 1
      DISCARD
      ECHO x
      EXEC
      EXISTS k
      EXPIRE k 100
      EXPIREAT k 4000000000
      EXPIRETIME k
      FLUSHALL
      FLUSHDB
      GET k
      GETDEL k
      GETEX k PERSIST
      GETRANGE k 0 1
      GETSET k 2
      HDEL h f
      HELLO 3 AUTH admin secret
      HEXISTS h f
      HGET h f
      HGETALL h
      HINCRBY h f 1
      HINCRBYFLOAT h f 1
      HKEYS h
      HLEN h
      HMGET h f
      HMSET h f 1
      HSCAN h 0
      HSET h f 1
      HSETNX h f 1
      HSTRLEN h f
      HVALS h
      INCR k
      INCRBY k 1
      INCRBYFLOAT k 1
      INFO
      KEYS *
      MEMDI DO x
      MEMDI HELLO 1
      MEMDI HELP
      MEMORY HELP
      MEMORY USAGE k
      MGET k
      MSET k 2
      MSETNX k 2
      MULTI
      OBJECT ENCODING k
      OBJECT FREQ k
      OBJECT HELP
      OBJECT IDLETIME k
      OBJECT REFCOUNT k
      PERSIST k
      PEXPIRE k 100000
      PEXPIREAT k 4000000000000
      PEXPIRETIME k
      PING
      PSETEX k 100000 2
      PSUBSCRIBE n*
      PTTL k
      PUBLISH news x
      PUBSUB CHANNELS
      PUBSUB HELP
      PUBSUB NUMPAT
      PUBSUB NUMSUB news
      PUBSUB SHARDCHANNELS
      PUBSUB SHARDNUMSUB news
      PUNSUBSCRIBE n*
      QUIT
      RANDOMKEY
      READONLY
      READWRITE
      RENAME {k} {k}2
      RENAMENX {k} {k}2
      RESET
      SADD s m
      SCAN 0
      SCARD s
      SELECT 0
      SET k 2
      SETEX k 100 2
      SETNX k 2
      SETRANGE k 0 2
      SISMEMBER s m
      SMEMBERS s
      SMISMEMBER s m
      SPOP s
      SPUBLISH news x
      SRANDMEMBER s
      SREM s m
      SSCAN s 0
      SSUBSCRIBE news
      STRLEN k
      SUBSCRIBE news
      SUBSTR k 0 1
      SUNSUBSCRIBE news
      TIME
      TOUCH k
      TTL k
      TYPE k
      UNLINK k
      UNSUBSCRIBE news
      UNWATCH
      WAIT 0 1
      WAITAOF 0 0 1
      WATCH k
      VGET k
      VSET k context v
      VDEL k context
      """;

  /** These write, and tell what was there. */
  private static final Set<String> ALSO_READ =
      Set.of(
          "cas",
          "copy",
          "decr",
          "decrby",
          "delifeq",
          "flushall",
          "flushdb",
          "getdel",
          "getex",
          "getset",
          "hincrby",
          "hincrbyfloat",
          "incr",
          "incrby",
          "incrbyfloat",
          "rename",
          "renamenx",
          "spop");

  private static final CommandTable TABLE = StandardCommands.table();

  private static final GuardedRespNode node = new GuardedRespNode();

  @BeforeEach
  void prepare() {
    node.access().reset();
    node.access().with("admin", "secret", "read,write", "manage");
  }

  private static Map<String, String[]> requests() {
    Map<String, String[]> requests = new LinkedHashMap<>();
    for (String line : REQUESTS.lines().toList()) {
      String[] words = line.split(" ");
      List<Bytes> bytes = Stream.of(words).map(Bytes::utf8).toList();
      requests.put(TABLE.find(bytes).orElseThrow().name(), words);
    }
    return requests;
  }

  static Stream<Command> commands() {
    return TABLE.all().stream().filter(CommandNeedsTest::isExecutable);
  }

  private static boolean isExecutable(Command command) {
    return TABLE.subcommands(command).isEmpty() || command.takes(1);
  }

  @Test
  void everyCommandIsTried() {
    assertThat(requests().keySet())
        .containsExactlyInAnyOrderElementsOf(commands().map(Command::name).toList());
  }

  @ParameterizedTest
  @MethodSource("commands")
  void commandIsServedOnlyToUsersWithItsRight(Command command) {
    String[] request = requests().get(command.name());
    Need need = command.needs();
    try (RawRespClient stranger = node.stranger()) {
      String answer = stranger.call(request);
      if (need == Need.NOTHING) {
        assertThat(answer).doesNotStartWith("-");
        return;
      }
      assertThat(answer).isEqualTo("-NOAUTH Authentication required.");
    }
    if (need == Need.USER) {
      assertThat(answerTo(request, Set.of())).doesNotStartWith("-NO");
      return;
    }
    Verb verb = need.verb().orElseThrow();
    assertThat(answerTo(request, EnumSet.complementOf(EnumSet.of(verb)))).startsWith("-NOPERM");
    Set<Verb> enough = EnumSet.of(verb);
    if (ALSO_READ.contains(command.name())) {
      assertThat(answerTo(request, enough)).startsWith("-NOPERM");
      enough.add(Verb.READ);
    }
    assertThat(answerTo(request, enough)).doesNotStartWith("-NO");
  }

  /** Checks too that a command that was refused has changed nothing. */
  private static String answerTo(String[] request, Set<Verb> verbs) {
    String[] grants = verbs.stream().map(Verb::word).toArray(String[]::new);
    try (RawRespClient admin = node.stranger();
        RawRespClient client = node.user("one", grants)) {
      assertThat(admin.call("AUTH", "admin", "secret")).isEqualTo("+OK");
      assertThat(admin.call("MSET", "k", "1", "{k}", "1")).isEqualTo("+OK");
      String answer = client.call(request);
      if (answer.startsWith("-NO")) {
        assertThat(admin.call("MGET", "k", "{k}", "{k}2")).startsWith("[1, 1, ");
      }
      return answer;
    }
  }
}
