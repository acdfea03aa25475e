package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Refusal;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.ChildAccount;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Reservation;
import dev.memdi.memory.Use;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.ShardCopy;
import dev.memdi.testing.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each request that would need too much memory is refused. Small limits make that cheap. */
@Tag("cluster")
class MemoryBoundsTest {
  private static final String LARGE = "x".repeat(60_000);

  private static RespNode node;

  private final RawRespClient client = node.raw(0);

  @BeforeAll
  static void start() {
    node =
        RespNode.start(
            1,
            """
            memdi.cluster.shards = 2
            memdi.node { client-memory = 1MiB, resp.in-flight-bytes = 128KiB }
            memdi.limits { value = 64KiB, session-pending-bytes = 256KiB, command-memory = 2MiB }
            memdi.keyspaces = [{ name = default }, { name = carts, mode = leaderless }]
            """);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @AfterEach
  void deleteKeys() {
    client.close();
    try (RawRespClient other = node.raw(0)) {
      assertThat(other.call("FLUSHALL")).isEqualTo("+OK");
    }
  }

  /** {@code LARGE} stands for a value just below the limit. */
  private String call(String command) {
    return client.call(command.replace("LARGE", LARGE).split(" ")).replace(LARGE, "LARGE");
  }

  /** Repeats a command with numbers for {@code #}, and returns the first error. */
  private String repeat(int times, String command) {
    return IntStream.range(0, times)
        .mapToObj(i -> call(command.replace("#", "" + i)))
        .filter(reply -> reply.startsWith("-"))
        .findFirst()
        .orElse("no error");
  }

  private static String numbered(int count, String pattern) {
    return IntStream.range(0, count)
        .mapToObj(i -> pattern.replace("#", "" + i))
        .collect(Collectors.joining());
  }

  private String eval(String script) {
    return client.call("EVAL", script, "0");
  }

  @ParameterizedTest
  @CsvSource({
    "HSET k # LARGE, HGETALL k",
    "HSET k # LARGE, HMGET k 0 1 2 3 4",
    "HSET k #LARGE v, HKEYS k",
    "HSET k # LARGE, HRANDFIELD k -5 WITHVALUES",
    "SADD k #LARGE, SPOP k 5",
    "RPUSH k LARGE, LRANGE k 0 -1",
    "SET {k}# LARGE, MGET {k}0 {k}1 {k}2 {k}3 {k}4",
  })
  void answerAboveTheLimitIsRefused(String write, String read) {
    assertThat(repeat(5, write)).isEqualTo("no error");

    assertThat(call(read)).startsWith("-ERR the answer").contains("over the limit");
  }

  @ParameterizedTest
  @CsvSource({
    "SET k LARGE, APPEND k LARGE",
    "JSON.SET k $ {\"a\":\"LARGE\"}, JSON.MERGE k $ {\"b\":\"LARGE\"}",
    "DEL k, SETBIT k 100000000 1",
    "DEL k, XADD k * a LARGE b LARGE",
    "JSON.SET k $ [\"LARGE\"], JSON.ARRAPPEND k $ \"LARGE\"",
    "'JSON.SET k $ [0,0]', JSON.SET k $[*] \"LARGE\"",
  })
  void valueCannotGrowAboveTheLimit(String first, String second) {
    assertThat(call(first)).doesNotStartWith("-");

    assertThat(call(second)).contains("over the limit of 65536");
  }

  @Test
  void listOfKeysIsBoundedAloneAndInATransaction() {
    String name = "k".repeat(1000);
    repeat(200, "SET a#" + name + " v");
    call("MULTI");
    repeat(2, "KEYS *");
    assertThat(call("EXEC").replace(name, "")).contains("ERR the answer");

    repeat(100, "SET b#" + name + " v");
    assertThat(call("KEYS *").replace(name, "")).contains("use SCAN");
  }

  /** Without a coordinator, the connection itself collects the replies. */
  @Test
  void listsOfKeysAreBoundedInALeaderlessTransaction() {
    String name = "k".repeat(1000);
    call("CLIENT KEYSPACE carts");
    assertThat(call("MSET" + numbered(100, " #" + name + " v"))).isEqualTo("+OK");
    call("MULTI");
    repeat(3, "KEYS *");

    assertThat(call("EXEC").replace(name, "")).matches("\\[(\\[[\\d, ]+], ){2}-ERR the answer .*");
    assertThat(call("FLUSHALL")).isEqualTo("+OK");
  }

  /** Requests get at least a quarter of the heap, so the test takes most of that away. */
  @Test
  void keysOfACommandMustFitIntoTheMemoryForRequests() {
    ActorSystem<?> system = node.cluster().node(0).system();
    ClientMemory memory = ClientMemory.of(system, Settings.from(system.settings().config()));
    LongSupplier free = (LongSupplier) RetainedHeap.field(memory, "freeForData");
    memory.besideData(() -> (64 << 10) - Runtime.getRuntime().maxMemory() / 4);
    try {
      assertThat(call("EXISTS" + numbered(256, " {k}#"))).isEqualTo(":0");
      assertThat(call("EXISTS" + numbered(257, " {k}#"))).startsWith("-ERR the command's memory");
      assertThat(call("MSET" + numbered(200, " {k}# v"))).as("values are no keys").isEqualTo("+OK");
    } finally {
      memory.besideData(free);
    }
  }

  @Test
  void transactionIsBoundedInWhatItQueuesWritesAndAnswers() {
    call("MULTI");
    assertThat(repeat(5, "SET k LARGE")).startsWith("-ERR the transaction");
    call("DISCARD");

    call("SET {k} LARGE");
    for (String command : List.of("GET {k}", "COPY {k} {k}#", "COPY {k} other#")) {
      call("MULTI");
      repeat(12, command);
      assertThat(call("EXEC")).as(command).contains("over the limit");
    }
    assertThat(call("DBSIZE")).isEqualTo(":1");
  }

  @Test
  void transactionOverShardsIsBoundedInWhatItReadsAndWrites() {
    repeat(4, "SET {a}# LARGE");
    call("MULTI");
    repeat(4, "COPY {a}# {b}#");

    assertThat(call("EXEC")).contains("what the transaction reads and writes");
  }

  @Test
  void loanRefusesLargeRepliesAndMessagesButNoDeletion() {
    String settings =
        """
        memdi.limits { command-memory = 192MiB, value = 16MiB, session-pending-bytes = 32MiB }
        memdi.raft.pending-bytes = 64MiB
        """;
    try (RespNode lender = RespNode.start(1, settings);
        RawRespClient user = lender.raw(0)) {
      String mebibyte = "x".repeat(1 << 20);
      assertThat(user.call("SET", "string", mebibyte.repeat(12))).isEqualTo("+OK");
      IntStream.range(0, 12).forEach(i -> user.call("HSET", "hash", "" + i, mebibyte));
      MemoryAccount.of(lender.cluster().node(0).system()).countLoan(() -> 0, () -> 192 << 20);

      String busy = "-BUSY " + MemoryAccount.LENT.message();
      assertThat(user.call("HGETALL", "hash")).isEqualTo(busy);
      assertThat(user.call("PUBLISH", "news", mebibyte)).isEqualTo(busy);
      assertThat(user.call("PUBLISH", "news", LARGE)).isEqualTo(":0");
      assertThat(user.call("DEL", "string", "hash")).isEqualTo(":2");
    }
  }

  @Test
  void largeRequestsAndTransactionsWaitForMemoryWhileSmallOnesPass() {
    MemoryAccount account = MemoryAccount.of(node.cluster().node(0).system());
    ChildAccount requests = account.child(Use.REQUESTS);
    long waits = requests.waits();
    Reservation others = Accounts.fill(account, Use.REQUESTS);
    try (RawRespClient writer = node.raw(0);
        RawRespClient transaction = node.raw(0)) {
      writer.send("SET", "a", LARGE);
      assertThat(transaction.call("MULTI")).isEqualTo("+OK");
      transaction.send("SET", "b", LARGE);
      transaction.send("EXEC");
      Await.that("both wait", () -> requests.waits() == waits + 2);
      assertThat(call("EXISTS a b")).isEqualTo(":0");
      assertThat(requests.used() - others.bytes())
          .as("the rest is in the sockets")
          .isLessThan(20_000);

      others.close();

      assertThat(writer.read()).isEqualTo("+OK");
      assertThat(List.of(transaction.read(), transaction.read()))
          .containsExactly("+QUEUED", "[+OK]");
    } finally {
      others.close();
    }
    Await.that("their memory is free", () -> requests.used() == 0);
  }

  @Test
  void reportsOfATransactionAreBounded() {
    call("MULTI");
    client.pipeline(Collections.nCopies(200, List.of("COMMAND")));

    assertThat(call("EXEC").endsWith("have replied with over 4 MiB]")).isTrue();
    assertThat(call("COMMAND INFO" + " client".repeat(1000)).startsWith("-ERR the reply would"))
        .isTrue();
  }

  @Test
  void stateOfAConnectionIsBounded() {
    assertThat(call("CLIENT SETNAME LARGE")).contains("choose a shorter one");
    assertThat(call("BLPOP" + numbered(1000, " {k}#") + " 0.01")).contains("state of the conn");
    assertThat(repeat(5, "SUBSCRIBE #LARGE")).contains("state of the connection");
  }

  @Test
  void scriptIsBoundByTheLimitsOfKeysAndValues() {
    assertThat(eval("return redis.call('set', string.rep('k', 2000), 1)")).contains("the key");
    assertThat(eval("return string.byte(string.rep('x', 9000), 1, -1)")).startsWith("-ERR");
  }

  @Test
  void textOfADocumentIsBoundedByTheAnswerAndTheCommandsMemory() {
    call("JSON.SET k $ [" + "0,".repeat(999) + "0]");

    assertThat(call("JSON.GET k INDENT " + "x".repeat(300)).startsWith("-ERR the answer")).isTrue();
    assertThat(call("JSON.GET k INDENT " + "x".repeat(3000))).contains("the command's memory");
  }

  @Test
  void openSnapshotsOfAPartitionAreBounded() {
    var carts = node.cluster().node(0).routers().named("carts").orElseThrow();
    List<ShardCopy.Opening> all = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      CompletableFuture<ShardCopy.Opening> opening = new CompletableFuture<>();
      carts.copy(0, opening::complete);
      all.add(opening.join());
    }

    assertThat(all.removeLast())
        .isEqualTo(new ShardCopy.Opening.Refused(new Refusal.Busy("the list of open snapshots")));
    all.forEach(opening -> ((ShardCopy.Opening.Opened) opening).copy().close());
  }

  @Test
  void listOfClientsIsBounded() {
    List<RawRespClient> all = IntStream.range(0, 20).mapToObj(_ -> node.raw(0)).toList();
    try {
      all.forEach(each -> each.call("CLIENT", "SETNAME", "n".repeat(15_000)));

      assertThat(call("CLIENT LIST").startsWith("-ERR the list of clients is over")).isTrue();
    } finally {
      all.forEach(RawRespClient::close);
    }
  }
}
