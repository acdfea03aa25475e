package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.access.UserRules;
import dev.memdi.api.Bytes;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.scan.Glob;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.SettingRow;
import dev.memdi.config.SettingRow.Scope;
import dev.memdi.config.SettingTable;
import dev.memdi.edge.resp.client.GuardedNode;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.server.MemoryParameters.Change;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.NodeParameters;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.routing.Administration.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** {@code CONFIG}: the rows of the {@link SettingTable} that have a name in Redis. */
public final class ConfigCommands {
  private static final String MIN_REPLICAS = "min-replicas-to-write";

  private static final String EVENTS = "notify-keyspace-events";
  private static final String PASSWORD = "requirepass";

  private ConfigCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("config"),
        server("config|get", -3, ConfigCommands::get).admin(Need.USER),
        server("config|set", -4, ConfigCommands::set).admin(Need.OPERATE).alone(),
        server("config|resetstat", 2, ConfigCommands::resetStat).admin(Need.OPERATE).alone(),
        server("config|rewrite", 2, ConfigCommands::confirmSaved).admin(Need.OPERATE),
        help("config"));
  }

  /** The catalog stores each parameter and user at once, so there is nothing left to save. */
  static Plan confirmSaved(Call call) {
    if (!call.backend().settings().cluster().keyspaces().areOnDisk()) {
      throw CommandException.own(
          "this cluster is in memory, and can't save parameters or users. Give the nodes data"
              + " directories (--data), or use their configuration and a user file"
              + " (memdi.access.file)");
    }
    return Plan.now(Reply.OK);
  }

  /** Some values depend on the client's keyspace, or have another form than in the settings. */
  private static String value(Call call, SettingRow row) {
    RespBackend backend = call.backend();
    return switch (row.name()) {
      case "appendonly" -> call.router().keyspace().isOnDisk() ? "yes" : "no";
      case "appendfsync" ->
          switch (call.router().keyspace().durability()) {
            case SYNC -> "always";
            case ASYNC -> "everysec";
            case MEMORY -> "no";
          };
      case "proto-max-bulk-len" -> Integer.toString(backend.live().limits().value());
      case "redeliver" -> backend.live().redelivers(call.router().keyspace()) ? "yes" : "no";
      case MemoryParameters.LIMIT -> Long.toString(MemoryParameters.limit(call));
      case MemoryParameters.POLICY -> MemoryParameters.policy(call).text();
      case EVENTS -> backend.shared().events().classes().text();
      default -> NodeParameters.value(row, backend.live());
    };
  }

  private static Plan get(Call call) {
    List<Glob> wanted = new ArrayList<>();
    for (int at = 2; at < call.size(); at++) {
      wanted.add(Glob.of(Bytes.utf8(Arguments.lower(call.argument(at)))));
    }
    return new Plan.Now(() -> {
      Map<String, Reply> found = new TreeMap<>();
      GuardedNode node = call.node();
      boolean all = node.meets(Need.STATUS) || node.user().grants().commands().areStated();
      for (SettingRow row : SettingTable.ROWS) {
        for (String name : row.names()) {
          if ((all || !row.needsStatus())
              && wanted.stream().anyMatch(glob -> glob.matches(Bytes.utf8(name)))) {
            found.put(name, Reply.bulk(value(call, row)));
          }
        }
      }
      return Reply.map(found);
    });
  }

  /** Sets all parameters, or none if one is invalid. */
  private static Plan set(Call call) {
    if (call.size() % 2 == 1) {
      throw CommandException.syntax();
    }
    if (call.size() == 4 && Arguments.lower(call.argument(2)).equals(PASSWORD)) {
      return requirePassword(call);
    }
    Map<String, String> wanted = new LinkedHashMap<>();
    for (int at = 2; at < call.size(); at += 2) {
      String name = Arguments.lower(call.argument(at));
      if (name.equals(PASSWORD)) {
        throw refused(name, "set it in a command of its own");
      }
      if (SettingTable.named(name).isEmpty()) {
        throw CommandException.own(
            "Unknown option or number of arguments for CONFIG SET - '%s'".formatted(call.text(at)));
      }
      if (wanted.put(name, call.text(at + 1)) != null) {
        throw failed(name, "duplicate parameter");
      }
    }
    List<Change> ofCluster = new ArrayList<>();
    Map<SettingRow, String> parameters = new LinkedHashMap<>();
    for (String name : wanted.keySet()) {
      SettingRow row = SettingTable.named(name).orElseThrow();
      String value = parse(call, row, name, wanted);
      switch (row.scope()) {
        case CLUSTER, KEYSPACE, LOG -> changeSetting(call, row, value).ifPresent(ofCluster::add);
        case QUOTA -> ofCluster.add(MemoryParameters.changeLimit(call, Long.parseLong(value)));
        case PARAMETER, NO_EFFECT -> parameters.put(row, value);
        case KEPT, IMMUTABLE -> {
          if (row.scope() == Scope.IMMUTABLE || !value.equalsIgnoreCase(value(call, row))) {
            throw refused(name, "can't set immutable config");
          }
        }
      }
    }
    ofCluster.sort(Comparator.comparingInt(Change::rank));
    RespBackend backend = call.backend();
    return new Plan.Later(whenDone -> {
      Runnable ok = () -> whenDone.accept(Reply.OK);
      Runnable last =
          wanted.containsKey(MIN_REPLICAS)
              ? () -> backend.shared().minReplicas().refresh().thenRun(ok)
              : ok;
      Runnable all = () -> apply(backend, wanted.containsKey(EVENTS), last);
      for (var each : parameters.entrySet()) {
        Runnable next = all;
        all = () -> setParameter(call, each.getKey(), each.getValue(), whenDone, next);
      }
      for (Change change : ofCluster.reversed()) { // each starts the next, unless it fails
        Runnable next = all;
        Consumer<String> fail =
            why -> whenDone.accept(Reply.error(failed(change.name(), why).line()));
        all = () -> change.run(call, fail, next);
      }
      all.run();
    });
  }

  /** Only a change of the notifications waits for the shards, which may have no leader. */
  private static void apply(RespBackend backend, boolean changesEvents, Runnable next) {
    backend.shared().parameters().apply(backend, changesEvents ? next : () -> {});
    if (!changesEvents) {
      next.run();
    }
  }

  /**
   * The password of {@code default} gives all permissions, so only a user who manages users sets
   * it.
   */
  private static Plan requirePassword(Call call) {
    call.node().check("acl|setuser", Need.MANAGE);
    List<String> rules =
        call.argument(3).isEmpty()
            ? List.of("nopass")
            : List.of(
                "resetpass", UserRules.withoutPassword(Bytes.utf8(">").concat(call.argument(3))));
    return AclCommands.change(call, UserRules.DEFAULT, rules);
  }

  /**
   * A value that the catalog has already needs no leader of the catalog: some programs set theirs
   * at each start.
   */
  private static void setParameter(
      Call call, SettingRow row, String value, Consumer<Reply> whenFailed, Runnable next) {
    LiveSettings live = call.backend().live();
    Runnable done =
        () -> {
          call.backend().shared().parameters().logIfWithoutEffect(row);
          next.run();
        };
    if (live.isCurrent()
        && live.ofCluster(row.key()).map(row.parser()).equals(Optional.of(value))) {
      done.run();
      return;
    }
    new ClusterChange(call, row.change("", value, live.get()))
        .run(verdict -> {
          if (verdict instanceof Verdict.Impossible(String why)) {
            whenFailed.accept(Reply.error(refused(row.name(), why).line()));
          } else {
            done.run();
          }
        });
  }

  /** Checks one value, beside {@code all} of the same command. */
  private static String parse(Call call, SettingRow row, String name, Map<String, String> all) {
    try {
      if (name.equals(MemoryParameters.LIMIT) || name.equals(MemoryParameters.POLICY)) {
        MemoryParameters.refuseTinyCache(call, all);
      }
      String present = name.equals(SettingTable.BUFFER_LIMIT) ? value(call, row) + " " : "";
      String value = row.parser().apply(present + all.getOrDefault(name, ""));
      boolean isLeaderless = call.router().keyspace().isLeaderless();
      if (name.equals(MIN_REPLICAS) && isLeaderless && !value.equals("0")) {
        throw refused(name, "it needs a keyspace with leaders; choose an ack instead");
      }
      return value;
    } catch (IllegalArgumentException e) {
      throw failed(name, String.valueOf(e.getMessage()));
    }
  }

  /** An unchanged value of the cluster needs no leader of the catalog. */
  private static Optional<Change> changeSetting(Call call, SettingRow row, String value) {
    boolean ofKeyspace = row.scope() == Scope.KEYSPACE;
    BooleanSupplier isInForce =
        () -> value.equals(ofKeyspace ? value(call, row) : row.value(call.backend().settings()));
    if (!ofKeyspace && isInForce.getAsBoolean()) {
      return Optional.empty();
    }
    String keyspace = call.router().keyspace().name();
    AdminCommand command = row.change(keyspace, value, call.backend().settings());
    return Optional.of(new Change(row.name(), 0, command, isInForce));
  }

  private static CommandException failed(String name, String why) {
    return new CommandException(refused(name, why).line());
  }

  /** Like {@link #failed}, where Redis may accept the value. */
  private static CommandException refused(String name, String why) {
    return CommandException.own(
        "CONFIG SET failed (possibly related to argument '%s') - %s".formatted(name, why));
  }

  /** Only at this node, since {@code INFO} shows the counts of one node. */
  private static Plan resetStat(Call call) {
    return Plan.ok(() -> {
      call.backend().clients().resetStats();
      call.backend().statistics().reset();
    });
  }
}
