package dev.memdi.edge.http.admin;

import static dev.memdi.edge.http.admin.AdminRoute.command;
import static dev.memdi.edge.http.admin.AdminRoute.query;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Need;
import dev.memdi.admin.StoredData;
import dev.memdi.admin.json.Endpoint;
import dev.memdi.admin.json.KeyspacesJson;
import dev.memdi.admin.json.ReshardingsJson;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.admin.AdminCommand;
import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.api.codec.Freeze;
import dev.memdi.api.jdk.Words;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes that list, create, limit, reshard and drop keyspaces while the cluster runs. */
public final class KeyspaceRoutes {
  private static final String ENGINE = "engine";
  private static final String EVICTION = "eviction";
  private static final String REDELIVER = "redeliver";
  private static final String GROW = "grow";
  private static final String POSTPONE = "postpone";
  private static final String BYTES = "bytes";
  private static final String KEYS = "keys";
  private static final String WRITES = "writes-per-second";

  /** An engine serves one cache miss at a time for each shard. */
  private static final int AUTO_SHARDS_IN_ENGINE = 8;

  /** The settings that only leaderless keyspaces have. */
  private static final List<String> OF_LEADERLESS = List.of("copies", "merge", "blind");

  /** The settings of all keyspaces, without the mode, the engine and the quota. */
  private static final List<String> SETTINGS =
      List.of(
          "shards", "durability", "on-majority-loss", "ack", "read", "copies", "merge", "blind");

  private enum Mode {
    LEADER,
    LEADERLESS
  }

  private enum Switch {
    ON,
    OFF
  }

  private KeyspaceRoutes() {}

  public static List<Route> routes() {
    String[] settings =
        Stream.concat(
                SETTINGS.stream(),
                Stream.of("mode", ENGINE, EVICTION, REDELIVER, GROW, BYTES, KEYS, WRITES))
            .toArray(String[]::new);
    return List.of(
        query(Endpoint.KEYSPACES, KeyspaceRoutes::list, (_, list) -> list),
        new Route(
            Endpoint.CREATE_KEYSPACE,
            Need.OPERATE,
            AdminRoute.withTimeout(settings),
            KeyspaceRoutes::createAndSet),
        command(Endpoint.CHANGE_ENGINE, KeyspaceRoutes::changeEngine, ENGINE),
        command(Endpoint.SET_QUOTA, KeyspaceRoutes::limit, BYTES, KEYS, WRITES),
        command(
            Endpoint.REMOVE_QUOTA,
            context -> new AdminCommand.LimitKeyspace(context.path().text(), Quota.NONE)),
        command(Endpoint.FREEZE, context -> new AdminCommand.FreezeKeyspace(context.path().text())),
        command(Endpoint.THAW, context -> new AdminCommand.ThawKeyspace(context.path().text())),
        query(
            Endpoint.RESHARDINGS,
            context -> context.commands().reshardings(),
            (_, all) -> ReshardingsJson.of(all)),
        query(
            Endpoint.PLAN_RESHARDING,
            context -> context.commands().planResharding(context.path().text(), target(context)),
            (_, verdict) -> AdminRoute.accepted(verdict),
            "shards"),
        command(Endpoint.RESHARD, KeyspaceRoutes::reshard, "shards", POSTPONE),
        command(
            Endpoint.CANCEL_RESHARDING,
            context -> new AdminCommand.CancelResharding(context.path().text())),
        command(
            Endpoint.DROP_KEYSPACE,
            context -> new AdminCommand.DropKeyspace(context.path().text())));
  }

  private static CompletionStage<KeyspacesJson> list(RequestContext context) {
    Map<String, Freeze.State> states = new ConcurrentHashMap<>();
    CompletionStage<Map<String, StoredData>> stored = context.node().administration().storedData();
    for (Router router : context.node().routers().inOrder()) {
      stored =
          stored.thenCombine(
              router.freezeState(),
              (data, state) -> {
                state.ifPresent(known -> states.put(router.keyspace().name(), known));
                return data;
              });
    }
    return stored.thenCombineAsync(
        context.node().administration().reshardings(),
        (data, reshardings) -> list(context, StoredData.unusedAt(data), states, reshardings),
        context.backend().executor());
  }

  private static KeyspacesJson list(
      RequestContext context,
      Map<String, List<String>> unused,
      Map<String, Freeze.State> states,
      List<ReshardingStatus> reshardings) {
    List<KeyspacesJson.Entry> keyspaces = new ArrayList<>();
    for (Router router : context.node().routers().all()) {
      Keyspace keyspace = context.backend().settings().keyspace(router.keyspace());
      String engine = context.node().administration().engineOf(keyspace);
      keyspaces.add(
          KeyspacesJson.Entry.of(
              keyspace,
              router.leaderless(),
              router.size(),
              engine,
              listedEviction(context.backend().settings(), keyspace),
              listedRedeliver(context.backend().settings(), keyspace),
              stateOf(context, states.getOrDefault(keyspace.name(), Freeze.State.OPEN)),
              reshardings.stream()
                  .anyMatch(it -> it.auto() && it.keyspace().equals(keyspace.name()))));
    }
    return new KeyspacesJson(
        keyspaces,
        unused.entrySet().stream()
            .map(entry -> new KeyspacesJson.Unused(entry.getKey(), entry.getValue()))
            .toList());
  }

  private static String stateOf(RequestContext context, Freeze.State state) {
    String open = context.backend().settings().isStandby() ? "standby" : "";
    return state == Freeze.State.OPEN ? open : Words.of(state).replace('_', '-');
  }

  /** Each of the two steps may be retried, so a client that retries the request completes it. */
  private static CompletionStage<HttpResponse> createAndSet(RequestContext context) {
    Optional<AdminCommand> setting =
        context
            .text(REDELIVER)
            .map(_ ->
                new AdminCommand.ChangeSetting(
                    LiveSettings.redeliverKey(context.path().text()),
                    Optional.of(Words.of(context.choice(REDELIVER, Switch.OFF)))));
    CompletionStage<HttpResponse> created = AdminRoute.respond(context, KeyspaceRoutes::create);
    return setting.isEmpty()
        ? created
        : created.thenCompose(
            response -> AdminRoute.respond(context, _ -> setting.get()).thenApply(_ -> response));
  }

  private static String listedRedeliver(LiveSettings settings, Keyspace keyspace) {
    return keyspace.isLeaderless() ? "" : settings.redelivers(keyspace) ? "on" : "off";
  }

  private static AdminCommand create(RequestContext context) {
    if (context.choice("mode", Mode.LEADER) == Mode.LEADERLESS) {
      return new AdminCommand.CreateLeaderlessKeyspace(leaderless(context), engine(context));
    }
    var create =
        new AdminCommand.CreateKeyspace(wanted(context), engine(context), eviction(context));
    boolean grows = context.text(GROW).isPresent() ? context.flag(GROW) : isAuto(context);
    return grows ? new AdminCommand.CreateGrowingKeyspace(create) : create;
  }

  private static boolean isAuto(RequestContext context) {
    return context
        .text("shards")
        .map("auto"::equalsIgnoreCase)
        .orElseGet(
            () -> context.backend().settings().get().cluster().hasAutoShards(Keyspace.DEFAULT));
  }

  /** Names an explicit {@code noeviction}, or a restored keyspace would get the default. */
  static String listedEviction(LiveSettings settings, Keyspace keyspace) {
    EvictionPolicy policy = settings.eviction(keyspace);
    boolean isSet = settings.ofCluster(LiveSettings.evictionKey(keyspace.name())).isPresent();
    return policy.evicts() || isSet ? policy.text() : "";
  }

  private static Optional<EvictionPolicy> eviction(RequestContext context) {
    return context
        .text(EVICTION)
        .map(text ->
            EvictionPolicy.of(text)
                .orElseThrow(() ->
                    Rejection.invalid(
                        "eviction: '%s' is none of %s".formatted(text, EvictionPolicy.texts()))));
  }

  private static AdminCommand changeEngine(RequestContext context) {
    if (context.text(ENGINE).isEmpty()) {
      throw Rejection.invalid("name the engine, such as engine=rocksdb");
    }
    return new AdminCommand.ChangeEngine(context.path().text(), engine(context));
  }

  private static String engine(RequestContext context) {
    String engine = context.text(ENGINE).orElse(EngineNames.MEMORY);
    if (!EngineNames.isName(engine)) {
      throw Rejection.invalid("engine: '%s' %s".formatted(engine, EngineNames.RULE));
    }
    return engine;
  }

  /** The durability if none is given. */
  private static Durability durabilityOr(Durability usual, RequestContext context) {
    return engine(context).equals(EngineNames.MEMORY) ? usual : Durability.SYNC;
  }

  private static String name(RequestContext context) {
    String name = context.path().text();
    if (!Keyspace.isName(name)) {
      throw Rejection.invalid(
          "'%s' is no name of a keyspace: use 1 to 64 letters, digits, _ and -".formatted(name));
    }
    return name;
  }

  /**
   * Settings that are not given have the same defaults as in the configuration. The durability is
   * that of the default keyspace, or the stored one, so that a repeated command still succeeds.
   */
  private static LeaderlessKeyspace leaderless(RequestContext context) {
    for (String limit : List.of(BYTES, KEYS, WRITES)) {
      if (context.text(limit).isPresent()) {
        throw Rejection.invalid(limit + ": a leaderless keyspace has no quota");
      }
    }
    if (context.flag(GROW)) {
      throw Rejection.invalid("grow: a leaderless keyspace has no shards");
    }
    Map<String, String> given = new TreeMap<>();
    context.text(EVICTION).ifPresent(policy -> given.put(EVICTION, policy));
    context.text(REDELIVER).ifPresent(value -> given.put(REDELIVER, value));
    var routers = context.node().routers();
    Durability usual =
        routers.named(name(context)).orElseGet(routers::byDefault).keyspace().durability();
    given.put("durability", Words.of(durabilityOr(usual, context)));
    for (String setting : SETTINGS) {
      context.text(setting).ifPresent(value -> given.put(setting, value));
    }
    try {
      return context.backend().settings().leaderless(name(context), given);
    } catch (InvalidConfigException e) {
      throw Rejection.invalid(String.join("; ", e.problems()));
    }
  }

  /** Settings that are not given are those of the default keyspace. */
  private static Keyspace wanted(RequestContext context) {
    String name = name(context);
    for (String setting : OF_LEADERLESS) {
      if (context.text(setting).isPresent()) {
        throw Rejection.invalid(setting + ": needs mode=leaderless");
      }
    }
    Keyspace standard =
        context.backend().settings().keyspace(context.node().routers().byDefault().keyspace());
    int ofAuto = engine(context).equals(EngineNames.MEMORY) ? 1 : AUTO_SHARDS_IN_ENGINE;
    // the initial number, so that a repeated command means the same after a resharding
    int inherited = context.node().routers().byDefault().initial().shards();
    int shards = isAuto(context) ? ofAuto : shards(context).orElse(inherited);
    Durability durability =
        context.choice("durability", durabilityOr(standard.durability(), context));
    Ack ack = context.choice("ack", durability.gives(standard.ack()) ? standard.ack() : Ack.QUORUM);
    if (ack == Ack.ONE || ack == Ack.ALL) {
      throw Rejection.invalid(needsLeaderless("ack", ack));
    }
    Consistency read = context.choice("read", standard.read());
    if (read != Consistency.LINEARIZABLE && read != Consistency.LOCAL) {
      throw Rejection.invalid(needsLeaderless("read", read));
    }
    if (!durability.gives(ack)) {
      throw Rejection.invalid(
          "ack: '%s' needs durability=sync, and the keyspace would have '%s'"
              .formatted(Words.of(ack), Words.of(durability)));
    }
    return new Keyspace(
        name,
        Keyspaces.FIRST_CREATED,
        shards,
        durability,
        context.choice("on-majority-loss", standard.onMajorityLoss()),
        ack,
        read,
        quota(context));
  }

  private static Optional<Integer> shards(RequestContext context) {
    return context.integer("shards", 1, Keyspaces.MOST_SHARDS).map(Long::intValue);
  }

  private static AdminCommand reshard(RequestContext context) {
    String name = context.path().text();
    Optional<Duration> delay = context.duration(POSTPONE);
    if (context.text("shards").map("auto"::equalsIgnoreCase).orElse(delay.isPresent())) {
      return new AdminCommand.GrowKeyspace(name, delay.orElse(Duration.ZERO).toMillis());
    } else if (delay.isPresent()) {
      throw Rejection.invalid("postpone: only automatic growth can be postponed: leave out shards");
    }
    return new AdminCommand.ReshardKeyspace(name, target(context));
  }

  private static int target(RequestContext context) {
    return shards(context)
        .orElseThrow(() -> Rejection.invalid("name the number of shards, such as shards=8"));
  }

  private static String needsLeaderless(String parameter, Enum<?> value) {
    return "%s: '%s' needs mode=leaderless".formatted(parameter, Words.of(value));
  }

  /** Limits that are not given are none. */
  private static Quota quota(RequestContext context) {
    return new Quota(bytes(context), number(context, KEYS), number(context, WRITES));
  }

  private static long number(RequestContext context, String parameter) {
    return context.integer(parameter).map(number -> positive(parameter, number)).orElse(0L);
  }

  /** Rejects 0, which could mean "nothing allowed" or "no limit". */
  private static long positive(String parameter, long number) {
    if (number < 1) {
      throw Rejection.invalid("%s: %d is no limit: use 1 or more".formatted(parameter, number));
    }
    return number;
  }

  private static long bytes(RequestContext context) {
    return context
        .text(BYTES)
        .map(text -> {
          try {
            return positive(BYTES, ConfigFactory.parseMap(Map.of(BYTES, text)).getBytes(BYTES));
          } catch (ConfigException e) {
            throw Rejection.invalid("%s: '%s' is not a size such as 1GiB".formatted(BYTES, text));
          }
        })
        .orElse(0L);
  }

  private static AdminCommand limit(RequestContext context) {
    Quota quota = quota(context);
    if (quota.equals(Quota.NONE)) {
      throw Rejection.invalid(
          "give a limit, such as %s=1GiB; DELETE takes the quota away".formatted(BYTES));
    }
    return new AdminCommand.LimitKeyspace(context.path().text(), quota);
  }
}
