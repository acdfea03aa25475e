package dev.memdi.cli.keys;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.FixedAccess;
import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.cli.admin.Ended;
import dev.memdi.cli.admin.HttpOf;
import dev.memdi.cli.terminal.StandardStreams;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.testing.Await;
import dev.memdi.testkit.MemdiTestKit;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jline.terminal.Size;
import org.jline.terminal.impl.LineDisciplineTerminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code memdi cli}, against a node. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
@Tag("long")
class KeyCommandsTest {
  private MemdiTestKit cluster;
  private String url = "";

  @BeforeAll
  void start() throws Exception {
    cluster =
        MemdiTestKit.start(
            1,
            ConfigFactory.parseString(
                """
                memdi.cluster.shards = 2
                memdi.keyspaces = [
                  { name = default }
                  { name = lists, mode = leaderless, merge = siblings }
                ]
                """));
    url = HttpOf.url(cluster.node(0));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static Ended at(String url, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        CliCommand.create(Map.of("MEMDI_URL", url), arguments.length > 0 ? arguments[0] : "")
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(arguments);
    return new Ended(code, out.toString(), err.toString());
  }

  private String cli(String... arguments) {
    Ended ended = at(url, arguments);
    assertThat(ended.err()).isEmpty();
    assertThat(ended.code()).isZero();
    return ended.out().strip();
  }

  private String refused(String... arguments) {
    Ended ended = at(url, arguments);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.code()).isEqualTo(1);
    return ended.err().strip();
  }

  /** A program reads the list, and replaces each job by one with a higher name. */
  @Test
  void aListEndsAlthoughItsReaderAddsKeysAheadOfIt() {
    int first = 100_000;
    int jobs = 150;
    var store = cluster.keyValues(0);
    IntFunction<Key> job = n -> Key.utf8("queued:" + (first + n));
    IntStream.range(0, jobs).forEach(n -> store.texts().set("queued:" + (first + n), "1"));
    Writer reader =
        new StringWriter() {
          private int done;

          @Override
          public void flush() {
            for (long lines = toString().lines().count(); lines > 0; lines--) {
              assertThat(done).isLessThan(20_000);
              var _ = store.delete(job.apply(done));
              store.texts().set("queued:" + (first + jobs + done++), "1");
            }
            getBuffer().setLength(0);
          }
        };
    var command = CliCommand.create(Map.of("MEMDI_URL", url), "keys");
    command.setOut(new PrintWriter(reader, true));
    assertThat(command.execute("keys", "queued:*")).isZero();
    cli("keys", "queued:*").lines().forEach(store.texts()::delete);
  }

  /** Returns all bytes that a command writes to its standard output. */
  private byte[] output(boolean isTerminal, byte[] input, String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintWriter text = new PrintWriter(bytes, true, UTF_8);
    StandardStreams streams =
        new StandardStreams(
            Optional.of(new ByteArrayInputStream(input)),
            new PrintStream(bytes, true, UTF_8),
            () -> isTerminal);
    CliCommand.create(Map.of("MEMDI_URL", url), streams, List.of(), "")
        .setOut(text)
        .setErr(text)
        .execute(arguments);
    return bytes.toByteArray();
  }

  private String onTerminal(String... arguments) {
    return new String(output(true, new byte[0], arguments), UTF_8);
  }

  private Ended script(byte[] commands) throws IOException {
    return script(Map.of("MEMDI_URL", url), commands);
  }

  private static Ended script(Map<String, String> environment, byte[] commands) throws IOException {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        new Repl(
                new TreeMap<>(environment),
                StandardStreams.ofProcess(),
                new PrintWriter(out, true),
                new PrintWriter(err, true))
            .run(new ByteArrayInputStream(commands));
    return new Ended(code, out.toString(), err.toString());
  }

  /** Types at a terminal. The error text of the result is what the terminal has shown. */
  private Ended type(String typed, Path history) throws IOException {
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    StringWriter out = new StringWriter();
    try (var terminal =
        new LineDisciplineTerminal("test", "ansi", shown, UTF_8) {
          /** A reader that has missed the exit then ends, and does not wait for more. */
          void endInput() throws IOException {
            slaveInputPipe.close();
          }
        }) {
      terminal.setSize(Size.of(200, 50));
      terminal.processInputBytes(typed.getBytes(UTF_8));
      terminal.endInput();
      new Repl(
              new TreeMap<>(Map.of("MEMDI_URL", url)),
              StandardStreams.ofProcess(),
              new PrintWriter(out, true),
              new PrintWriter(out, true))
          .run(terminal, history);
    }
    return new Ended(0, out.toString(), shown.toString(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "lists"})
  void hashesAndSetsAreListedShownChangedAndDeleted(String keyspace) {
    Function<String, String> cli = line -> cli(("--keyspace " + keyspace + " " + line).split(" "));
    assertThat(cli.apply("hset t:hash name Ada city London")).isEqualTo("2");
    assertThat(cli.apply("sadd t:set red green")).isEqualTo("2");
    var _ = cli.apply("set t:plain x");

    assertThat(cli.apply("count t:")).isEqualTo("3");
    assertThat(cli.apply("scan t:"))
        .matches("KEY.*\nt:hash +\\(hash\\) .*\nt:plain +x .*\nt:set +\\(set\\) .*");
    assertThat(cli.apply("keys t:*a*")).isEqualTo("t:hash\nt:plain");
    assertThat(cli.apply("type t:set")).isEqualTo("set");
    assertThat(cli.apply("hget t:hash name")).isEqualTo("Ada");
    assertThat(cli.apply("hgetall t:hash")).isEqualTo("city London\nname Ada");
    assertThat(cli.apply("hdel t:hash city none")).isEqualTo("1");
    assertThat(cli.apply("srem t:set red")).isEqualTo("1");
    assertThat(cli.apply("smembers t:set")).isEqualTo("green");
    assertThat(cli.apply("get t:hash")).isEqualTo("name Ada");
    assertThat(cli.apply("get t:set")).isEqualTo("green");
    assertThat(refused("smembers", "t:hash", "--keyspace", keyspace))
        .endsWith("holds a hash; hgetall reads it");

    for (String key : List.of("t:hash", "t:set", "t:plain")) {
      assertThat(cli.apply("expire " + key + " 7200")).isEqualTo("ok");
      assertThat(cli.apply("ttl " + key)).matches("2h|1h59m\\d+s");
      var _ = cli.apply("persist " + key);
      var _ = cli.apply("persist " + key);
      assertThat(cli.apply("ttl " + key)).isEqualTo("it does not expire");
    }
    assertThat(cli.apply("get t:plain")).isEqualTo("x");
    assertThat(refused("expire", "t:none", "1h", "--keyspace", keyspace)).contains("not exist");
    assertThat(cli.apply("exists t:hash t:none t:plain")).isEqualTo("2");
    assertThat(cli.apply("del t:hash t:none")).isEqualTo("1");
    var _ = cli.apply("set t x");
    assertThat(cli.apply("del --prefix t:")).isEqualTo("2");
    assertThat(cli.apply("exists t t:hash t:set t:plain")).isEqualTo("1");
  }

  @Test
  void callPrintsRepliesSafely() {
    assertThat(cli("call", "rpush", "c:list", "--json", "a b", "\u001b[2J", "(nil)"))
        .isEqualTo("4");
    assertThat(cli("call", "lrange", "c:list", "0", "-1"))
        .isEqualTo("1) --json\n2) 'a b'\n3) $'\\x1b[2J'\n4) '(nil)'");
    assertThat(onTerminal("call", "lindex", "c:list", "2")).isEqualTo("$'\\x1b[2J'\n");
    assertThat(cli("call", "--json", "llen", "c:list")).isEqualTo("{\"reply\":4}");
    assertThat(cli("call", "--timeout", "50ms", "blpop", "c:none", "0")).isEqualTo("(nil)");
    assertThat(cli("call", "lrange", "c:none", "0", "-1")).isEqualTo("(empty list)");

    cli("call", "zadd", "c:zset", "1.5", TerminalText.decode(new byte[] {-1}), "2", "b");
    assertThat(cli("call", "zrange", "c:zset", "0", "-1", "withscores"))
        .isEqualTo("1) 1) $'\\xff'\n   2) 1.5\n2) 1) b\n   2) 2");
    assertThat(cli("get", "c:zset")).isEqualTo("$'\\xff' 1.5\nb 2");
    assertThat(cli("scan", "c:")).contains("(list)", "(zset)");

    assertThat(refused("call", "nothing", "c:list")).contains("unknown command");
    assertThat(refused("hgetall", "c:list")).endsWith("holds a list; get reads it");
    assertThat(refused("call", "--keyspace", "lists", "rpush", "c", "a")).contains("can't merge");
  }

  /** This node's Redis port is closed. */
  @Test
  void anyRedisCommandRunsInAnyDatabase() {
    assertThat(cli("-n", "1", "rpush", "n:q", "get", "-x", "--", "-n")).isEqualTo("4");
    assertThat(cli("-n", "1", "LRANGE", "n:q", "0", "-1")).isEqualTo("1) get\n2) -x\n3) --\n4) -n");
    assertThat(cli("llen", "n:q")).isEqualTo("0");
    assertThat(cli("-n", "1", "dbsize")).isEqualTo("1");
    assertThat(cli("-n", "1", "scan", "0", "match", "n:*")).isEqualTo("1) 0\n2) 1) n:q");
    assertThat(cli("-n", "1", "blpop", "n:q", "0")).isEqualTo("1) n:q\n2) get");
    assertThat(cli("call", "info", "server")).startsWith("# Server");
    assertThat(cli("call", "--json", "config", "get", "databases"))
        .isEqualTo("{\"reply\":[[\"databases\",\"16\"]]}");
    byte[] binary = {-1, '\r', '\n', 0};
    assertThat(output(false, binary, "call", "--file", "-", "echo")).isEqualTo(binary);

    assertThat(refused("config", "nothing")).contains("unknown subcommand");
    assertThat(at(url, "call", "watch", "k").err()).contains("use cas");
    assertThat(at(url, "-n", "16", "dbsize").code()).isEqualTo(2);
    cli("--keyspace", "lists", "set", "n:kept", "1");
    assertThat(refused("--keyspace", "lists", "-n", "1", "flushdb")).contains("only database 0");
    assertThat(cli("--keyspace", "lists", "del", "n:kept")).isEqualTo("ok");
  }

  @Test
  void formsThatOnlyRedisHasNeedNoCall() throws IOException {
    String lines =
        """
        select 4
        set f a
        SET f b xx get
        set f c exat 9999999999
        expire f 100 gt
        move f 5
        -n 5 set f d get
        ping hello
        """;
    Ended ended = script(lines.getBytes(UTF_8));

    assertThat(ended.err()).isEmpty();
    assertThat(ended.out()).isEqualTo("OK\nok\na\nOK\n0\n1\nc\nhello\n");
    assertThat(at(url, "set", "f", "please", "get", "tea").err()).contains("in quotes");
    assertThat(cli("-n", "4", "set", "f", "--if-absent", "get")).isEqualTo("ok");
    assertThat(at(url, "-n", "4", "keys", "[fg]").err()).contains("call keys");
    assertThat(at(url, "move", "3", "node-1").err()).contains("two nodes");
  }

  @Test
  void aSubscriptionPrintsUntilItIsInterrupted() throws InterruptedException {
    StringWriter out = new StringWriter();
    var command = CliCommand.create(Map.of("MEMDI_URL", url), "").setOut(new PrintWriter(out));
    Thread subscriber = Thread.ofVirtual().start(() -> command.execute("subscribe", "news"));
    Await.that("it has subscribed", () -> out.toString().contains("news"));

    assertThat(cli("publish", "news", "hello")).isEqualTo("1");
    Await.that("it prints the message", () -> out.toString().contains("3) hello"));
    subscriber.interrupt();
    subscriber.join();
    Await.that("the node has let it go", () -> cli("pubsub", "numsub", "news").endsWith("0"));
  }

  @Test
  void lateOptionsAreNotStoredInTheWrongPlace() throws IOException {
    for (String late : List.of("-n 1", "-n=1", "--database=1", "--keyspace lists", "--at " + url)) {
      assertThat(at(url, ("rpush late a " + late).split(" ", -1)).err())
          .contains("must come before rpush");
      assertThat(script(("multi\nrpush late a " + late + "\nexec").getBytes(UTF_8)).err())
          .contains("a transaction takes no");
    }
    assertThat(cli("exists", "late")).isEqualTo("0");
    assertThat(cli("call", "rpush", "late", "-n", "1")).isEqualTo("2");
  }

  @Test
  void ownCommandsUseTheDatabase() {
    Function<String, String> cli = line -> cli(("-n 2 " + line).split(" ", -1));
    assertThat(
            Stream.of("set d:a " + "x".repeat(5000), "hset d:h f v", "sadd d:s m", "sadd d:t m")
                .map(cli))
        .containsExactly("ok", "1", "1", "1");
    String batch = "{\"operations\":[{\"op\":\"incr\",\"key\":\"d:n\"}]}";
    output(false, batch.getBytes(UTF_8), "batch", "-n", "2", "-");

    assertThat(cli("count", "d:")).isEqualTo("0");
    assertThat(cli.apply("count")).isEqualTo("5");
    assertThat(cli.apply("get d:n")).isEqualTo("1");
    assertThat(cli.apply("ttl d:n")).isEqualTo("it does not expire");
    assertThat(cli.apply("keys --type set")).isEqualTo("d:s\nd:t");
    assertThat(cli.apply("scan --type set --limit 1"))
        .contains("d:s", "more keys")
        .doesNotContain("d:t");
    assertThat(cli.apply("largest --limit 1")).matches("KEY.*\nd:a +string +4.9 KiB +-");
    assertThat(cli.apply("watch d:n --from-start --count 1")).isEqualTo("set d:n 1");
    assertThat(cli.apply("del --prefix d:")).isEqualTo("5");
  }

  @Test
  void filesSelectDatabasesAndRunTransactions() throws IOException {
    Ended done = script("select 3\nmulti\nset tx -1\nincr tx\nexec\nget tx".getBytes(UTF_8));
    assertThat(done.out()).isEqualTo("OK\nOK\nQUEUED\nQUEUED\n1) OK\n2) 0\n0\n");

    assertThat(script("multi\nset tx 1\nincr\nexec".getBytes(UTF_8)).err())
        .contains("incr: ERR wrong number", "EXECABORT");
    assertThat(script("multi\nset tx 1".getBytes(UTF_8)).code()).isEqualTo(2);
    assertThat(cli("exists", "tx")).isEqualTo("0");
    assertThat(script("select 3\nmulti\nincr tx\nlpop tx\nexec".getBytes(UTF_8)).code())
        .isEqualTo(KeyCommand.UNKNOWN);
    assertThat(script("hset\u00A0user:9\u00A0name\u00A0Ada".getBytes(UTF_8)).err())
        .contains("no-break space (U+00A0)");
  }

  /** {@code MEMDI_DATABASE} belongs to conf/postgresql.conf. */
  @Test
  void environmentSelectsTheDatabase() throws IOException {
    var environment =
        Map.of("MEMDI_URL", url, "MEMDI_DB", "4", "MEMDI_DATABASE", "jdbc:postgresql://db/memdi");

    assertThat(script(environment, "rpush chosen a".getBytes(UTF_8)).err()).isEmpty();

    assertThat(cli("-n", "4", "llen", "chosen")).isEqualTo("1");
  }

  @Test
  void transactionOfAUserWithoutMultiRunsNothing() throws Exception {
    var access = new FixedAccess();
    access.withCommands(
        "shop",
        "mdi_1",
        new CommandPermissions(CommandPermissions.Kind.ALL_BUT, List.of("multi")),
        "read",
        "write");
    var shop = Map.of("MEMDI_URL", HttpOf.url(cluster.node(0), access), "MEMDI_SECRET", "mdi_1");

    Ended denied = script(shop, "multi\nset denied 1\nexec".getBytes(UTF_8));

    assertThat(cli("exists", "denied")).isEqualTo("0");
    assertThat(denied.err()).contains("multi: NOPERM", "nothing was run");
    assertThat(denied.code()).isEqualTo(1);
  }

  @Test
  void callShowsTheErrorsOfScripts() {
    assertThat(cli("call", "eval", "return {1, {err='MINE'}}", "0"))
        .isEqualTo("1) 1\n2) (error) MINE");
    Ended failed = at(url, "call", "eval", "error('own')", "0");
    assertThat(failed.code()).isEqualTo(KeyCommand.UNKNOWN);
    assertThat(failed.err()).contains("own");
    assertThat(cli("call", "script", "flush")).isEqualTo("OK");
  }

  @Test
  void getReadsListsAndStreamsInPages() {
    List<String> values = IntStream.range(1, 201).mapToObj(Integer::toString).toList();
    cli(Stream.concat(Stream.of("call", "rpush", "long"), values.stream()).toArray(String[]::new));
    assertThat(cli("get", "long").lines()).containsExactlyElementsOf(values);
    assertThat(cli("get", "long", "--limit", "200").lines()).hasSize(200);
    Ended cut = at(url, "get", "long", "--limit", "2");
    assertThat(cut.out()).isEqualTo("1\n2\n");
    assertThat(cut.err()).contains("raise --limit");

    for (String id : values.subList(0, 101)) {
      cluster.keyValues(0).call("XADD", "diary", id, "n", "a b").toCompletableFuture().join();
    }
    assertThat(cli("get", "diary").lines()).hasSize(101).endsWith("100-0 n 'a b'", "101-0 n 'a b'");
  }

  @Test
  void largeSetIsReadInPages() {
    List<String> members = IntStream.range(100, 350).mapToObj(Integer::toString).toList();
    cli(Stream.concat(Stream.of("sadd", "large"), members.stream()).toArray(String[]::new));

    assertThat(cli("smembers", "large").lines()).isEqualTo(members);
    Ended some = at(url, "smembers", "large", "--limit", "130");
    assertThat(some.out().lines()).isEqualTo(members.subList(0, 130));
    assertThat(some.err()).contains("There are more");
  }

  @Test
  void storedTextDoesNotControlATerminal(@TempDir Path home) throws IOException {
    String evil = "\u001b]0;title\u0007\u009b\u202e\ndel evil:x";
    String shown = "$'\\x1b]0;title\\x07\\u009b\\u202e\\ndel evil:x'";
    cli("set", "evil:" + evil, evil);
    cli("hset", "evil:hash", evil, evil);
    cli("sadd", "evil:set", evil);

    assertThat(onTerminal("get", "evil:" + evil)).isEqualTo(shown + "\n");
    assertThat(cli("watch", "evil:", "--from-start", "--count", "1").lines()).hasSize(1);
    Ended listed = type("exists evil:\t\u0015exit\n", home.resolve("listed"));
    assertThat(listed.err()).contains("hash", "set", "$'evil:" + shown.substring(2));
    Ended completed = type("exists $'evil:\\x1b\t\nexit\n", home.resolve("completed"));
    assertThat(completed.out()).as("the completed key exists").isEqualTo("1\n");
    assertThat(
            List.of(
                listed.err(),
                completed.err(),
                onTerminal("get", "evil:" + evil, "--json"),
                onTerminal("get", "evil:" + evil, "--all"),
                onTerminal("get", "none" + evil),
                onTerminal("append", "evil:" + evil, "x"),
                onTerminal("hget", "evil:hash", evil),
                onTerminal("hgetall", "evil:hash"),
                onTerminal("smembers", "evil:set"),
                onTerminal("scan", "evil:"),
                onTerminal("keys", "evil:*"),
                onTerminal("watch", "evil:", "--from-start", "--count", "1")))
        .allSatisfy(text ->
            assertThat(text).isNotBlank().doesNotContain("\u001b]", "\u009b", "\u202e", "\ndel"));
  }

  @Test
  void pipesCarryTheExactBytes(@TempDir Path folder) throws IOException {
    byte[] none = new byte[0];
    byte[] binary = {0, -1, 27, 13, 10, -61};
    output(false, binary, "set", "bin", "--file", "-");
    assertThat(output(false, none, "get", "bin")).isEqualTo(binary);
    assertThat(onTerminal("get", "bin")).isEqualTo("$'\\x00\\xff\\x1b\\r\\n\\xc3'\n");

    Path file = Files.writeString(folder.resolve("value"), "\uFEFFü\u001b\r\n");
    cli("set", "bin", "--file", file.toString());
    assertThat(output(false, none, "get", "bin", "--raw")).isEqualTo(Files.readAllBytes(file));
    assertThat(output(false, none, "get", "bin")).asString(UTF_8).isEqualTo("\uFEFFü\u001b\r\n\n");
    cli("set", "bin", "-");
    assertThat(cli("get", "bin")).isEqualTo("-");
  }

  @Test
  void typedTextIsStoredAsItIs(@TempDir Path home) throws IOException {
    cli("set", "odd:\udcff it's", "completed");
    String typed =
        """
        set typed '{"a":"x\\"y\\n"}'
        get typed
        set typed C:\\temp\\new
        get typed
        set typed "Hello!!"
        get typed
        get odd:\t
        set typed M\uFFFDller
        EXIT
        """;

    assertThat(type(typed, home.resolve("history")).out())
        .startsWith(
            """
            ok
            {"a":"x\\"y\\n"}
            ok
            C:\\temp\\new
            ok
            Hello!!
            completed
            memdi: the line has bytes that are no text\
            """);
  }

  @Test
  void pastedLinesAreCommandsOfTheirOwn(@TempDir Path home) throws IOException {
    String pasted = "\u001b[200~sadd pasted a\n# it's a set\nsadd pasted 'b\nc'\u001b[201~\nexit\n";

    assertThat(type(pasted, home.resolve("history")).out()).isEqualTo("1\n1\n");
    assertThat(cli("smembers", "pasted")).isEqualTo("a\n$'b\\nc'");
  }

  @Test
  void filesFromWindowsAreReadOrRefusedWithTheCause(@TempDir Path folder) throws IOException {
    String commands = "set win a\r\nset win Müller\r\nget win\r\n";
    Charset western = Charset.forName("windows-1252");

    assertThat(script(("\uFEFF" + commands).getBytes(UTF_8)).out()).isEqualTo("ok\nok\nMüller\n");
    assertThat(script(commands.getBytes(UTF_16)).err())
        .contains("line 1 of standard input is not UTF-8");
    Ended refused = script(commands.getBytes(western));
    assertThat(refused.err()).contains("line 2 of standard input is not UTF-8");
    assertThat(refused.code()).isEqualTo(2);
    assertThat(cli("get", "win")).isEqualTo("a");

    String batch = "{\"operations\": [{\"op\": \"set\", \"key\": \"win\", \"value\": \"ü\"}]}";
    Path file = Files.writeString(folder.resolve("batch.json"), batch, western);
    assertThat(at(url, "batch", file.toString()).err()).contains(file + " is not UTF-8");
    cli("batch", Files.writeString(file, "\uFEFF" + batch).toString());
    assertThat(cli("get", "win")).isEqualTo("ü");
  }

  @Test
  void wordsOfRedisWork() throws IOException {
    cli("set", "help", "get");
    assertThat(cli("get", "help")).isEqualTo("get");
    assertThat(cli("ping")).isEqualTo("PONG");
    assertThat(cli("PUT", "redis:a", "b", "EX", "7200", "nx")).isEqualTo("ok");
    assertThat(cli("TTL", "redis:a")).matches("2h|1h59m\\d+s");
    assertThat(refused("set", "redis:a", "c", "nx")).contains("condition");
    assertThat(at(url, "set", "redis:a", "two", "words").err()).contains("in quotes");
    assertThat(at(url, "scan", "redis:*").err()).contains("this is a prefix");
    assertThat(at(url, "set", "memdi.requests.timeout", "9s").err()).contains("this set a key");
    assertThat(script("help\nHELP set\n".getBytes(UTF_8)).out())
        .contains("hgetall", "Changes the keyspace.", "--if-absent");
    assertThat(script("set a --file -\n".getBytes(UTF_8)).err()).contains("has the commands");
  }

  @Test
  void nodeIsNamedBeforeTheCommandForAllCommands() throws IOException {
    String dead = "http://127.0.0.1:" + Ports.free();

    assertThat(at(dead, "--at", url, "set", "early", "b").out()).isEqualTo("ok\n");
    assertThat(at(dead, "--at", url, "keyspace", "list").out()).contains("lists");
    assertThat(output(false, "get early".getBytes(UTF_8), "--at", dead))
        .asString(UTF_8)
        .contains(dead);
  }

  @Test
  void siblingsAreReadAndReplaced() throws IOException {
    String twice = "use lists\nset milk '1 l'\nset milk '2 l'\nget milk\n";
    assertThat(script(twice.getBytes(UTF_8)).err()).contains("get --all reads them");
    List<String> lines = cli("--keyspace", "lists", "get", "milk", "--all").lines().toList();
    assertThat(lines).hasSize(3).startsWith("value 2 l", "value 1 l");
    assertThat(cli("--keyspace", "lists", "ttl", "milk")).isEqualTo("it does not expire");

    String context = "--context=" + lines.getLast().substring("context ".length());
    cli("--keyspace", "lists", "set", "milk", "3 l", context);
    assertThat(cli("--keyspace", "lists", "get", "milk", "--all")).matches("value 3 l\ncontext .+");
  }

  @Test
  void keysAreSetReadAndDeleted() {
    assertThat(cli("set", "größe/1", "12 cm")).isEqualTo("ok");
    assertThat(cli("get", "größe/1")).isEqualTo("12 cm");
    assertThat(cli("del", "größe/1")).isEqualTo("ok");
    assertThat(refused("get", "größe/1")).isEqualTo("memdi: the key 'größe/1' does not exist");
    assertThat(refused("del", "größe/1")).isEqualTo("memdi: the key 'größe/1' does not exist");
  }

  @Test
  void conditionsHoldOrNothingIsDone() {
    String revision = cli("set", "owner", "alice", "--if-absent", "--json").replaceAll("\\D", "");
    assertThat(refused("set", "owner", "bob", "--if-absent")).contains("condition on key 'owner'");
    assertThat(refused("set", "owner", "bob", "--if-revision", "999")).contains("condition");
    cli("set", "owner", "bob", "--if-revision", revision);
    assertThat(cli("cas", "owner", "bob", "carol")).isEqualTo("carol");
    assertThat(refused("cas", "owner", "bob", "dave")).contains("condition");
  }

  @Test
  void numbersAndTextsGrow() {
    assertThat(cli("incr", "visits")).isEqualTo("1");
    assertThat(cli("incr", "visits", "41")).isEqualTo("42");
    assertThat(cli("incr", "--", "visits", "-2")).isEqualTo("40");
    assertThat(cli("append", "log", "one;")).isEqualTo("one;");
    assertThat(cli("append", "log", "two;")).isEqualTo("one;two;");
    assertThat(refused("incr", "log")).contains("integer");
  }

  @Test
  void keysAreListedWithWhatTheyHaveLeft() {
    cli("set", "list:1", "x".repeat(100), "--ttl", "2h");
    cli("set", "list:2", "a\nb", "--ttl", "", "--ack", ""); // a script's variables may be empty

    assertThat(cli("ttl", "list:1")).matches("2h|1h59m\\d+s");
    assertThat(cli("ttl", "list:2")).isEqualTo("it does not expire");
    assertThat(cli("count", "list:")).isEqualTo("2");
    List<String> lines = cli("scan", "list:").lines().toList();
    assertThat(lines).hasSize(3);
    assertThat(lines.get(1)).matches("list:1 +x{59}… +\\d+ +(2h|1h59m\\d+s)");
    assertThat(lines.get(2)).matches("list:2 +a\\?b +\\d+ +-");
    assertThat(cli("scan", "list:", "--limit", "1")).endsWith("longer prefix.");
  }

  @Test
  void keysWithSpacesAreListedInPages() {
    for (int i = 100; i < 205; i++) {
      cluster.keyValues(0).set(Key.utf8("my key " + i), Bytes.EMPTY).toCompletableFuture().join();
    }
    assertThat(cli("scan", "my key", "--limit", "1000").lines()).hasSize(106);
  }

  @Test
  void changesArePrintedAsTheyHappen() {
    cli("set", "watched:1", "a");
    cli("del", "watched:1");
    assertThat(cli("watch", "watched:", "--from-start", "--count", "2"))
        .isEqualTo("set watched:1 a\ndel watched:1");
  }

  @Test
  void linesOfAFileAreRunUntilOneFails() throws IOException {
    String commands = "# two\nset 'a b' \"c d\"\n\nget 'a b'\nget none\ndel 'a b'\n";
    Ended ended = script(commands.getBytes(UTF_8));

    assertThat(ended.code()).isEqualTo(1);
    assertThat(ended.out()).isEqualTo("ok\nc d\n");
    assertThat(ended.err())
        .isEqualTo(
            "memdi: the key 'none' does not exist\n"
                + "memdi: line 5 failed: what follows it was not run\n");
  }

  @Test
  @ResourceLock("System.in")
  void withoutATerminalItReadsStandardInput() {
    InputStream before = System.in;
    try {
      System.setIn(new ByteArrayInputStream("set piped yes\nget piped".getBytes(UTF_8)));
      assertThat(cli()).isEqualTo("ok\nyes");
      System.setIn(new ByteArrayInputStream("set piped '' \nscan piped".getBytes(UTF_8)));
      assertThat(cli()).matches("(?s)ok\n.*piped  -  .*");
      System.setIn(new ByteArrayInputStream("set piped".getBytes(UTF_8)));
      assertThat(at(url).err())
          .startsWith("memdi: Missing required parameter: 'VALUE'\nTry: set --help\n");
    } finally {
      System.setIn(before);
    }
  }

  @Test
  void aTerminalCompletesCommandsAndKeys(@TempDir Path home) throws Exception {
    cli("set", "complete:this", "yes");
    Path history = home.resolve(".memdi/history");
    Ended ended = type("ge\tcomplete:t\t\nuse none\nuse lists\ngett a\nexit\n", history);

    assertThat(ended.out().lines())
        .containsExactly(
            "yes",
            "memdi: there is no keyspace 'none' that you may use; there are: default, lists",
            "memdi: there is no command 'gett'",
            "Try: --help");
    assertThat(ended.err()).contains("default> ", "lists> ").doesNotContain("none> ");
    assertThat(history).content().contains("get complete:this");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
        .isEqualTo("rw-------");
  }

  @Test
  void aTerminalWorksWithoutAHomeDirectory(@TempDir Path folder) throws IOException {
    Path home = Files.createFile(folder.resolve("no-directory"));
    Ended ended = type("set homeless yes\nexit\n", home.resolve(".memdi/history"));

    assertThat(ended.out()).isEqualTo("ok\n");
    assertThat(ended.err()).contains("The history is not saved");
  }

  @Test
  void theExitCodeTellsWhetherAWriteMayHaveBeenDone() throws Exception {
    String dead = "http://127.0.0.1:" + Ports.free();
    assertThat(at(dead, "incr", "visits").code()).isEqualTo(1);

    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual().start(() -> hangUp(server));
      String deaf = "http://127.0.0.1:" + server.getLocalPort();
      assertThat(at(deaf, "incr", "visits").code()).isEqualTo(3);
      assertThat(at(deaf, "get", "visits").code()).isEqualTo(1);
    }
  }

  /** Reads a part of each request, and closes the connection. */
  private static void hangUp(ServerSocket server) {
    while (!server.isClosed()) {
      try (var connection = server.accept()) {
        var _ = connection.getInputStream().read();
      } catch (IOException e) {
        return; // the test is over
      }
    }
  }

  @Test
  void documentIsIndentedAndFilterIsDescribed() {
    String compact = "{\"ä\":[1.10,{}]}";
    String indented = "{\n  \"ä\": [\n    1.10,\n    {}\n  ]\n}";
    assertThat(cli("json.set", "j:doc", "$", compact)).isEqualTo("OK");
    assertThat(cli("get", "j:doc")).isEqualTo(indented);
    assertThat(cli("get", "j:doc", "--json")).isEqualTo(compact);
    assertThat(cli("json.get", "j:doc")).isEqualTo(compact);
    assertThat(onTerminal("json.get", "j:doc")).isEqualTo(indented + "\n");
    assertThat(onTerminal("json.get", "j:doc", "space", " ")).isEqualTo("{\"ä\": [1.10,{}]}\n");
    assertThat(refused("hgetall", "j:doc")).endsWith("; get reads it");

    assertThat(cli("bf.add", "j:filter", "a")).isEqualTo("true");
    assertThat(cli("get", "j:filter")).startsWith("Capacity: 100\n").contains("inserted: 1\n");
    assertThat(cli("keys", "j:*", "--type", "ReJSON-RL")).isEqualTo("j:doc");
  }

  @Test
  void indexIsListedAndQueried() {
    cli("ft.create", "bikes", "prefix", "1", "bike:", "schema", "price", "numeric");
    cli("hset", "bike:1", "price", "7");
    assertThat(cli("ft._list")).isEqualTo("1) bikes");
    assertThat(cli("ft.info", "bikes")).contains("percent_indexed");
    assertThat(cli("ft.search", "bikes", "@price:[0 500]"))
        .isEqualTo("1) 1\n2) bike:1\n3) 1) price\n   2) 7");
    cli("ft.dropindex", "bikes", "dd");
  }
}
