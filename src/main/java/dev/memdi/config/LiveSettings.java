package dev.memdi.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.ClusterView;
import dev.memdi.api.EvictionPolicy;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings in force on this node. Read them anew each time, because {@linkplain SettingTable
 * some} can change while the node runs. The command line overrides a cluster-wide value, which
 * overrides the configuration file.
 */
public final class LiveSettings implements Supplier<Settings> {
  /**
   * The setting that {@code memdi standby} turns to {@code yes}, and its promotion to {@code no}.
   */
  public static final String STANDBY = "memdi.redis.standby";

  /** Each node keeps the cluster's settings in its heap, and rewrites their file at each change. */
  private static final int MAX_VALUE_LENGTH = 1024;

  private final Optional<Config> own;
  private final UserFeed users = new UserFeed();
  private volatile InForce inForce;
  private volatile boolean caughtUp;
  private volatile Limits limits;
  private @Nullable ClusterView view;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  /**
   * The catalog's part: the cluster-wide settings, the keyspaces created at run time, and the
   * quotas of the others.
   */
  private record Agreed(
      SortedMap<String, String> settings, List<Keyspace> created, Map<String, Quota> quotas) {
    static final Agreed NOTHING = new Agreed(Collections.emptySortedMap(), List.of(), Map.of());

    Agreed {
      settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
      created = List.copyOf(created);
      quotas = Map.copyOf(quotas);
    }
  }

  /**
   * @param config also has the keyspaces that were created at run time
   * @param keyspaces all of them with their policies, by name
   * @param requests the defaults for requests, by the name of the keyspace
   * @param created by the first shard of each generation
   * @param differing the live settings of which this node has its own value
   */
  private record InForce(
      Config config,
      Settings settings,
      Map<String, Keyspace> keyspaces,
      Map<String, RequestDefaults> requests,
      Map<String, EvictionPolicy> evictions,
      Set<String> redelivering,
      Set<String> configured,
      Map<Integer, Keyspace> created,
      Agreed agreed,
      SortedMap<String, String> differing) {
    static InForce of(
        Config config,
        Settings settings,
        Settings whole,
        Agreed agreed,
        SortedMap<String, String> differing) {
      ClusterSettings all = whole.cluster();
      Map<String, Keyspace> keyspaces = new HashMap<>();
      Map<String, RequestDefaults> requests = new HashMap<>();
      Stream<Keyspace> leaderless = all.leaderless().stream().map(LeaderlessKeyspace::view);
      for (Keyspace keyspace :
          Stream.concat(all.keyspaces().inOrder().stream(), leaderless).toList()) {
        keyspaces.put(keyspace.name(), keyspace);
        requests.put(keyspace.name(), settings.requests().in(keyspace));
      }
      return new InForce(
          config,
          settings,
          keyspaces,
          requests,
          whole.store().evictions(),
          whole.store().redelivering(),
          settings.cluster().keyspaces().inOrder().stream()
              .map(Keyspace::name)
              .collect(Collectors.toSet()),
          agreed.created.stream().collect(Collectors.toMap(Keyspace::first, it -> it, (a, _) -> a)),
          agreed,
          Collections.unmodifiableSortedMap(new TreeMap<>(differing)));
    }

    boolean isConfigured(Keyspace keyspace) {
      return !keyspace.isCreated() || configured.contains(keyspace.name());
    }

    /** Another keyspace may have had the same name, but never the same shards. */
    EvictionPolicy eviction(Keyspace keyspace) {
      EvictionPolicy policy = evictions.getOrDefault(keyspace.name(), EvictionPolicy.NOEVICTION);
      if (!policy.evicts() || isConfigured(keyspace)) {
        return policy;
      }
      Keyspace listed = created.get(keyspace.first());
      return listed != null && listed.name().equals(keyspace.name())
          ? policy
          : EvictionPolicy.NOEVICTION;
    }
  }

  private LiveSettings(Optional<Config> own, Settings settings) {
    this.own = own;
    this.limits = settings.limits();
    this.inForce =
        InForce.of(
            own.orElseGet(ConfigFactory::empty),
            settings,
            settings,
            Agreed.NOTHING,
            own.map(LiveKeys::onCommandLine).orElseGet(Collections::emptySortedMap));
  }

  /**
   * Reads the node's own settings.
   *
   * @throws InvalidConfigException if they are wrong
   */
  public static LiveSettings of(Config config) {
    return new LiveSettings(Optional.of(Settings.whole(config)), Settings.from(config));
  }

  /** The names of the settings of a keyspace that can change while nodes run. */
  public static List<String> ofKeyspace(String name) {
    return LiveKeys.POLICIES.stream().map(policy -> LiveKeys.path(name, policy)).toList();
  }

  /** Settings that were built in code and never change. */
  public static LiveSettings fixed(Settings settings) {
    return new LiveSettings(Optional.empty(), settings);
  }

  /**
   * A keyspace without leaders that an operator wants to create, checked like those in the
   * configuration.
   *
   * @param settings as in {@code memdi.keyspaces}, without name and mode
   * @throws InvalidConfigException says what is wrong
   */
  public LeaderlessKeyspace leaderless(String name, Map<String, String> settings) {
    Config whole = own.orElseGet(() -> Settings.whole(ConfigFactory.empty()));
    return LiveKeys.leaderless(whole, name, settings);
  }

  @Override
  public Settings get() {
    return inForce.settings;
  }

  /** The limits in force: those of {@link #get}, lowered for the other nodes of the cluster. */
  public Limits limits() {
    return limits;
  }

  public synchronized void viewChanged(ClusterView latest) {
    view = latest.nodes().isEmpty() ? view : latest;
    updateLimits();
  }

  private void updateLimits() {
    limits = view == null ? get().limits() : get().limits().in(view);
  }

  /** The defaults for requests to that keyspace. */
  public RequestDefaults requests(Keyspace keyspace) {
    InForce present = inForce;
    RequestDefaults known = present.requests.get(keyspace.name());
    return known == null ? present.settings.requests().in(keyspace) : known;
  }

  /** The keyspace with the policy in force. */
  public Keyspace keyspace(Keyspace keyspace) {
    if (keyspace.name().equals(Keyspace.SYSTEM)) {
      return get().cluster().keyspaces().system();
    }
    InForce present = inForce;
    Keyspace known = present.keyspaces.get(keyspace.name());
    Keyspace current = known == null ? keyspace : keyspace.withPolicyOf(known);
    Quota quota = present.agreed.quotas.get(keyspace.name());
    return quota == null || !present.isConfigured(keyspace) ? current : current.with(quota);
  }

  /** Whether the elements that a dead node has popped from that keyspace go back. */
  public boolean redelivers(Keyspace keyspace) {
    InForce present = inForce; // a new keyspace may serve before its settings are known here
    boolean isKnown = keyspace.isLeaderless() || present.keyspaces.containsKey(keyspace.name());
    return present.redelivering.contains(isKnown ? keyspace.name() : Keyspace.DEFAULT);
  }

  /** Whether the cluster takes the writes of {@code memdi standby}, and no others. */
  public boolean isStandby() {
    return ofCluster(STANDBY).filter("yes"::equalsIgnoreCase).isPresent();
  }

  /** The name of the setting that {@link #redelivers} reads. */
  public static String redeliverKey(String keyspace) {
    return LiveKeys.path(keyspace, "redeliver");
  }

  /** The eviction policy of that keyspace. Internal and leaderless ones evict nothing. */
  public EvictionPolicy eviction(Keyspace keyspace) {
    return inForce.eviction(keyspace);
  }

  /**
   * Whether the cluster has given the keyspace that policy and that quota at the same time. False
   * until {@link #caughtUp}: the node's configuration and its cached catalog may be outdated.
   */
  public boolean confirms(Keyspace keyspace, EvictionPolicy policy, Quota quota) {
    if (!caughtUp) {
      return own.isEmpty();
    }
    InForce present = inForce;
    Keyspace created = present.created.get(keyspace.first());
    Quota agreed = created == null ? present.agreed.quotas.get(keyspace.name()) : created.quota();
    return present.eviction(keyspace) == policy
        && quota.equals(agreed == null ? Quota.NONE : agreed);
  }

  /** The node follows a catalog that was written after its start. */
  public void caughtUp() {
    caughtUp = own.isPresent();
  }

  /** The users of the cluster, which the catalog has too. */
  public UserFeed users() {
    return users;
  }

  /** Whether {@link #caughtUp} has happened. */
  public boolean isCurrent() {
    return caughtUp;
  }

  /** Calls {@code listener} after each change, before other nodes learn that this one has it. */
  public void listen(Runnable listener) {
    listeners.add(listener);
  }

  /** The name of the setting that has a keyspace's eviction policy. */
  public static String evictionKey(String keyspace) {
    return LiveKeys.path(keyspace, "eviction");
  }

  /** The value that is set for the cluster, if it is in force here. */
  public Optional<String> ofCluster(String key) {
    InForce present = inForce;
    return Optional.ofNullable(present.agreed.settings.get(key))
        .filter(_ -> !present.differing.containsKey(key));
  }

  /**
   * The live settings that do not follow the cluster on this node, with the values in force: those
   * on its command line, and those whose value for the cluster is invalid here.
   */
  public SortedMap<String, String> differing() {
    return inForce.differing;
  }

  /** Why a setting can't have this value for the cluster, as far as this node can tell. */
  public Optional<String> problem(String key, String value) {
    if (value.length() > MAX_VALUE_LENGTH) {
      return Optional.of("the value has more than %d characters".formatted(MAX_VALUE_LENGTH));
    }
    return own.isEmpty()
        ? Optional.of("the settings of this node can't change")
        : change(inForce.config, key, value).problem();
  }

  /**
   * Puts the settings of the cluster in force. Returns a text for each one that is invalid on this
   * node, which keeps its own value.
   *
   * @param created the keyspaces that were created at run time, and also have settings; a resharded
   *     one with its initial shards, and with those of each generation
   * @param quotas those of the other keyspaces, by name
   */
  public synchronized List<String> follow(
      SortedMap<String, String> cluster, List<Keyspace> created, Map<String, Quota> quotas) {
    Agreed agreed = new Agreed(cluster, created, quotas);
    if (own.isEmpty() || agreed.equals(inForce.agreed)) {
      return List.of();
    }
    SortedMap<String, String> differing = new TreeMap<>(LiveKeys.onCommandLine(own.get()));
    List<String> problems = new ArrayList<>();
    Change keyspaces = check(own.get(), config -> LiveKeys.with(config, created));
    keyspaces.problem().ifPresent(problems::add);
    Config config = keyspaces.config();
    for (Map.Entry<String, String> setting : cluster.entrySet()) {
      String key = setting.getKey();
      if (!differing.containsKey(key)) {
        Change change = change(config, key, setting.getValue());
        config = change.config();
        if (change.problem().isPresent()) {
          problems.add(change.problem().get());
          differing.put(key, LiveKeys.value(config, key));
        }
      }
    }
    Settings all = Settings.from(config);
    Settings configured = Settings.from(LiveKeys.withKeyspacesOf(own.get(), config));
    inForce = InForce.of(config, configured, all, agreed, differing);
    updateLimits();
    listeners.forEach(Runnable::run);
    return problems;
  }

  /**
   * @param config as before if there is a problem
   */
  private record Change(Config config, Optional<String> problem) {}

  private static Change change(Config config, String key, String value) {
    Change change = check(config, before -> LiveKeys.with(before, key, value));
    Optional<String> problem =
        change
            .problem()
            .map(wrong -> LiveKeys.inWordsOf(key, config, wrong))
            .or(() -> SettingTable.belowMinimum(change.config(), key));
    return new Change(problem.isPresent() ? config : change.config(), problem);
  }

  private static Change check(Config config, UnaryOperator<Config> changing) {
    try {
      Config changed = changing.apply(config);
      if (!changed.equals(config)) {
        Settings.from(changed);
      }
      return new Change(changed, Optional.empty());
    } catch (InvalidConfigException e) {
      return new Change(config, Optional.of(String.join("; ", e.problems())));
    }
  }
}
