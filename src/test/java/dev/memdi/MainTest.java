package dev.memdi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Durability;
import dev.memdi.config.Settings;
import dev.memdi.durable.disk.Disk;
import dev.memdi.durable.disk.FileDisk;
import dev.memdi.node.startup.PreflightChecks;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Isolated("it looks at the whole JVM")
class MainTest {
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @AfterEach
  void forgetTheName() {
    System.clearProperty("memdi.node.name");
    ConfigFactory.invalidateCaches();
  }

  /** One at the root of the jar would decide how an application logs that embeds memdi. */
  @Test
  void onlyTheCommandDecidesHowIsLogged() throws Exception {
    Path classes = Path.of(Main.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    assertThat(classes.resolve("logback.xml")).doesNotExist();
    assertThat(classes.resolve("logback-test.xml")).doesNotExist();

    String before = System.clearProperty("logback.configurationFile");
    try {
      Main.configureLogging();
      String chosen = System.getProperty("logback.configurationFile");
      assertThat(Main.class.getClassLoader().getResource(chosen)).isNotNull();

      System.setProperty("logback.configurationFile", "own.xml");
      Main.configureLogging();
      assertThat(System.getProperty("logback.configurationFile")).isEqualTo("own.xml");
    } finally {
      System.clearProperty("logback.configurationFile");
      Optional.ofNullable(before)
          .ifPresent(own -> System.setProperty("logback.configurationFile", own));
    }
  }

  @Test
  void withoutArgumentsItPrintsItsUsage() {
    assertThat(run(config -> {})).isZero();
    assertThat(out.toString())
        .startsWith("A distributed in-memory key-value store.\nUsage: memdi")
        .contains("node ", "local ", "version ")
        .doesNotContain("rehearse");
  }

  /** A terminal of 80 columns would break longer lines inside of words. */
  @Test
  void everyHelpTextFitsATerminal() {
    List<String> helps = helps(Main.commandLine(_ -> {}));
    List<String> wide = helps(Main.commandLine(_ -> {}).setUsageHelpWidth(500));

    for (int i = 0; i < helps.size(); i++) {
      assertThat(helps.get(i).lines()).allMatch(line -> line.length() <= 80);
      assertThat(wide.get(i).split("\\s+")).containsExactly(helps.get(i).split("\\s+"));
    }
  }

  /** Of a command and all below it. */
  private static List<String> helps(CommandLine command) {
    return Stream.concat(
            Stream.of(command.getUsageMessage(CommandLine.Help.Ansi.OFF)),
            command.getSubcommands().values().stream().flatMap(below -> helps(below).stream()))
        .toList();
  }

  @Test
  void theVersionIsTheSameHoweverOneAsks() {
    run(config -> {}, "version");
    String version = out.toString();
    out.getBuffer().setLength(0);
    run(config -> {}, "--version");

    assertThat(version).startsWith("memdi ").contains("Java 25").isEqualTo(out.toString());
  }

  @Test
  void anUnknownCommandIsNamed() {
    assertThat(run(config -> {}, "nod")).isEqualTo(2);
    assertThat(err.toString()).contains("memdi: ", "'nod'", "Try: memdi --help");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          get greeting                | for keys, use: memdi cli get
          help get                    | for keys, use: memdi cli get
          set greeting hello          | to store a key, use: memdi cli set KEY VALUE
          set greeting hello --ttl 5s | to store a key, use: memdi cli set KEY VALUE
          STATUS                      | did you mean: memdi status
          keyspace lis                | did you mean: memdi keyspace list
          user help                   | did you mean: memdi help user
          start                       | use: memdi local; for one node: memdi node
          shell                       | did you mean: memdi cli
          lpush jobs a                | for keys, use: memdi cli lpush
          put a b                     | for keys, use: memdi cli put
          cli -p 1 get greeting       | no option '-p'; name a node's HTTP port, as in: --at
          cli -n 1 -h a -p 1 get k    | no option '-h'; name a node's HTTP port
          cli get greeting -p1        | no option '-p'; name a node's HTTP port
          status --port=1             | no option '--port'; name a node's HTTP port
          cli --tls ping              | set MEMDI_CA_FILE
          cli --scan --pattern a*     | use: memdi cli keys
          node --port 1               | use --resp HOST:PORT
          local -p 1                  | use --base-resp-port
          --at http://a version       | memdi version asks no node: leave out --at
          backup --at=a --from=b file | --from is another name for --at
          """)
  void commandAtTheWrongPlaceNamesTheRightOne(String typed, String advice) {
    assertThat(run(_ -> {}, typed.split(" "))).isEqualTo(2);
    assertThat(err.toString()).contains(advice);
  }

  @Test
  void passwordInAnOptionOfRedisCliIsNotRepeated() {
    assertThat(run(_ -> {}, "status", "-a", "s3cret")).isEqualTo(2);
    assertThat(err.toString()).contains("MEMDI_SECRET").doesNotContain("s3cret");
  }

  @Test
  void everyCommandIsInAGroupOfTheHelp() {
    assertThat(run(_ -> {}, "--help")).isZero();
    String[] parts = out.toString().split("Other commands:");
    assertThat(parts[0]).containsSubsequence("Start and use:\n  local ", "Inspect:\n  status ");
    assertThat(parts[1].lines().filter(line -> line.matches("  \\w.*")))
        .extracting(line -> line.strip().replaceFirst(" .*", ""))
        .containsExactly("help", "version");

    assertThat(run(_ -> {}, "cli", "-h", "get")).isZero();
    assertThat(out.toString()).contains("Keys:\n  get ");
  }

  @Test
  void portOfAnotherProtocolIsNamed() throws Exception {
    try (ServerSocket redis = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> {
        try (Socket client = redis.accept()) {
          client.getOutputStream().write("-ERR unknown command\r\n".getBytes(UTF_8));
          client.shutdownOutput();
          client.getInputStream().readAllBytes();
        } catch (IOException e) {
          // the client has reset the connection
        }
      });
      String address = "127.0.0.1:" + redis.getLocalPort();

      assertThat(run(_ -> {}, "status", "--at", address)).isEqualTo(1);
      assertThat(err.toString()).contains(address + " does not speak HTTP: name a node's HTTP");
    }
  }

  @Test
  void helpFindsASubcommandOfASubcommand() {
    assertThat(run(_ -> {}, "help", "keyspace", "create")).isZero();
    assertThat(out.toString()).contains("Usage: memdi keyspace create");
  }

  @Test
  void nodeMayBeNamedBeforeTheCommand() {
    String url = "http://127.0.0.1:" + Ports.free();

    assertThat(run(_ -> {}, "--at", url, "keyspace", "list")).isEqualTo(1);
    assertThat(run(_ -> {}, "keyspace", "--at", url, "list")).isEqualTo(1);

    assertThat(err.toString().lines())
        .hasSize(2)
        .allMatch(line -> line.startsWith("memdi: " + url + "/: cannot connect"));
  }

  @Test
  void everyProblemOfTheConfigurationIsALine() {
    int exitCode =
        run(Settings::from, "node", "--http=127.0.0.1:x", "--seeds=a", "--set=memdi.raft.leese=1s");

    assertThat(exitCode).isEqualTo(2);
    assertThat(err.toString().lines())
        .hasSize(3)
        .allMatch(line -> line.startsWith("memdi: memdi."))
        .anyMatch(line -> line.endsWith("got \"x\" (--http)"))
        .anyMatch(line -> line.endsWith("got [\"a\"] (--seeds)"))
        .anyMatch(line -> line.endsWith("did you mean memdi.raft.lease? (--set memdi.raft.leese)"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --name=a                                              | data/a              | SYNC
          --cluster=127.0.0.1:7                                 | data/127.0.0.1:7    | SYNC
          --name=a --durability=async                           | data/a              | ASYNC
          --name=a --durability=memory                          | ''                  | MEMORY
          --set=memdi.node.data=elsewhere                       | elsewhere           | SYNC
          --data=given --set=memdi.cluster.durability=async     | given               | ASYNC
          --set=memdi.keyspaces=[{name=default,durability=memory}] | ''               | MEMORY
          --set=memdi.node={journal=j,snapshot-store=s}         | ''                  | SYNC
          --name=a --set=memdi.node.holds-data=off --seeds=b:1  | data/a              | SYNC
          --name=a --durability=memory --set=memdi.keyspaces=[{name=default},{name=b,durability=sync}] | data/a | MEMORY
          """)
  void nodeKeepsItsDataOnDiskUnlessMemoryIsChosen(
      String options, String directory, Durability durability) {
    List<Settings> started = new ArrayList<>();

    int exitCode =
        run(config -> started.add(Settings.from(config)), ("node " + options).split(" "));

    assertThat(exitCode).as(err.toString()).isZero();
    assertThat(started.getFirst().node().storage().data()).isEqualTo(directory);
    assertThat(started.getFirst().cluster().keyspaces().byDefault().durability())
        .isEqualTo(durability);
  }

  @Test
  void directoryThatCannotBeCreatedNamesBothChoices(@TempDir Path directory) throws Exception {
    Path data = Files.createFile(directory.resolve("data")).resolve("a");

    assertThat(check("--http=127.0.0.1:0", "--cluster=127.0.0.1:0", "--name=a", "--data=" + data))
        .isEqualTo(1);

    assertThat(err.toString()).contains("(--data)", "set memdi.cluster.durability = memory");
  }

  @Test
  void aTakenPortIsALine() {
    int exitCode =
        run(
            config -> {
              throw new IllegalStateException(
                  "no edge", new BindException("[/127.0.0.1:3001] Address already in use"));
            },
            "node");

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString().lines())
        .containsExactly("memdi: cannot listen: [/127.0.0.1:3001] Address already in use");
  }

  /** Pekko's exception when it could not listen in time. */
  @Test
  void startThatTakesTooLongIsALine() {
    int exitCode =
        run(
            config -> {
              throw new IllegalStateException(
                  new TimeoutException("Future timed out after [30000 milliseconds]"));
            },
            "node");

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString().lines())
        .singleElement()
        .asString()
        .startsWith("memdi: the node did not start in time")
        .contains("30000 milliseconds");
  }

  @Test
  void aPortThatIsTakenIsALineBeforeTheNodeBegins() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = "127.0.0.1:" + taken.getLocalPort();

      assertThat(check("--http=" + port, "--cluster=127.0.0.1:0", "--name=a")).isEqualTo(1);
      assertThat(err.toString().lines())
          .containsExactly(
              "memdi: cannot listen at "
                  + port
                  + ": the port is in use; stop the process that uses it, or choose another port"
                  + " (memdi.node.http, --http)");
    }
  }

  @Test
  void aPortThatIsGivenTwiceIsALine() {
    String port = "127.0.0.1:" + Ports.free();

    assertThat(check("--http=" + port, "--cluster=" + port)).isEqualTo(1);
    assertThat(err.toString().lines())
        .containsExactly(
            "memdi: cannot listen at "
                + port
                + ": the same address is set for memdi.node.http, --http (memdi.cluster,"
                + " --cluster)");
  }

  @Test
  void aHostThatIsNotThisMachinesIsALine() {
    String noName = "x".repeat(64); // too long to be asked for
    assertThat(
            check(
                "--http=" + noName + ":0",
                "--cluster=192.0.2.1:0",
                "--name=a",
                "--set=memdi.access.anonymous=none"))
        .isEqualTo(1);
    assertThat(err.toString().lines())
        .containsExactly(
            "memdi: cannot listen at "
                + noName
                + ":0: the host name cannot be resolved (memdi.node.http, --http)",
            "memdi: cannot listen at 192.0.2.1:0: this machine does not have that address"
                + " (memdi.cluster, --cluster)");
  }

  @Test
  void aDataDirectoryThatCanNotBeOneIsALine(@TempDir Path directory) throws Exception {
    Path file = Files.createFile(directory.resolve("file"));

    String[] free = {"--http=127.0.0.1:0", "--cluster=127.0.0.1:0", "--name=a", "--data=" + file};
    assertThat(check(free)).isEqualTo(1);
    assertThat(err.toString().lines())
        .containsExactly(
            "memdi: memdi.node.data = %s: %s is a file, not a directory;".formatted(file, file)
                + " choose another directory (--data)");
  }

  @Test
  void eachProblemOfTheFileOfUsersIsALine(@TempDir Path directory) throws Exception {
    Path users = Files.writeString(directory.resolve("users.conf"), "users.ada.roles = [boss, x]");

    assertThat(
            check(
                "--cluster=127.0.0.1:0",
                "--name=a",
                "--http=127.0.0.1:0",
                "--set=memdi.access.file=" + users))
        .isEqualTo(2);
    assertThat(err.toString().lines())
        .hasSize(2)
        .allMatch(line -> line.startsWith("memdi: " + users + ": 1: users.ada.roles: "));
  }

  @Test
  void aPortThatOthersReachNeedsUsersOrTheLineThatTheErrorNames(@TempDir Path directory)
      throws Exception {
    String cluster = "--cluster=127.0.0.1:0";
    assertThat(check(cluster, "--name=a", "--http=127.0.0.1:0")).isZero();
    assertThat(check(cluster, "--name=a", "--http=0.0.0.0:0")).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("memdi: memdi.node.http.host = 0.0.0.0: ")
        .contains("memdi.access.anonymous = admin", "memdi.access.anonymous = none");

    Path users = Files.writeString(directory.resolve("users.conf"), "users.ada.roles = [admin]");
    for (String line : List.of("file=" + users, "anonymous=admin", "anonymous=none")) {
      assertThat(check(cluster, "--name=a", "--http=0.0.0.0:0", "--set=memdi.access." + line))
          .isZero();
    }
  }

  @Test
  void theSettingThatOnceRequiredUsersStillLoadsAndOpensNothing() {
    String cluster = "--cluster=127.0.0.1:0";
    for (String old :
        List.of("--set=memdi.access.required=on", "--set=memdi.access.required=off")) {
      assertThat(check(cluster, "--name=a", "--http=127.0.0.1:0", old)).isZero();
      assertThat(check(cluster, "--name=a", "--http=0.0.0.0:0", old)).isEqualTo(1);
    }
  }

  @Test
  void aFileThatCanNotBeReadOrWrittenIsALine() {
    int exitCode =
        run(
            _ -> {
              throw new UncheckedIOException(new AccessDeniedException("data/lock"));
            },
            "node");

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString())
        .startsWith("memdi: data/lock: ")
        .contains(": permission denied for user ")
        .hasLineCount(1);
  }

  @Test
  void checkOfANewNodeStartsAndCreatesNothing(@TempDir Path directory) {
    int exitCode =
        checkOnly(
            "--data=" + directory.resolve("data"),
            "--set=memdi.access.create-admin=on",
            "--set=memdi.access.file=" + directory.resolve("users.conf"),
            "--set=memdi.requests.timeout=9");

    assertThat(exitCode).as(err.toString()).isZero();
    assertThat(out.toString())
        .startsWith("warning: memdi.requests.timeout = 9: has no unit")
        .endsWith("The configuration of node a is valid.\n");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void checkAcceptsThePortAndTheLockOfTheRunningNode(@TempDir Path data) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Disk _ = FileDisk.open(data)) {
      Files.writeString(data.resolve("memdi.properties"), "node=a\nformat=2\n");
      String resp = "127.0.0.1:" + taken.getLocalPort();

      assertThat(checkOnly("--data=" + data, "--resp=" + resp)).as(err.toString()).isZero();
      assertThat(out.toString()).contains("warning: " + resp + " is in use");
      assertThat(checkOnly("--data=" + data, "--grpc=" + resp)).as(err.toString()).isZero();
      assertThat(out.toString()).contains("in use, perhaps by this node (memdi.node.grpc, --grpc)");
      assertThat(data.resolve("memdi.properties")).hasContent("node=a\nformat=2\n");
    }
  }

  @Test
  void checkWarnsOfDataThatTheNodeWouldNotUse(@TempDir Path data) throws Exception {
    Files.writeString(data.resolve("memdi.properties"), "node=a\nformat=2\n");
    Files.writeString(data.resolve("leaderless-keyspaces.txt"), "carts\nlikes");
    String keyspaces = "[{name=default},{name=likes,mode=leaderless,durability=sync}]";

    assertThat(checkOnly("--data=" + data, "--set=memdi.keyspaces=" + keyspaces)).isZero();
    assertThat(checkOnly("--data=" + data, "--durability=memory")).isZero();

    assertThat(out.toString().lines().filter(line -> line.startsWith("warning: ")))
        .satisfiesExactly(
            line -> assertThat(line).contains("keyspace carts has data on disk"),
            line -> assertThat(line).contains(data + " holds data, but no keyspace"));
  }

  @Test
  void checkWarnsOfADamagedIdentityAndOfTheSettingForRestores(@TempDir Path data) throws Exception {
    Files.writeString(data.resolve("memdi.properties"), "node=a\nformat=2\n");
    Files.writeString(data.resolve("identity"), "version 1/1\nchecksum 0\n");

    assertThat(checkOnly("--data=" + data, "--set=memdi.node.restored=on")).isZero();

    assertThat(out.toString())
        .contains("warning: the identity of this node's data is damaged")
        .contains("warning: memdi.node.restored is on");
  }

  @Test
  void checkNamesTheProblemsOfAllFilesAtOnce(@TempDir Path data) throws Exception {
    Files.writeString(data.resolve("memdi.properties"), "node=b\nformat=2\n");
    Path users = Files.writeString(data.resolve("users.conf"), "users.ada.roles = [boss]");
    Path none = data.resolve("none.pem");

    int exitCode =
        checkOnly(
            "--data=" + data,
            "--set=memdi.access.file=" + users,
            "--set=memdi.tls={cert-file=%1$s,key-file=%1$s,ca-file=%1$s}".formatted(none));

    assertThat(exitCode).isEqualTo(1);
    assertThat(out.toString()).isEmpty();
    assertThat(err.toString().lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("holds the data of node 'b', not of 'a'"),
            line -> assertThat(line).contains(none.toString(), "no such file"),
            line -> assertThat(line).contains("there is no role boss"));
  }

  private int checkOnly(String... options) {
    Stream<String> node =
        Stream.of("node", "--check", "--name=a", "--http=127.0.0.1:0", "--cluster=127.0.0.1:0");
    return run(
        _ -> fail("a node was started"),
        Stream.concat(node, Stream.of(options)).toArray(String[]::new));
  }

  /** As a server does that is about to start. */
  private int check(String... options) {
    String[] node = Stream.concat(Stream.of("node"), Stream.of(options)).toArray(String[]::new);
    return run(PreflightChecks::check, node);
  }

  @Test
  void anythingElseIsABugAndComesWithItsTrace() {
    int exitCode =
        run(
            config -> {
              throw new IllegalStateException("impossible");
            },
            "node");

    assertThat(exitCode).isEqualTo(1);
    assertThat(err.toString()).contains("IllegalStateException: impossible", "\tat dev.memdi");
  }

  /** Starts a node, or rather not. */
  private interface Start {
    void start(Config config);
  }

  private int run(Start start, String... args) {
    return Main.commandLine(start::start, args)
        .setOut(new PrintWriter(out, true))
        .setErr(new PrintWriter(err, true))
        .execute(args);
  }
}
