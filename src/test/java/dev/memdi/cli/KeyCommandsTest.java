package dev.memdi.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.Ports;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.testkit.MemdiTestKit;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringReader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jline.terminal.impl.LineDisciplineTerminal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code memdi cli}, against a node. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class KeyCommandsTest {
  private MemdiTestKit cluster;
  private String url = "";

  @BeforeAll
  void start() throws Exception {
    cluster = MemdiTestKit.start(1, ConfigFactory.parseString("memdi.cluster.shards = 2"));
    url = HttpOf.url(cluster.node(0));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static Ended at(String url, String... words) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        CliCommand.create(Map.of("MEMDI_URL", url))
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(err, true))
            .execute(words);
    return new Ended(code, out.toString(), err.toString());
  }

  private String cli(String... words) {
    Ended ended = at(url, words);
    assertThat(ended.err()).isEmpty();
    assertThat(ended.code()).isZero();
    return ended.out().strip();
  }

  private String refused(String... words) {
    Ended ended = at(url, words);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.code()).isEqualTo(1);
    return ended.err().strip();
  }

  @Test
  void hashIsNamedAndLeftOutOfLists() {
    Element field = new Element(Bytes.utf8("f"), Bytes.utf8("v"));
    ElementEdit put = new ElementEdit.Put(List.of(field), true);
    Step step = new Step.Alter(Key.utf8("hash:1"), CollectionType.HASH, put);
    assertThat(
            cluster
                .keyValues(0)
                .execute(new Operation.Steps(List.of(), List.of(step)))
                .toCompletableFuture()
                .join())
        .isInstanceOf(Outcome.Done.class);

    assertThat(refused("get", "hash:1"))
        .contains("holds a hash; the Redis command HGETALL reads it");
    assertThat(refused("incr", "hash:1")).contains("holds a hash");
    assertThat(cli("scan", "hash:")).doesNotContain("hash:1");
    assertThat(cli("count", "hash:")).isEqualTo("1");
    assertThat(cli("del", "hash:1")).isEqualTo("ok");
  }

  @Test
  void keysAreSetReadAndDeleted() {
    assertThat(cli("set", "größe/1", "12 cm")).isEqualTo("ok");
    assertThat(cli("get", "größe/1")).isEqualTo("12 cm");
    assertThat(cli("del", "größe/1")).isEqualTo("ok");
    assertThat(refused("get", "größe/1")).isEqualTo("memdi: the key 'größe/1' does not exist");
    assertThat(refused("del", "größe/1"))
        .isEqualTo("memdi: the key '0x6772c3b6c39f652f31' does not exist");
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
    cli("set", "list:2", "a\nb");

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
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    Repl repl =
        new Repl(
            new TreeMap<>(Map.of("MEMDI_URL", url)),
            new PrintWriter(out, true),
            new PrintWriter(err, true));
    String commands = "# two\nset 'a b' \"c d\"\n\nget 'a b'\nget none\ndel 'a b'\n";

    assertThat(repl.run(new BufferedReader(new StringReader(commands)))).isEqualTo(1);
    assertThat(out.toString()).isEqualTo("ok\nc d\n");
    assertThat(err.toString())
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
    ByteArrayOutputStream shown = new ByteArrayOutputStream();
    StringWriter out = new StringWriter();
    byte[] typed = "ge\tcomplete:t\t\nuse none\nget a\ngett a\nexit\n".getBytes(UTF_8);
    Path history = home.resolve(".memdi/history");
    try (LineDisciplineTerminal terminal =
        new LineDisciplineTerminal("test", "ansi", shown, UTF_8)) {
      terminal.processInputBytes(typed);
      new Repl(
              new TreeMap<>(Map.of("MEMDI_URL", url)),
              new PrintWriter(out, true),
              new PrintWriter(out, true))
          .run(terminal, history);
    }

    assertThat(out.toString().lines())
        .containsExactly(
            "yes",
            "memdi: there is no keyspace 'none'",
            "memdi: there is no command 'gett'",
            "Try: --help");
    assertThat(shown.toString(UTF_8)).contains("default> ", "none> ");
    assertThat(history).content().contains("get complete:this");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
        .isEqualTo("rw-------");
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
}
