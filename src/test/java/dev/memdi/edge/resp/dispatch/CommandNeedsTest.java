package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Need;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.SampleRequests;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.edge.resp.GuardedRespNode;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tries every command without a user, without the permission that it needs, and with it. */
@Tag("cluster")
@SharesClusters
class CommandNeedsTest {
  /** The arguments of a request for every command that is not in {@link DataCommands}. */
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
      AUTH admin secret
      CLIENT ACK
      CLIENT CACHING YES
      CLIENT GETNAME
      CLIENT GETREDIR
      CLIENT TRACKING OFF
      CLIENT TRACKINGINFO
      CLIENT HELP
      CLIENT ID
      CLIENT INFO
      CLIENT KEYSPACE
      CLIENT KILL ID 1000000
      CLIENT LIST
      CLIENT UNBLOCK 1000000
      CLIENT PAUSE 0 WRITE
      CLIENT UNPAUSE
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
      COMMAND GETKEYSANDFLAGS GET k
      COMMAND HELP
      COMMAND INFO get
      COMMAND LIST
      CONFIG GET save
      CONFIG HELP
      CONFIG RESETSTAT
      CONFIG REWRITE
      CONFIG SET maxclients 1000
      DBSIZE
      DISCARD
      ECHO x
      EXEC
      FLUSHALL
      FLUSHDB
      EVAL return 0
      EVAL_RO return 0
      EVALSHA 1 0
      EVALSHA_RO 1 0
      FCALL f 0
      FCALL_RO f 0
      SCRIPT EXISTS 1
      SCRIPT FLUSH
      SCRIPT KILL
      SCRIPT LOAD return
      FT._LIST
      FT.ALIASADD alias absent
      FT.ALIASDEL alias
      FT.ALIASUPDATE alias absent
      FT.ALTER absent SCHEMA ADD t TAG
      FT.CONFIG GET TIMEOUT
      FT.CONFIG HELP
      FT.CONFIG SET TIMEOUT soon
      FT.CURSOR DEL absent 1
      FT.CURSOR HELP
      FT.CURSOR READ absent 1
      FT.HYBRID absent SEARCH * VSIM @v $q
      FT.CREATE invalid SCHEMA
      FT.DROPINDEX absent
      FT.INFO absent
      FT.SEARCH absent *
      FT.TAGVALS absent t
      FT.AGGREGATE absent *
      FUNCTION DELETE library
      FUNCTION DUMP
      FUNCTION FLUSH
      FUNCTION KILL
      FUNCTION LIST
      FUNCTION LOAD x
      FUNCTION RESTORE x
      FUNCTION STATS
      HELLO 3 AUTH admin secret
      HOTKEYS GET
      HOTKEYS HELP
      HOTKEYS RESET
      HOTKEYS START METRICS 1 NET DURATION 1
      HOTKEYS STOP
      HSCAN h 0
      INFO
      KEYS *
      LATENCY DOCTOR
      LATENCY GRAPH command
      LATENCY HISTOGRAM
      LATENCY HISTORY command
      LATENCY LATEST
      LATENCY RESET
      MEMDI DO x
      MEMDI HELLO 4
      MEMDI HELP
      MEMDI TOP
      MEMORY STATS
      MONITOR
      MULTI
      PING
      PSUBSCRIBE n*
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
      RESET
      ROLE
      BGREWRITEAOF
      BGSAVE
      LASTSAVE
      MODULE LIST
      SAVE
      SCAN 0
      SELECT 0
      SENTINEL CKQUORUM other
      SENTINEL FAILOVER other
      SENTINEL GET-MASTER-ADDR-BY-NAME mymaster
      SENTINEL MASTER mymaster
      SENTINEL MASTERS
      SENTINEL MYID
      SENTINEL REPLICAS mymaster
      SENTINEL RESET *
      SENTINEL SENTINELS mymaster
      SENTINEL SLAVES mymaster
      SLOWLOG GET
      SLOWLOG LEN
      SLOWLOG RESET
      SLOWLOG WAITING
      SPUBLISH news x
      SSCAN s 0
      SSUBSCRIBE news
      SUBSCRIBE news
      SUNSUBSCRIBE news
      SWAPDB 0 1
      TIME
      UNSUBSCRIBE news
      UNWATCH
      WAIT 0 1
      WAITAOF 0 0 1
      WATCH k
      ZSCAN z 0
      VGET k
      VSET k context v
      VDEL k context
      """;

  /** These write, and tell what was there, or change what others run. */
  private static final Set<String> ALSO_READ =
      Set.of(
          "flushall",
          "flushdb",
          "script|flush",
          "script|kill",
          "function|kill",
          "function|delete",
          "function|flush",
          "function|load",
          "function|restore");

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
      String[] arguments = line.split(" ");
      List<Bytes> bytes = Stream.of(arguments).map(Bytes::utf8).toList();
      requests.put(TABLE.find(bytes).orElseThrow().name(), arguments);
    }
    for (Command command : TABLE.all()) {
      if (command.name().endsWith("|help")) {
        requests.put(command.name(), command.name().split("\\|", -1));
      }
    }
    return requests;
  }

  /** One or two requests for each command of the table. */
  static List<List<String>> ofAllCommands() {
    return Stream.concat(
            requests().values().stream().map(List::of),
            rows().flatMap(row -> SampleRequests.of(row).stream()))
        .distinct()
        .toList();
  }

  static Stream<Command> commands() {
    Set<String> ofRows = rows().map(DataCommand::name).collect(Collectors.toSet());
    return TABLE.all().stream()
        .filter(CommandNeedsTest::isExecutable)
        .filter(command -> !ofRows.contains(command.name()));
  }

  private static Stream<DataCommand> rows() {
    return SampleRequests.groups().stream().flatMap(group -> group.commands().stream());
  }

  /**
   * The permissions that a row declares are enough, also for its steps, and none may be missing.
   */
  @Test
  void eachKeyOfEachDataCommandNeedsItsPermission() {
    try (RawRespClient stranger = node.stranger();
        RawRespClient admin = node.user("root", "read,write");
        RawRespClient client = node.user("one")) {
      rows()
          .forEach(row -> {
            List<List<String>> requests = SampleRequests.of(row);
            String[] richest = requests.getLast().toArray(String[]::new);
            assertThat(stranger.call(richest)).isEqualTo("-NOAUTH Authentication required.");
            List<String> needed = grants(row, requests.getLast());
            for (String missing : needed) {
              List<String> others =
                  needed.stream().filter(grant -> !grant.equals(missing)).toList();
              assertThat(answerWith(others, row, requests.getLast(), admin, client))
                  .as("%s without %s", requests.getLast(), missing)
                  .startsWith("-NOPERM");
            }
            for (List<String> request : List.of(requests.getFirst(), requests.getLast())) {
              assertThat(answerWith(grants(row, request), row, request, admin, client))
                  .as("%s", request)
                  .doesNotStartWith("-NOPERM")
                  .doesNotStartWith("-NOAUTH")
                  .doesNotContain("internal error");
            }
          });
    }
  }

  private static List<String> grants(DataCommand row, List<String> request) {
    List<String> grants = new ArrayList<>();
    for (KeySpec.Use use : row.keys().find(SampleRequests.bytes(request))) {
      if (use.access() != KeySpec.Access.WRITE) {
        grants.add("read default/" + request.get(use.position()));
      }
      if (use.access() != KeySpec.Access.READ) {
        grants.add("write default/" + request.get(use.position()));
      }
    }
    return grants;
  }

  /** The keys hold strings, so no command waits. A denied command must not change them. */
  private static String answerWith(
      List<String> grants,
      DataCommand row,
      List<String> request,
      RawRespClient admin,
      RawRespClient client) {
    node.access()
        .with(
            "one",
            "secret of one",
            Stream.concat(Stream.of("read,write default/other"), grants.stream())
                .toArray(String[]::new));
    assertThat(client.call("AUTH", "one", "secret of one")).isEqualTo("+OK");
    List<Bytes> keys = row.keys().of(SampleRequests.bytes(request));
    keys.forEach(key -> assertThat(admin.call("SET", key.utf8(), "7")).isEqualTo("+OK"));
    String answer = client.call(request.toArray(String[]::new));
    if (answer.startsWith("-NOPERM")) {
      keys.forEach(key -> assertThat(admin.call("GET", key.utf8())).isEqualTo("7"));
    }
    return answer;
  }

  private static boolean isExecutable(Command command) {
    return TABLE.subcommands(command).isEmpty() || command.takes(1);
  }

  @Test
  void getKeysFindsKeysThatMove() {
    try (RawRespClient client = node.user("one")) {
      assertThat(client.call("COMMAND", "GETKEYS", "LMPOP", "2", "a", "b", "LEFT"))
          .isEqualTo("[a, b]");
      assertThat(client.call("COMMAND", "GETKEYS", "LMPOP", "9", "a", "LEFT"))
          .isEqualTo("-ERR Invalid arguments specified for command");
      assertThat(client.call("COMMAND", "GETKEYSANDFLAGS", "COPY", "a", "b"))
          .isEqualTo("[[a, [+RO, +access]], [b, [+RW, +update]]]");
      assertThat(client.call("COMMAND", "GETKEYS", "EVAL", "x", "1", "a", "b")).isEqualTo("[a]");
      assertThat(client.call("COMMAND", "GETKEYS", "EVAL", "x", "0")).isEqualTo("[]");
      assertThat(client.call("COMMAND", "INFO", "lmpop")).contains("+movablekeys");
    }
  }

  @Test
  void everyCommandIsTried() {
    assertThat(requests().keySet())
        .containsExactlyInAnyOrderElementsOf(commands().map(Command::name).toList());
  }

  @ParameterizedTest
  @MethodSource("commands")
  void commandIsServedOnlyToUsersWithItsPermission(Command command) {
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
    EnumSet<Verb> any =
        need == Need.READ_OR_WRITE ? EnumSet.of(verb, Verb.WRITE) : EnumSet.of(verb);
    assertThat(answerTo(request, EnumSet.complementOf(any))).startsWith("-NOPERM");
    Set<Verb> enough = EnumSet.of(verb);
    if (ALSO_READ.contains(command.name())) {
      assertThat(answerTo(request, enough)).startsWith("-NOPERM");
      enough.add(Verb.READ);
    }
    assertThat(answerTo(request, enough)).doesNotMatch("(?s)-NO(?!SCRIPT|TBUSY).*");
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
