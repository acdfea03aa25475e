package dev.memdi;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.Internal;
import dev.memdi.cli.HelpCommand;
import dev.memdi.cli.UnknownCommand;
import dev.memdi.cli.VersionCommand;
import dev.memdi.cli.admin.CatalogCommand;
import dev.memdi.cli.admin.CompactCommand;
import dev.memdi.cli.admin.DrainCommand;
import dev.memdi.cli.admin.KeyspaceCommand;
import dev.memdi.cli.admin.MembershipCommands;
import dev.memdi.cli.admin.MonitoringCommands;
import dev.memdi.cli.admin.SettingCommands;
import dev.memdi.cli.admin.ShardCommands;
import dev.memdi.cli.archive.ArchiveCommand;
import dev.memdi.cli.backup.BackupCommand;
import dev.memdi.cli.backup.RestoreCommand;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.keys.CliCommand;
import dev.memdi.cli.local.LocalCommand;
import dev.memdi.cli.local.RehearseCommand;
import dev.memdi.cli.local.TrainingCluster;
import dev.memdi.cli.migration.ExportCommand;
import dev.memdi.cli.migration.ImportCommand;
import dev.memdi.cli.salvage.SalvageCommand;
import dev.memdi.cli.security.CertsCommand;
import dev.memdi.cli.security.UserCommand;
import dev.memdi.cli.server.G1Heap;
import dev.memdi.cli.server.LogCommand;
import dev.memdi.cli.server.NodeCommand;
import dev.memdi.cli.server.RegistryCommand;
import dev.memdi.cli.standby.StandbyCommand;
import dev.memdi.cli.terminal.HelpGroups;
import dev.memdi.cli.terminal.UndecodedText;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.Settings;
import dev.memdi.memory.ProcessMemory;
import dev.memdi.node.ProcessHalt;
import dev.memdi.node.engine.NodeEngines;
import dev.memdi.node.logging.GrpcLog;
import dev.memdi.node.lookup.RegistryServer;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.startup.ConfigurationCheck;
import dev.memdi.node.startup.InitialAccess;
import dev.memdi.node.startup.PreflightChecks;
import dev.memdi.node.startup.WarmUp;
import dev.memdi.node.storage.LogInspection;
import dev.memdi.node.storage.StoppedNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.SocketException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The {@code memdi} command. */
@Command(
    name = "memdi",
    header = "A distributed in-memory key-value store.",
    footer = {"", "To try it:  memdi local", "Help for a command:  memdi help node"},
    mixinStandardHelpOptions = true,
    versionProvider = Main.Version.class,
    subcommands = HelpCommand.class)
public final class Main implements Runnable {
  @Spec private CommandSpec spec;

  @SuppressWarnings("unused") // subcommands read it
  @Mixin
  private NodesOption at = new NodesOption();

  /** The system property with the path of the logging configuration. Operators can set it. */
  private static final String LOGGING_KEY = "logback.configurationFile";

  /** Not on logback's default path, so that it does not affect applications that embed memdi. */
  private static final String LOGGING = "dev/memdi/logback.xml";

  /** Runs the command and ends the JVM with its exit code, unless a node keeps it alive. */
  public static void main(String[] args) {
    forgetAddressesSoon();
    configureLogging();
    int exitCode = commandLine(Main::start, args).execute(args);
    if (exitCode != 0) {
      System.exit(exitCode);
    }
  }

  private static void start(Config config) {
    ProcessMemory.limitNetty();
    ProcessHalt process = ProcessHalt.install(ProcessHalt.STOPS_WITHIN);
    Config whole = InitialAccess.prepare(config, System.getenv());
    PreflightChecks.check(whole);
    Settings settings = Settings.from(whole);
    WarmUp.before(
        settings,
        (durability, time) -> new TrainingCluster(Main::startForTraining, durability).run(time));
    if (settings.node().grpc().enabled()) {
      GrpcLog.forward();
    }
    Config alone = whole.withValue(NodeParts.OWNS_HEAP, ConfigValueFactory.fromAnyRef(true));
    Memdi node = Memdi.start(alone);
    process.limitStopOf(node.system());
    G1Heap.watch(() -> node.isReady().exceptionally(_ -> true).toCompletableFuture().join());
  }

  private static void startRegistry(Config config) {
    var _ = ProcessHalt.install(ProcessHalt.STOPS_WITHIN);
    RegistryServer.start(config);
  }

  /** Starts a node of a training run. */
  private static TrainingCluster.Node startForTraining(Config config) {
    PreflightChecks.check(config);
    Memdi node = Memdi.start(config);
    return () -> {
      node.system().terminate();
      return node.whenTerminated();
    };
  }

  private static List<String> check(Config config) {
    return ConfigurationCheck.run(config, System.getenv());
  }

  /**
   * Shortens the JVM's DNS cache, which would keep the old address of a restarted container for
   * half a minute. The JVM reads these properties once, so this must run before the first look-up.
   */
  private static void forgetAddressesSoon() {
    Security.setProperty("networkaddress.cache.ttl", "2");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
  }

  /** Sets the logging configuration. Must run before the first logger is created. */
  static void configureLogging() {
    if (System.getProperty(LOGGING_KEY) == null) {
      System.setProperty(LOGGING_KEY, LOGGING);
    }
  }

  /**
   * Returns the command for these arguments. If they start nodes or use keys, it has no other
   * subcommands, because reading the options of all of them takes a second.
   */
  @Internal
  public static CommandLine commandLine(NodeCommand.Start start, String[] args) {
    return switch (args.length > 0 ? args[0] : "") {
      case "node" -> only(new NodeCommand(start, Main::check));
      case "local" -> only(new LocalCommand(Main.class));
      case "import" -> only(new ImportCommand());
      case "cli" -> only(CliCommand.create(System.getenv(), args.length > 1 ? args[1] : ""));
      default -> all(start, args.length > 0 ? args[0] : "");
    };
  }

  private static CommandLine only(Object subcommand) {
    return prepared(new CommandLine(new Main()).addSubcommand(subcommand));
  }

  @Internal
  public static CommandLine commandLine(NodeCommand.Start start) {
    return all(start, "");
  }

  /**
   * Returns all commands. For speed, {@code memdi cli} gets only the subcommand {@code word}, if it
   * has one.
   */
  private static CommandLine all(NodeCommand.Start start, String word) {
    return prepared(
        new CommandLine(new Main())
            .addSubcommand(new NodeCommand(start, Main::check))
            .addSubcommand(new RegistryCommand(Main::startRegistry))
            .addSubcommand(new LocalCommand(Main.class))
            .addSubcommand(CliCommand.create(System.getenv(), word))
            .addSubcommand(new MonitoringCommands.Health())
            .addSubcommand(new MonitoringCommands.Top())
            .addSubcommand(new MembershipCommands.Nodes())
            .addSubcommand(new ShardCommands.Shards())
            .addSubcommand(new ShardCommands.Lead())
            .addSubcommand(new ShardCommands.ChangePrimary())
            .addSubcommand(new MembershipCommands.Stop())
            .addSubcommand(new ShardCommands.Moves())
            .addSubcommand(new ShardCommands.Move())
            .addSubcommand(new DrainCommand())
            .addSubcommand(new MembershipCommands.Remove())
            .addSubcommand(new MonitoringCommands.Operations())
            .addSubcommand(new SettingCommands.Change())
            .addSubcommand(new SettingCommands.Show())
            .addSubcommand(new KeyspaceCommand())
            .addSubcommand(new CatalogCommand())
            .addSubcommand(new CompactCommand())
            .addSubcommand(new BackupCommand())
            .addSubcommand(new ArchiveCommand())
            .addSubcommand(new RestoreCommand())
            .addSubcommand(new StandbyCommand())
            .addSubcommand(new SalvageCommand(StoppedNodes.opener(NodeEngines::open)))
            .addSubcommand(new ImportCommand())
            .addSubcommand(new ExportCommand())
            .addSubcommand(new CertsCommand())
            .addSubcommand(new UserCommand())
            .addSubcommand(new LogCommand(LogInspection::inspect))
            .addSubcommand(new VersionCommand())
            .addSubcommand(new RehearseCommand(Main::startForTraining)));
  }

  private static CommandLine prepared(CommandLine memdi) {
    memdi
        .setExecutionStrategy(Main::execute)
        .setParameterExceptionHandler(Main::explain)
        .setExecutionExceptionHandler(Main::explain)
        .setExpandAtFiles(false) // @name is a text, not a file
        .setUsageHelpWidth(80)
        .registerConverter(Path.class, Main::path);
    new HelpGroups()
        .add("Start and use", List.of("local", "node", "cli", "registry"))
        .add("Inspect", List.of("status", "top", "nodes", "shards", "moves", "operations", "log"))
        .add("Configure", List.of("settings", "set", "keyspace", "compact", "user", "certs"))
        .add("Manage nodes", List.of("stop", "drain", "remove", "primary", "lead", "move"))
        .add(
            "Back up and recover",
            List.of("backup", "archive", "restore", "standby", "salvage", "catalog"))
        .add("Move from and to Redis", List.of("import", "export"))
        .applyTo(memdi);
    keepWordsWhole(memdi);
    memdi
        .getSubcommands()
        .values()
        .forEach(command -> command.getCommandSpec().versionProvider(new Version()));
    return memdi;
  }

  private static int execute(ParseResult parsed) {
    UndecodedText.refuseIn(parsed);
    NodesOption.requireUse(parsed);
    return new RunLast().execute(parsed);
  }

  /** Keeps the names of settings on one line: picocli also breaks lines at dots and hyphens. */
  private static void keepWordsWhole(CommandLine command) {
    command
        .getHelpSectionMap()
        .replaceAll((_, section) ->
            help ->
                section
                    .render(help)
                    .replaceAll(" (\\S*memdi\\.[a-z.-]*)(?<=[.-])\\R( +)", "\n$2$1"));
    command.getSubcommands().values().forEach(Main::keepWordsWhole);
  }

  private static Path path(String text) {
    try {
      return Path.of(text);
    } catch (InvalidPathException e) {
      throw new TypeConversionException(noPath(text));
    }
  }

  /** Java always uses the locale's encoding for file names. */
  private static String noPath(String text) {
    return "'%s' is no valid file name in this locale (encoding %s): set LC_ALL=C.UTF-8"
        .formatted(text, System.getProperty("sun.jnu.encoding"));
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  /** Reports an error in the command line. */
  private static int explain(ParameterException e, String[] args) {
    PrintWriter err = e.getCommandLine().getErr();
    err.println("memdi: " + UnknownCommand.message(e));
    err.println("Try: " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help");
    return CommandLine.ExitCode.USAGE;
  }

  /**
   * Reports errors that the user can fix as text. Any other exception is a bug: prints its trace.
   */
  private static int explain(Exception e, CommandLine command, ParseResult parsed) {
    PrintWriter err = command.getErr();
    if (e instanceof InvalidConfigException invalid) {
      invalid.problems().forEach(problem -> err.println("memdi: " + problem));
      return CommandLine.ExitCode.USAGE;
    }
    if (e instanceof CannotStartException refused) {
      refused.problems().forEach(problem -> err.println("memdi: " + problem));
      return CommandLine.ExitCode.SOFTWARE;
    }
    if (e instanceof InvalidPathException path) {
      err.println("memdi: " + noPath(path.getInput()));
      return CommandLine.ExitCode.SOFTWARE;
    }
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketException socket) {
        err.println("memdi: cannot listen: " + whereAndWhy(e, socket));
        return CommandLine.ExitCode.SOFTWARE;
      }
      if (cause instanceof TimeoutException) {
        err.println(
            "memdi: the node did not start in time: the machine or the container has too little CPU"
                + " time ("
                + cause.getMessage()
                + "). Start it again");
        return CommandLine.ExitCode.SOFTWARE;
      }
      if (cause instanceof FileSystemException file) {
        err.println("memdi: " + file.getFile() + ": " + reason(file));
        return CommandLine.ExitCode.SOFTWARE;
      }
    }
    if (e instanceof UncheckedIOException && e.getCause() instanceof IOException io) {
      err.println("memdi: " + e.getMessage() + ": " + io.getMessage()); // for example, a full disk
      return CommandLine.ExitCode.SOFTWARE;
    }
    e.printStackTrace(err);
    return CommandLine.ExitCode.SOFTWARE;
  }

  /**
   * The message with the address: in the {@link BindException} itself, or else in the exception
   * around the cause.
   */
  private static String whereAndWhy(Exception outside, SocketException cause) {
    return String.valueOf(
        cause instanceof BindException ? cause.getMessage() : outside.getMessage());
  }

  /** The reason as text. Java has exception classes in place of the system's messages. */
  private static String reason(FileSystemException e) {
    return switch (e) {
      case AccessDeniedException _ ->
          "permission denied for user " + System.getProperty("user.name");
      case NoSuchFileException _ -> "no such file or directory";
      case FileAlreadyExistsException _ -> "exists already, and is not a directory";
      default -> String.valueOf(e.getReason());
    };
  }

  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      // The version is in the jar's manifest, so classes that run from a folder have none.
      String version = Main.class.getPackage().getImplementationVersion();
      return new String[] {
        "memdi " + (version == null ? "(not packaged)" : version),
        "Java " + Runtime.version() + ", " + System.getProperty("java.vm.name")
      };
    }
  }
}
