package dev.memdi.cli.migration;

import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterCa;
import dev.memdi.cli.client.CommandEnvironment;
import dev.memdi.cli.client.NodeSignIn;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.tls.OutgoingTls;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code memdi import}: copies the keys of Redis or Valkey into a running cluster. */
@Command(
    name = "import",
    description = {
      "Copies the keys and functions of Redis or Valkey into a running cluster, with their TTLs and databases.",
      "",
      "A file is checked before the first key is written. A server is copied and then followed. When memdi has caught up, stop the writes to Redis, and press Ctrl-C. No key expires in memdi until then. An interrupted import can be run again.",
      "",
      "Set REDISCLI_AUTH in the environment to the password of Redis.",
      "",
      NodeSignIn.HELP + " An import takes the roles writer and operator.",
      "",
      ClusterCa.HELP
    },
    footer = {
      "",
      "Exit codes: 0 memdi has all keys, 1 it lacks some, 2 the command line is wrong.",
      "",
      "  memdi import dump.rdb",
      "  memdi import --check appendonlydir",
      "  memdi import redis://127.0.0.1:6379"
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class ImportCommand implements Callable<Integer> {
  private static final Pattern URL =
      Pattern.compile("redis(s)?://(?:(?:([^:]*):)?(.*)@)?(\\[[^]]+]|[^:/@]+)(?::(\\d{1,5}))?/?");

  @Spec private CommandSpec spec;

  @Mixin private NodesOption at = new NodesOption();

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace that gets the keys (default: default).")
  private String keyspace = Keyspace.DEFAULT;

  @Option(names = "--check", description = "Read the source and count its keys. Write nothing.")
  private boolean check;

  @Option(names = "--replace", description = "Delete all keys and functions of the keyspace first.")
  private boolean replace;

  @Option(
      names = "--into-existing",
      description =
          "Add an RDB file to a keyspace that has keys. Those in the file are overwritten.")
  private boolean intoExisting;

  @Option(
      names = "--start-ttls",
      description = "Without SOURCE: keep the keys of an unfinished import, and let them expire.")
  private boolean startTtls;

  @Option(
      names = "--until-idle",
      paramLabel = "SECONDS",
      description = "End without Ctrl-C, when Redis has had no write for that many seconds.")
  private Optional<Integer> untilIdle = Optional.empty();

  @Option(
      names = "--redis-ca",
      paramLabel = "FILE",
      description = "With rediss://: the certificate of the CA of Redis.")
  private Optional<Path> ca = Optional.empty();

  @Option(
      names = "--redis-cert",
      paramLabel = "FILE",
      description = "With rediss://: a client certificate.")
  private Optional<Path> certificate = Optional.empty();

  @Option(names = "--redis-key", paramLabel = "FILE", description = "The key of that certificate.")
  private Optional<Path> key = Optional.empty();

  @Parameters(
      paramLabel = "SOURCE",
      arity = "0..1",
      converter = NotEmpty.class,
      description =
          "An RDB file, an append-only file or directory, or redis://[USER[:PASSWORD]@]HOST[:PORT]; rediss:// for TLS.")
  private String source = "";

  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();

  @Override
  public Integer call() throws InterruptedException {
    boolean isServer = source.contains("://");
    require(source.isEmpty() == startTtls, "give either a SOURCE or --start-ttls");
    require(
        Stream.of(check, replace, intoExisting, startTtls).filter(it -> it).count() < 2,
        "give only one of --check, --replace, --into-existing and --start-ttls");
    require(
        !isServer || !intoExisting,
        "--into-existing needs an RDB file, which redis-cli --rdb fetches");
    require(
        untilIdle.isEmpty() || (isServer && untilIdle.get() >= 0),
        "--until-idle needs a server, and 0 or more seconds");
    require(
        source.startsWith("rediss://") || (ca.isEmpty() && certificate.isEmpty()),
        "certificates need a URL with rediss://");
    require(key.isEmpty() || certificate.isPresent(), "--redis-key needs --redis-cert");
    ProgressPrinter progress =
        new ProgressPrinter(TerminalText.guarded(spec.commandLine().getErr()));
    try {
      if (startTtls) {
        ImportTarget target = target("", progress);
        target.end(); // stops an import that still runs
        target.startExpiry();
        print("the keys of keyspace %s have their real TTLs".formatted(keyspace));
      } else if (isServer) {
        importServer(server(), progress);
      } else {
        importFiles(Path.of(source), progress);
      }
      exitCode.complete(ExitCode.OK);
    } catch (NoSuchFileException e) {
      progress.print("memdi: no such file: " + e.getFile());
    } catch (IOException | ImportException e) {
      progress.print("memdi: " + e.getMessage());
    } finally {
      exitCode.complete(ExitCode.SOFTWARE);
    }
    return exitCode.join();
  }

  private void importFiles(Path path, ProgressPrinter progress) throws IOException {
    RedisFiles files = RedisFiles.at(path);
    ImportTarget target = target(path.toRealPath().toString(), progress);
    CommandReplay checked = new CommandReplay(new ImportTarget() {}, false);
    files
        .read(checked, "checking", progress)
        .ifPresent(it -> progress.print("memdi: warning: " + it));
    print("%s: readable; %s".formatted(path, amount(checked)));
    if (check) {
      return;
    } else if (intoExisting && checked.writes() > 0) {
      throw new ImportException(
          "%s has commands, which would mix with existing keys: --into-existing needs an RDB file"
              .formatted(path));
    }
    target.begin();
    CommandReplay replay = new CommandReplay(target, checked.writes() > 0);
    var _ = files.read(replay, "importing", progress);
    replay.startExpiry();
    target.end();
    print("imported %s into keyspace %s".formatted(amount(replay), keyspace));
  }

  private void importServer(RedisConnection.Server server, ProgressPrinter progress)
      throws InterruptedException {
    ImportTarget target = target(server.toString(), progress);
    try {
      try (RedisConnection first = RedisConnection.open(server)) {
        if (first.info("server").containsKey("memdi_version")) { // it may be the target itself
          throw new ImportException(
              server + " is a node of memdi: copy its keys with memdi backup and memdi restore");
        } else if ("1".equals(first.info("cluster").get("cluster_enabled"))) {
          progress.print(
              "memdi: warning: this is one node of a Redis Cluster, with a part of its keys");
        }
      }
      try {
        follow(server, target, progress);
      } catch (RedisFollower.ForbiddenException e) {
        progress.print(
            "memdi: warning: Redis refuses PSYNC (%s). Copying with SCAN and DUMP: writes from now on may be missed, so stop them first"
                .formatted(e.getMessage()));
        try (RedisConnection connection = RedisConnection.open(server)) {
          target.begin();
          long keys = connection.scan(new CommandReplay(target, false), progress);
          target.end();
          print(
              "%s %s. %s"
                  .formatted(
                      check ? "read" : "imported",
                      ProgressPrinter.keys(keys),
                      check
                          ? "All are readable"
                          : "Clients can switch to memdi if none has written since the import began"));
        }
      }
    } catch (IOException e) {
      String why = String.valueOf(e.getMessage());
      throw new ImportException(
          "%s: %s"
              .formatted(
                  server,
                  e instanceof SSLException
                      ? "no secure connection: " + why + "; see --redis-ca and --redis-cert"
                      : why.matches("(NOAUTH|WRONGPASS) .*")
                          ? why + " Set REDISCLI_AUTH to the password"
                          : NodeUrl.reason(e)));
    }
  }

  private void follow(RedisConnection.Server server, ImportTarget target, ProgressPrinter progress)
      throws IOException, InterruptedException {
    RedisFollower follower =
        new RedisFollower(
            server,
            target,
            (check ? Optional.of(0) : untilIdle).map(Duration::ofSeconds),
            progress);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              if (!exitCode.isDone() && follower.askToEnd()) {
                Runtime.getRuntime().halt(exitCode.join());
              }
            }));
    boolean isComplete = follower.run();
    if (check) {
      print("%s: readable; %s".formatted(server, amount(follower.replay())));
    } else if (isComplete) {
      target.end();
      print(
          "imported %s into keyspace %s. Clients can switch to memdi now"
              .formatted(amount(follower.replay()), keyspace));
    } else {
      throw new ImportException(
          "clients still write to Redis, and memdi lacks their writes from now on. Run the import again, and stop them before it ends");
    }
  }

  private ImportTarget target(String name, ProgressPrinter progress) {
    if (check) {
      return new ImportTarget() {};
    }
    NodesOption.Nodes nodes = at.nodes();
    try {
      var existing =
          replace
              ? ImportedKeyspace.Existing.DELETED
              : intoExisting ? ImportedKeyspace.Existing.KEPT : ImportedKeyspace.Existing.REFUSED;
      return new ImportedKeyspace(
          RemoteKeyspace.find(nodes.client(), keyspace), name, existing, progress);
    } catch (IOException e) {
      throw new ImportException("%s: %s".formatted(nodes, NodeUrl.reason(e)));
    }
  }

  /** The messages quote nothing of the URL, which may have a password. */
  private RedisConnection.Server server() throws IOException {
    Matcher url = URL.matcher(source);
    require(
        url.matches() && (url.group(5) == null || Integer.parseInt(url.group(5)) < 65_536),
        "a server is redis://[USER[:PASSWORD]@]HOST[:PORT] or rediss://…, without a database: all are copied");
    require(!source.matches(".*%(?!\\p{XDigit}{2}).*"), "write a % in the URL as %25");
    boolean hasPassword = url.group(2) != null;
    String user = NodeUrl.decode(Objects.toString(url.group(hasPassword ? 2 : 3), ""));
    String password =
        hasPassword
            ? NodeUrl.decode(url.group(3))
            : CommandEnvironment.of(spec).variables().getOrDefault("REDISCLI_AUTH", "");
    return new RedisConnection.Server(
        url.group(4),
        Integer.parseInt(Objects.toString(url.group(5), "6379")),
        url.group(1) == null ? Optional.empty() : Optional.of(OutgoingTls.of(ca, certificate, key)),
        user.isEmpty()
            ? CommandReplay.words(password.isEmpty() ? List.of() : password)
            : CommandReplay.words(user, password));
  }

  /** As in {@code 12 keys and 3 commands}. */
  static String amount(CommandReplay replay) {
    long writes = replay.writes();
    return ProgressPrinter.keys(replay.keys())
        + (writes == 0 ? "" : " and " + writes + (writes == 1 ? " command" : " commands"));
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }

  private void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), otherwise);
    }
  }
}
