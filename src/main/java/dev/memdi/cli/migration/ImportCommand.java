package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.admin.json.Endpoint;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.cli.client.ClusterTls;
import dev.memdi.cli.client.KeyspaceGrowth;
import dev.memdi.cli.client.NodeAuthentication;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.client.RemoteCommand;
import dev.memdi.cli.migration.RedisConnection.Server;
import dev.memdi.cli.terminal.NotEmpty;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.cli.terminal.TerminalText;
import dev.memdi.config.RedisConfText;
import dev.memdi.tls.OutgoingTls;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code memdi import}: copies the keys of Redis or Valkey into a running cluster. */
@Command(
    name = "import",
    description = {
      "Copies the keys and functions of Redis or Valkey into a running cluster, with their TTLs and databases.",
      "",
      "The source is checked before memdi is changed. A server is then copied and followed. It may be a Sentinel, or any node of a Redis Cluster. When memdi has caught up, stop the writes to Redis, and press Ctrl-C. No key expires in memdi until then. At the end all keys are compared. An interrupted import can be run again.",
      "",
      "With --settings, it translates the settings and users of a server, a redis.conf or an ACL file instead. That needs no cluster until you add --apply.",
      "",
      "Set REDISCLI_AUTH in the environment to the password of Redis, and SENTINEL_AUTH if a Sentinel has another one.",
      "",
      NodeAuthentication.HELP + " An import takes the roles writer and operator.",
      "",
      ClusterTls.HELP
    },
    footer = {
      "",
      "Exit codes: 0 memdi has all keys, 1 it may lack some or differ (or a setting was not applied), 2 the command line is wrong.",
      "",
      "  memdi import dump.rdb",
      "  memdi import --check appendonlydir",
      "  memdi import redis://127.0.0.1:6379",
      "  memdi import --settings /etc/redis/redis.conf"
    })
public final class ImportCommand extends RemoteCommand {
  private static final Pattern URL =
      Pattern.compile(
          "redis(s)?://(?:(?:([^:]*):)?(.*)@)?(\\[[^]]+]|[^:/@]+)(?::(\\d{1,5}))?(?:/(\\d|1[0-5])?)?");

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "The keyspace that gets the keys (default: default).")
  private String keyspace = Keyspace.DEFAULT;

  @Option(
      names = "--check",
      description = "Read the source, and list the keys that memdi cannot take. Write nothing.")
  private boolean check;

  @Option(
      names = "--replace",
      description =
          "Delete all keys and functions of the keyspace first; only the keys of DATABASE if the URL has one.")
  private boolean replace;

  @Option(
      names = "--into-existing",
      description =
          "Add an RDB file to a keyspace that has keys. Those in the file are overwritten.")
  private boolean intoExisting;

  @Option(
      names = UnsupportedKeys.OPTION,
      description =
          "Leave out the keys of types that memdi cannot read, such as time series and Redis' Bloom filters.")
  private boolean skipUnsupported;

  @Option(
      names = "--start-ttls",
      description = "Without SOURCE: keep the keys of an unfinished import, and let them expire.")
  private boolean startTtls;

  @Option(
      names = "--settings",
      description = "Copy no keys. Print the memdi form of the settings and users of SOURCE.")
  private boolean settings;

  @Option(
      names = "--apply",
      description =
          "With --settings: give the cluster the live settings, and the users with their passwords. Takes the role admin.")
  private boolean apply;

  @Option(
      names = "--write-config",
      paramLabel = "FILE",
      description = "With --settings: write the other settings into a new configuration file.")
  private Optional<Path> configFile = Optional.empty();

  @Option(
      names = "--acl-file",
      paramLabel = "FILE",
      description = "With --settings: read the users from this file, not from aclfile or ACL LIST.")
  private Optional<Path> aclFile = Optional.empty();

  @Option(
      names = "--until-idle",
      paramLabel = "SECONDS",
      description = "End without Ctrl-C, when Redis has had no write for that many seconds.")
  private Optional<Integer> untilIdle = Optional.empty();

  @Option(
      names = "--primary",
      paramLabel = "NAME",
      description = "With a Sentinel that watches several primaries: the one to copy.")
  private Optional<String> primary = Optional.empty();

  @Option(
      names = "--allow-eviction",
      description = "Continue if Redis is so full that it evicts keys, or may refuse writes.")
  private boolean allowEviction;

  @Option(
      names = "--redis-name",
      paramLabel = "HOST",
      description = "With rediss://: the name in the certificate of Redis, if the URL has another.")
  private Optional<String> tlsName = Optional.empty();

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
          "An RDB file, an append-only file or directory, or redis://[USER[:PASSWORD]@]HOST[:PORT] with an optional /DATABASE; rediss:// for TLS. With --settings: such a URL, the configuration file of a server or a Sentinel, or an ACL file.")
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
        source.startsWith("rediss://")
            || (ca.isEmpty() && certificate.isEmpty() && tlsName.isEmpty()),
        "certificates need a URL with rediss://");
    require(
        isServer || (primary.isEmpty() && !allowEviction),
        "--primary and --allow-eviction need a server");
    require(
        settings || (!apply && configFile.isEmpty() && aclFile.isEmpty()),
        "--apply, --write-config and --acl-file need --settings");
    require(
        !settings
            || !(check
                || replace
                || intoExisting
                || startTtls
                || skipUnsupported
                || allowEviction
                || untilIdle.isPresent()),
        "--settings copies no keys: leave out the options for keys. Without --apply it only checks");
    require(key.isEmpty() || certificate.isPresent(), "--redis-key needs --redis-cert");
    ProgressPrinter progress =
        new ProgressPrinter(TerminalText.guarded(spec.commandLine().getErr()));
    try {
      if (startTtls) {
        ImportedKeyspace target = target("", KeyScope.ALL, progress);
        target.endAll();
        target.startExpiry();
        print("the keys of keyspace %s have their real TTLs".formatted(keyspace));
      } else if (settings) {
        importSettings(isServer);
      } else if (isServer) {
        importServer(progress);
      } else {
        importFiles(Path.of(source), progress);
      }
      exitCode.complete(ExitCode.OK);
    } catch (NoSuchFileException e) {
      progress.print("memdi: no such file: " + e.getFile());
    } catch (AccessDeniedException e) {
      progress.print("memdi: permission denied: " + e.getFile());
    } catch (IOException | ImportException e) {
      progress.print("memdi: " + e.getMessage());
    } finally {
      exitCode.complete(ExitCode.SOFTWARE);
    }
    return exitCode.join();
  }

  private void importSettings(boolean isServer) throws IOException {
    RedisSetup setup;
    if (isServer) {
      Server server = server(URL.matcher(source));
      setup =
          RedisSetupQuery.askMemdi(server, aclFile.isEmpty())
              .orElseGet(
                  () -> RedisSetupQuery.ask(topology(server, KeyScope.ALL), aclFile.isEmpty()));
      if (aclFile.isPresent()) {
        RedisConfReader.readAclFile(aclFile.get(), setup);
      }
    } else {
      setup = RedisConfReader.read(Path.of(source), aclFile);
    }
    new SettingsImport(setup, keyspace, this::print)
        .run(configFile, apply ? Optional.of(at.nodes()) : Optional.empty());
  }

  private RedisTopology topology(Server server, KeyScope scope) {
    Server sentinel =
        new Server(
            server.host(),
            server.port(),
            server.tls(),
            authenticate("", variable("SENTINEL_AUTH")));
    return RedisTopology.find(server, new RedisTopology.Sentinel(sentinel, primary), scope);
  }

  private void importFiles(Path path, ProgressPrinter progress) throws IOException {
    if (path.toString().matches(".*\\.(conf|acl)") && RedisConfText.isIn(path)) {
      throw new ImportException(path + " has settings or users, and no keys: add --settings");
    }
    RedisFiles files = RedisFiles.at(path);
    String name = path.toRealPath().toString();
    LimitCheck limits = limits(KeyScope.ALL, progress);
    CommandReplay checked = new CommandReplay(limits, KeyScope.ALL, false);
    files
        .read(checked, "checking", progress)
        .ifPresent(it -> progress.print("memdi: warning: " + it));
    limits.requireFit();
    print("%s: readable; %s".formatted(path, amount(checked)));
    if (check) {
      return;
    } else if (intoExisting && checked.writes() > 0) {
      throw new ImportException(
          "%s has commands, which would mix with existing keys: --into-existing needs an RDB file"
              .formatted(path));
    }
    ImportedKeyspace target = target(name, KeyScope.ALL, progress);
    ClusterProbes probes = probes(KeyScope.ALL, checked.isOfSingleServer());
    target.begin();
    CommandReplay replay = new CommandReplay(target, KeyScope.ALL, checked.writes() > 0);
    var _ = files.read(replay, "importing", progress);
    if (replay.endHold()) {
      target.startExpiry();
    }
    target.end();
    probes.afterImport(progress::print);
    print("imported %s into keyspace %s".formatted(amount(replay), keyspace));
  }

  private void importServer(ProgressPrinter progress) throws IOException, InterruptedException {
    Matcher url = URL.matcher(source);
    Server server = server(url);
    KeyScope scope =
        url.group(6) == null ? KeyScope.ALL : KeyScope.ALL.in(Integer.parseInt(url.group(6)));
    String name = server + (url.group(6) == null ? "" : "/" + url.group(6));
    RedisTopology topology = topology(server, scope);
    SettingsImport.pointToSettings(topology, keyspace, progress::print);
    ServerImport servers = new ServerImport(topology, allowEviction, progress);
    if (check) {
      print("%s: readable; %s".formatted(name, servers.check(limits(scope, progress))));
      return;
    }
    String marker = name + primary.map(it -> " " + it).orElse("");
    var _ = target(marker, scope, progress).check(); // fails sooner than the check of the source
    var _ = servers.check(limits(scope, progress));
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              if (!exitCode.isDone() && servers.askToEnd()) {
                Runtime.getRuntime().halt(exitCode.join());
              }
            }));
    ClusterProbes probes = probes(scope, !topology.isCluster());
    String amount =
        servers.run(target(marker, scope, progress), untilIdle.map(Duration::ofSeconds));
    if (!topology.isCluster()) {
      probes.afterImport(progress::print);
    }
    print(
        "imported %s into keyspace %s. Clients can switch to memdi %s"
            .formatted(
                amount,
                keyspace,
                servers.follows() ? "now" : "if none has written since the import began"));
  }

  /**
   * @param isSingle false if the source may be a node of a Redis Cluster
   */
  private ClusterProbes probes(KeyScope scope, boolean isSingle) throws IOException {
    NodeClient node = at.nodes().client();
    boolean isEmpty = !replace && !intoExisting && scope.equals(KeyScope.ALL);
    return isSingle
        ? ClusterProbes.before(node, keyspace, isEmpty)
        : new ClusterProbes(node, keyspace, false);
  }

  /** Asks the cluster for its limits. {@code --check} also works without a cluster. */
  private LimitCheck limits(KeyScope scope, ProgressPrinter progress) {
    NodesOption.Nodes nodes = at.nodes();
    List<LimitCheck.Room> rooms = List.of();
    List<Bytes> kept = List.of();
    UnsupportedKeys unsupported = new UnsupportedKeys(skipUnsupported, progress);
    try {
      NodeClient node = nodes.client();
      try {
        RemoteKeyspace into = RemoteKeyspace.find(node, keyspace);
        rooms = into.rooms();
        kept = intoExisting || !scope.equals(KeyScope.ALL) ? into.libraries() : kept;
      } catch (ImportException missing) {
        if (!check) {
          throw missing;
        }
        progress.print("memdi: warning: " + missing.getMessage());
      }
      return new LimitCheck(node.get(Endpoint.IMPORT_LIMITS), rooms, unsupported).besides(kept);
    } catch (IOException e) {
      String why = "%s: %s".formatted(nodes, NodeUrl.reason(e));
      if (!check) {
        throw new ImportException(why);
      }
      progress.print("memdi: warning: checking against the default limits; " + why);
      return new LimitCheck(LimitCheck.defaults(), rooms, unsupported);
    }
  }

  private ImportedKeyspace target(String name, KeyScope scope, ProgressPrinter progress) {
    NodesOption.Nodes nodes = at.nodes();
    try {
      var existing =
          replace
              ? ImportedKeyspace.Existing.DELETED
              : intoExisting ? ImportedKeyspace.Existing.KEPT : ImportedKeyspace.Existing.REFUSED;
      String into = RemoteKeyspace.find(nodes.client(), keyspace).entry().keyspace();
      KeyspaceGrowth.await(nodes.client(), into, progress::print);
      return new ImportedKeyspace(
          RemoteKeyspace.find(nodes.client(), keyspace),
          name,
          scope,
          existing,
          skipUnsupported,
          progress);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ImportException("the import was interrupted");
    } catch (IOException e) {
      throw new ImportException("%s: %s".formatted(nodes, NodeUrl.reason(e)));
    }
  }

  /** The messages quote nothing of the URL, which may have a password. */
  private Server server(Matcher url) throws IOException {
    require(
        url.matches() && (url.group(5) == null || Integer.parseInt(url.group(5)) < 65_536),
        "a server is redis://[USER[:PASSWORD]@]HOST[:PORT][/DATABASE] or rediss://…, with a database from 0 to 15");
    require(!source.matches(".*%(?!\\p{XDigit}{2}).*"), "write a % in the URL as %25");
    boolean hasPassword = url.group(2) != null;
    String user = NodeUrl.decode(Objects.toString(url.group(hasPassword ? 2 : 3), ""));
    String password = hasPassword ? NodeUrl.decode(url.group(3)) : variable("REDISCLI_AUTH");
    return new Server(
        url.group(4),
        Integer.parseInt(Objects.toString(url.group(5), "6379")),
        url.group(1) == null
            ? Optional.empty()
            : Optional.of(new RedisConnection.Tls(OutgoingTls.of(ca, certificate, key), tlsName)),
        authenticate(user, password));
  }

  private static List<Bytes> authenticate(String user, String password) {
    return user.isEmpty()
        ? arguments(password.isEmpty() ? List.of() : password)
        : arguments(user, password);
  }

  private String variable(String name) {
    return environment().variables().getOrDefault(name, "");
  }

  /** As in {@code 12 keys and 3 commands}. */
  static String amount(CommandReplay... replays) {
    long writes = Stream.of(replays).mapToLong(CommandReplay::writes).sum();
    return ProgressPrinter.keys(Stream.of(replays).mapToLong(CommandReplay::keys).sum())
        + (writes == 0 ? "" : " and " + writes + (writes == 1 ? " command" : " commands"));
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
