package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.help;
import static dev.memdi.edge.resp.command.CommandRow.parent;
import static dev.memdi.edge.resp.command.CommandRow.server;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.CommandException;
import dev.memdi.command.scan.Glob;
import dev.memdi.config.NodeSettings;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.dispatch.SlowCommands;
import dev.memdi.edge.resp.dispatch.TuningParameters;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.edge.resp.protocol.WireRequest;
import dev.memdi.edge.resp.pubsub.EventClasses;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * {@code CONFIG}: the parameters of Redis that have a meaning in memdi, and {@link
 * TuningParameters}.
 */
public final class ConfigCommands {
  private static final String EVENTS = "notify-keyspace-events";
  private static final String MAX_CLIENTS = "maxclients";
  private static final String TRACKED_KEYS = "tracking-table-max-keys";
  private static final String MIN_REPLICAS = "min-replicas-to-write";
  private static final long MOST = 4294967295L;

  /** The parameters that describe the node, and need the right {@code status}. */
  private static final Set<String> OF_THE_NODE = Set.of(MAX_CLIENTS, "maxmemory", "port");

  /** Redis can change these. memdi can't, so it only accepts the value that they have. */
  private static final Set<String> KEPT =
      Set.of("appendonly", "appendfsync", "proto-max-bulk-len", "save");

  /** Redis' parameters in seconds that are settings of the cluster. */
  private static final Map<String, String> TIMES =
      Map.of(
          "timeout",
          NodeSettings.Resp.IDLE_TIMEOUT,
          "tcp-keepalive",
          NodeSettings.Resp.TCP_KEEPALIVE);

  private ConfigCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        parent("config"),
        server("config|get", -3, ConfigCommands::get).admin(Need.USER),
        server("config|set", -4, ConfigCommands::set).admin(Need.OPERATE).alone(),
        server("config|resetstat", 2, ConfigCommands::resetStat).admin(Need.OPERATE).alone(),
        help("config"));
  }

  private static Map<String, String> parameters(Call call) {
    RespBackend backend = call.backend();
    boolean onDisk = call.client().router().keyspace().isOnDisk();
    Map<String, String> all = new TreeMap<>();
    all.put("appendonly", onDisk ? "yes" : "no");
    all.put(
        "appendfsync",
        switch (call.client().router().keyspace().durability()) {
          case SYNC -> "always";
          case ASYNC -> "everysec";
          case MEMORY -> "no";
        });
    all.put("cluster-enabled", backend.redirection().isOn() ? "yes" : "no");
    all.put("databases", Integer.toString(Database.COUNT));
    all.put(MAX_CLIENTS, Long.toString(backend.clients().limit()));
    all.put("maxmemory", Long.toString(MemoryParameters.limit(call)));
    all.put("maxmemory-policy", MemoryParameters.policy(call).text());
    all.put(MIN_REPLICAS, Long.toString(backend.minReplicas().required()));
    all.put(EVENTS, backend.events().classes().text());
    all.put("port", Integer.toString(backend.settings().node().resp().port()));
    all.put("proto-max-bulk-len", Integer.toString(backend.settings().limits().value()));
    all.put("save", "");
    NodeSettings.Resp resp = backend.settings().node().resp();
    all.put("tcp-keepalive", Long.toString(resp.tcpKeepalive().toSeconds()));
    all.put("timeout", Long.toString(resp.idleTimeout().toSeconds()));
    backend.slow().limits().forEach(limit -> all.put(limit.name(), limit.value().toString()));
    all.put(TRACKED_KEYS, Long.toString(backend.tracking().maxKeys()));
    backend.tuning().addTo(all);
    return all;
  }

  private static Plan get(Call call) {
    List<Glob> wanted = new ArrayList<>();
    for (int at = 2; at < call.size(); at++) {
      wanted.add(Glob.of(Bytes.utf8(WireRequest.lower(call.word(at)))));
    }
    return new Plan.Now(() -> {
      Map<String, Reply> found = new TreeMap<>();
      boolean all = call.client().node().meets(Need.STATUS);
      parameters(call)
          .forEach((name, value) -> {
            if ((all || !OF_THE_NODE.contains(name))
                && wanted.stream().anyMatch(glob -> glob.matches(Bytes.utf8(name)))) {
              found.put(name, Reply.bulk(value));
            }
          });
      return Reply.map(found);
    });
  }

  /** Sets all parameters, or none if one is invalid. */
  private static Plan set(Call call) {
    if (call.size() % 2 == 1) {
      throw CommandException.syntax();
    }
    Map<String, String> known = parameters(call);
    Map<String, String> wanted = new LinkedHashMap<>();
    for (int at = 2; at < call.size(); at += 2) {
      String name = WireRequest.lower(call.word(at));
      if (!known.containsKey(name)) {
        throw CommandException.own(
            "Unknown option or number of arguments for CONFIG SET - '%s'".formatted(call.text(at)));
      }
      if (wanted.put(name, call.text(at + 1)) != null) {
        throw failed(name, "duplicate parameter");
      }
    }
    List<Runnable> changes = new ArrayList<>();
    List<MemoryParameters.Change> ofCluster = new ArrayList<>();
    wanted.forEach((name, text) -> {
      if (name.equals(MemoryParameters.LIMIT) || name.equals(MemoryParameters.POLICY)) {
        try {
          ofCluster.add(MemoryParameters.change(call, name, text, wanted));
        } catch (IllegalArgumentException e) {
          throw failed(name, String.valueOf(e.getMessage()));
        }
      } else if (TIMES.containsKey(name)) {
        changeTime(call, name, text).ifPresent(ofCluster::add);
      } else if (!name.equals(EVENTS)
          && !(KEPT.contains(name) && text.equalsIgnoreCase(known.get(name)))) {
        changes.add(change(call, name, text));
      }
    });
    EventClasses classes =
        wanted.containsKey(EVENTS)
            ? classes(wanted.get(EVENTS))
            : call.backend().events().classes();
    ofCluster.sort(Comparator.comparingInt(MemoryParameters.Change::rank));
    return new Plan.Later(whenDone ->
        changeCluster(
            call,
            ofCluster,
            whenDone,
            () -> {
              changes.forEach(Runnable::run);
              CompletionStage<?> counted =
                  wanted.containsKey(MIN_REPLICAS)
                      ? call.backend().minReplicas().refresh()
                      : CompletableFuture.completedFuture(true);
              call.backend()
                  .events()
                  .configure(classes, () -> counted.thenRun(() -> whenDone.accept(Reply.OK)));
            }));
  }

  /** An unchanged value needs no catalog, so it also works beside nodes of earlier releases. */
  private static Optional<MemoryParameters.Change> changeTime(Call call, String name, String text) {
    String seconds;
    try {
      seconds = TuningParameters.integer(text, 0, Integer.MAX_VALUE);
    } catch (IllegalArgumentException e) {
      throw failed(name, String.valueOf(e.getMessage()));
    }
    BooleanSupplier isInForce = () -> seconds.equals(parameters(call).get(name));
    if (isInForce.getAsBoolean()) {
      return Optional.empty();
    }
    if (!call.backend().topology().allHave(Feature.CONNECTION_TIMES)) {
      throw refused(name, Feature.CONNECTION_TIMES.refusal().message());
    }
    String key = Objects.requireNonNull(TIMES.get(name));
    AdminCommand command = new AdminCommand.ChangeSetting(key, Optional.of(seconds + "s"));
    return Optional.of(new MemoryParameters.Change(name, 0, command, isInForce));
  }

  /** Makes the changes in their order, and then the rest. It stops at the first that fails. */
  private static void changeCluster(
      Call call, List<MemoryParameters.Change> changes, Consumer<Reply> whenFailed, Runnable rest) {
    if (changes.isEmpty()) {
      rest.run();
      return;
    }
    MemoryParameters.Change first = changes.getFirst();
    var _ =
        first
            .run(call)
            .thenAccept(problem ->
                problem.ifPresentOrElse(
                    why -> whenFailed.accept(Reply.error(failed(first.name(), why).line())),
                    () ->
                        changeCluster(call, changes.subList(1, changes.size()), whenFailed, rest)));
  }

  /** Checks a new value, and returns the action that sets it. */
  private static Runnable change(Call call, String name, String text) {
    RespBackend backend = call.backend();
    String current = TuningParameters.currentName(name);
    try {
      if (name.equals(MAX_CLIENTS)) {
        long limit = Long.parseLong(TuningParameters.integer(text, 1, MOST));
        return () -> backend.clients().setLimit(limit);
      }
      for (SlowCommands.Limit limit : backend.slow().limits()) {
        if (limit.name().equals(name)) {
          long value = Long.parseLong(TuningParameters.integer(text, limit.least(), limit.most()));
          return () -> limit.value().set(value);
        }
      }
      if (name.equals(MIN_REPLICAS)) {
        long replicas = Long.parseLong(TuningParameters.integer(text, 0, Integer.MAX_VALUE));
        if (replicas > 0 && call.client().router().keyspace().isLeaderless()) {
          throw refused(name, "it needs a keyspace with leaders; choose an ack instead");
        }
        return () -> backend.minReplicas().require(replicas);
      }
      if (name.equals(TRACKED_KEYS)) {
        long limit = Long.parseLong(TuningParameters.integer(text, 0, Long.MAX_VALUE));
        return () -> backend.tracking().setMaxKeys(limit);
      }
      if (backend.tuning().has(current)) {
        return backend.tuning().change(current, text);
      }
    } catch (IllegalArgumentException e) {
      throw failed(name, String.valueOf(e.getMessage()));
    }
    throw refused(name, "can't set immutable config");
  }

  private static EventClasses classes(String text) {
    return EventClasses.parse(text)
        .orElseThrow(() -> failed(EVENTS, "Invalid event class character. Use 'Ag$lshzxeKEtmdn'."));
  }

  private static CommandException failed(String name, String why) {
    return new CommandException(refused(name, why).line());
  }

  /** Like {@link #failed}, where Redis may accept the value. */
  private static CommandException refused(String name, String why) {
    return CommandException.own(
        "CONFIG SET failed (possibly related to argument '%s') - %s".formatted(name, why));
  }

  private static Plan resetStat(Call call) {
    return Plan.ok(() -> {
      call.backend().clients().resetStats();
      call.backend().statistics().reset();
    });
  }
}
