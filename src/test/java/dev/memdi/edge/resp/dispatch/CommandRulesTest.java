package dev.memdi.edge.resp.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.MemdiClient;
import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.command.SampleRequests;
import dev.memdi.edge.resp.GuardedRespNode;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rule of {@code ACL SETUSER} allows or forbids the command that it names, and no other. */
@Tag("cluster")
@SharesClusters
@Tag("ci")
class CommandRulesTest {
  private static final String DENIAL = "(?s).*(NOPERM|NOAUTH|ACL failure).*";
  private static final List<String> SCRIPT =
      List.of("EVAL", "return redis.call(unpack(ARGV))", "0");

  private final GuardedRespNode node = new GuardedRespNode();
  private final RawRespClient admin = node.user("root", "read,write", "status,operate");

  @AfterEach
  void close() {
    admin.close();
  }

  private static Command commandOf(List<String> request) {
    return StandardCommands.table().find(SampleRequests.bytes(request)).orElseThrow();
  }

  private static String call(RawRespClient client, List<String> arguments) {
    return client.call(arguments.toArray(String[]::new));
  }

  private static List<String> inScript(List<String> request) {
    return Stream.concat(SCRIPT.stream(), request.stream()).toList();
  }

  private void setRules(String rules) {
    node.access().withRules("one", "word", rules);
  }

  private RawRespClient connect() {
    RawRespClient client = node.stranger();
    assertThat(client.call("AUTH", "one", "word")).isEqualTo("+OK");
    return client;
  }

  /** The reply to the last of these requests on a new connection. */
  private String reply(String... requests) {
    try (RawRespClient client = connect()) {
      return Stream.of(requests).map(line -> client.call(line.split(" "))).toList().getLast();
    }
  }

  /** The keys hold strings, so that no command waits. */
  private void fillKeys(List<String> request) {
    for (Bytes key : commandOf(request).keys().of(SampleRequests.bytes(request))) {
      assertThat(admin.call("SET", key.utf8(), "7")).isEqualTo("+OK");
    }
  }

  /** A user with more rules has these commands too, so no rule forbids more than it names. */
  @Test
  @Tag("long")
  void userWithOneCommandRunsItAloneInTransactionsAndInScripts() {
    for (List<String> request : CommandNeedsTest.ofAllCommands()) {
      String rules = "~* &* +" + commandOf(request).name();
      fillKeys(request);
      setRules(rules);
      try (RawRespClient client = connect()) {
        assertThat(call(client, request)).as("%s", request).doesNotMatch(DENIAL);
      }
      setRules(rules + " +multi +exec +eval");
      try (RawRespClient client = connect()) {
        assertThat(call(client, inScript(request))).as("script %s", request).doesNotMatch(DENIAL);
        assertThat(client.call("MULTI")).isEqualTo("+OK");
        String queued = call(client, request);
        assertThat(queued.equals("+QUEUED") ? client.call("EXEC") : queued)
            .as("transaction %s", request)
            .doesNotMatch(DENIAL);
      }
    }
  }

  @Test
  @Tag("long")
  void userWithoutOneCommandRunsItNowhere() {
    for (List<String> request : CommandNeedsTest.ofAllCommands()) {
      Command command = commandOf(request);
      if (command.needs() == Need.NOTHING) {
        continue;
      }
      setRules("~* &* +@all -" + command.name());
      String denial = "no permissions to run the '" + command.name() + "' command";
      try (RawRespClient client = connect()) {
        assertThat(call(client, request)).contains(denial);
        assertThat(call(client, inScript(request)))
            .as("script %s", request)
            .containsAnyOf(denial, "not allowed from script", "does not run in scripts");
        client.call("MULTI");
        assertThat(call(client, request)).contains(denial);
      }
    }
  }

  @Test
  void typeFilterOfAScanNeedsNoRuleForType() {
    admin.call("SET", "s", "v");
    setRules("~* +scan +eval +multi +exec");
    assertThat(reply("MULTI", "SCAN 0 TYPE string", "EXEC")).isEqualTo("[[0, [s]]]");
    try (RawRespClient client = connect()) {
      assertThat(call(client, inScript(List.of("SCAN", "0", "TYPE", "string"))))
          .isEqualTo("[0, [s]]");
    }
  }

  @Test
  void waitingCommandLosesItsPermissionWithTheRule() {
    setRules("~* +blpop");
    try (RawRespClient client = connect()) {
      client.send("BLPOP", "jobs", "0");
      Await.that("it waits", () -> admin.call("CLIENT", "LIST").contains("flags=b"));
      setRules("~* +@all -blpop");
      admin.call("RPUSH", "jobs", "x");
      assertThat(client.read()).startsWith("-NOPERM");
      assertThat(admin.call("LLEN", "jobs")).isEqualTo(":1");
    }
  }

  @Test
  void javaClientStillNeedsTheEqualCommand() {
    setRules("~* +@all -del");
    try (MemdiClient java = MemdiClient.connect("memdi://one:word@127.0.0.1:" + node.port())) {
      assertThatThrownBy(() -> java.keyValues().delete(Key.utf8("k")).toCompletableFuture().join())
          .hasMessageContaining("'del' command");
    }
    assertThat(reply("GETDEL k")).isEqualTo("nil");
  }

  @Test
  void userWithoutPatternsRunsCommandsThatNameNoKeyAndSeesNoName() {
    admin.call("SET", "secret", "v");
    String slot = admin.call("CLUSTER", "KEYSLOT", "secret").substring(1);
    assertThat(admin.call("CLUSTER", "GETKEYSINSLOT", slot, "9")).isEqualTo("[secret]");
    try (RawRespClient subscriber = node.user("subscriber", "subscribe")) {
      subscriber.call("SUBSCRIBE", "news");
      for (String patterns : List.of("", "~own:* &own:* ", "%W~* ")) {
        setRules(patterns + "+@all");
        assertThat(reply("EVAL return(1) 0")).isEqualTo(":1");
        assertThat(reply("EVAL_RO return(1) 0")).isEqualTo(":1");
        assertThat(reply("CLUSTER GETKEYSINSLOT " + slot + " 9")).isEqualTo("[]");
        assertEverywhere("SCAN 0", "[0, []]");
        assertEverywhere("SCAN 0 MATCH sec*", "[0, []]");
        assertEverywhere("KEYS *", "[]");
        assertEverywhere("DBSIZE", ":0");
        assertEverywhere("RANDOMKEY", "nil");
        assertEverywhere("PUBSUB CHANNELS", "[]");
        assertEverywhere("PUBSUB NUMSUB news", "[news, :0]");
      }
    }
  }

  /** Monitors and tracking add their own terms to those of a script. */
  @Test
  void scriptNeedsNoPatternWhileItIsTraced() {
    setRules("+@all");
    try (RawRespClient client = connect();
        RawRespClient monitor = node.user("monitor", "status")) {
      client.call("HELLO", "3");
      assertThat(client.call("CLIENT", "TRACKING", "ON", "NOLOOP")).isEqualTo("+OK");
      assertThat(call(client, inScript(List.of("DBSIZE")))).isEqualTo(":0");
      assertThat(monitor.call("MONITOR")).isEqualTo("+OK");
      assertEverywhere("PUBSUB NUMSUB news", "[news, :0]");
    }
  }

  private void assertEverywhere(String request, String expected) {
    assertThat(reply(request)).as(request).isEqualTo(expected);
    assertThat(reply("MULTI", request, "EXEC")).as(request).isEqualTo("[" + expected + "]");
    assertThat(reply("EVAL return(redis.call(unpack(ARGV))) 0 " + request))
        .as(request)
        .isEqualTo(expected);
  }

  @Test
  void userWithoutPatternsUsesNoKeyOrChannel() {
    setRules("+@all");
    try (RawRespClient client = connect()) {
      for (List<String> request : CommandNeedsTest.ofAllCommands()) {
        Command command = commandOf(request);
        boolean hasKeys = !command.keys().of(SampleRequests.bytes(request)).isEmpty();
        if ((hasKeys && command.needs() != Need.USER) || command.needs() == Need.WRITE) {
          assertThat(call(client, request)).as("%s", request).startsWith("-NOPERM");
        }
      }
      for (String request : List.of("SUBSCRIBE news", "PSUBSCRIBE *", "PUBLISH news x")) {
        assertThat(client.call(request.split(" "))).startsWith("-NOPERM");
      }
      assertThat(call(client, inScript(List.of("GET", "k")))).contains("ACL failure");
    }
  }

  /** The rules of the user app in the manual. */
  private static String rulesOfApplication() throws IOException {
    String page = Files.readString(Path.of("docs/access.md"));
    String example = page.split("memdi user add app --role writer", 2)[1].split("```", 2)[0];
    return Pattern.compile("--rule=([^' \n]+)")
        .matcher(example)
        .results()
        .map(rule -> rule.group(1))
        .collect(Collectors.joining(" ", "role=writer ", ""));
  }

  @Test
  void applicationOfTheManualChangesNoKeyThatItDoesNotName() throws IOException {
    setRules(rulesOfApplication());
    Set<String> beyondItsKeys = new TreeSet<>();
    for (List<String> request : CommandNeedsTest.ofAllCommands()) {
      Command command = commandOf(request);
      boolean namesNoKey = command.keys().of(SampleRequests.bytes(request)).isEmpty();
      if ((namesNoKey && command.categories().contains(Category.WRITE))
          || List.of(Need.OPERATE, Need.MANAGE).contains(command.needs())) {
        try (RawRespClient client = connect()) {
          if (!call(client, request).matches(DENIAL)) {
            beyondItsKeys.add(command.name());
          }
        }
      }
    }
    assertThat(beyondItsKeys)
        .containsExactly("function|delete", "function|flush", "function|load", "function|restore");

    admin.call("SET", "order", "1");
    for (String request : List.of("FLUSHALL", "FLUSHDB", "SWAPDB 0 1")) {
      try (RawRespClient client = connect()) {
        assertThat(call(client, inScript(List.of(request.split(" ")))))
            .matches(DENIAL + "|.*'swapdb', which memdi does not run in scripts.*");
      }
      assertThat(reply("MULTI", request, "EXEC")).startsWith("-EXECABORT");
    }
    try (RawRespClient client = connect()) {
      client.call("MULTI");
      call(client, inScript(List.of("FLUSHALL")));
      assertThat(client.call("EXEC")).matches(DENIAL);
    }
    assertThat(reply("CONFIG SET maxmemory-policy allkeys-random maxmemory 1kb")).matches(DENIAL);
    assertThat(reply("GET order")).isEqualTo("1");
  }

  /** Spring Session sets the notifications only if it reads that they lack a class. */
  @Test
  void applicationOfTheManualHasWhatItsLibrariesAsk() throws IOException {
    setRules(rulesOfApplication());
    assertThat(reply("CONFIG GET notify-keyspace-events")).startsWith("[notify-keyspace-events, ");
    assertThat(reply("INFO")).contains("redis_version", "maxmemory_policy");
    assertThat(
            Stream.of(
                "CLIENT LIST", "CLIENT SETNAME bull", "KEYS bull:*", "ROLE", "SENTINEL MASTERS"))
        .allSatisfy(request -> assertThat(reply(request)).doesNotMatch(DENIAL));
  }
}
