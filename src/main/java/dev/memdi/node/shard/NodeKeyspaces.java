package dev.memdi.node.shard;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.CatalogWriter;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.config.ClusterSettings;
import dev.memdi.node.partition.KeyspacePartitions;
import dev.memdi.node.partition.LeaderlessPartitions;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.storage.KeyspaceConflict;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.generation.CreatedRouter;
import dev.memdi.routing.generation.KeyspaceRouter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Starts and ends the shards of all keyspaces, as the configuration and the catalog say. A node
 * that was away starts with those that it had, and learns the rest from the catalog.
 *
 * <pre>
 *   created:  noted on disk ──► replicas start ──► requests are routed to them
 *   dropped:  requests are refused ──► replicas end, logs are deleted ──► noted on disk
 * </pre>
 */
public final class NodeKeyspaces {
  public sealed interface Event {}

  /** The replica of a shard, or a partition, has stopped. */
  record ReplicaEnded(int firstOfKeyspace, int shard) implements Event {}

  /** It is time for another attempt to write the list of keyspaces. */
  record SaveAgain() implements Event {}

  /** A retired shard has refused a request of this node. The catalog may not know of that yet. */
  record SuccessorNamed(int firstOfKeyspace, ShardGeneration successor) implements Event {}

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final EventContext<?, Event> events;
  private final ActorContext<?> context;
  private final ShardedKeyspace.Host host;
  private final LeaderlessPartitions leaderless;
  private final KeyspaceRecords records;
  private final ClusterSettings configured;
  private final KeyspaceConflict conflict;
  private final NodeParts parts;
  private final CreatedKeyspaces noted; // by the last run of this node
  // both by the first initial shard: the keyspaces with leaders, and the created ones
  private final Map<Integer, ShardedKeyspace> sharded = new ConcurrentSkipListMap<>();
  private final Map<Integer, RunningKeyspace> running = new TreeMap<>();
  private final Set<Integer> gone = new HashSet<>(); // the first shards of dropped keyspaces
  private final Map<String, CreatedRouter> routers = new HashMap<>(); // also of dropped keyspaces
  private volatile CreatedKeyspaces counted; // the catalog's latest list
  private CreatedKeyspaces received = CreatedKeyspaces.NONE; // the same, but never from the disk
  private volatile CreatedKeyspaces offered = CreatedKeyspaces.NONE; // the last, even if ignored
  private CreatedKeyspaces lastSaved;
  private boolean hasCurrentCatalog;
  private boolean savesAgain;
  private boolean lost;
  private volatile UsableRouters live;

  public NodeKeyspaces(
      EventContext<?, Event> events,
      NodeParts parts,
      ShardSpawner spawner,
      LeaderDirectory leaders,
      LeaderlessPartitions leaderless) {
    this.events = events;
    this.context = events.actor();
    this.parts = parts;
    this.host = new ShardedKeyspace.Host(events, parts, spawner, leaders, this::saveLater);
    this.leaderless = leaderless;
    this.live = UsableRouters.of(leaderless.configured(), List.of());
    this.records = parts.keyspaceRecords();
    this.configured = parts.settings().cluster();
    this.conflict = new KeyspaceConflict(configured::hasKeyspace, parts.membership()::stopAsUnfit);
    this.noted = records.load();
    this.counted = noted;
    this.lastSaved = noted;
    configured.keyspaces().inOrder().forEach(keyspace -> startShards(keyspace, Optional.empty()));
    counted.inOrder().forEach(this::start);
    sharded.values().forEach(keyspace -> keyspace.apply(received, true));
    show();
  }

  /** The routers of the configured keyspaces with leaders. They follow reshardings. */
  public List<Router> configuredRouters() {
    return configured.keyspaces().inOrder().stream()
        .<Router>flatMap(keyspace -> routerOf(keyspace.first()).stream())
        .toList();
  }

  private Optional<KeyspaceRouter> routerOf(int id) {
    return shardsOf(id).map(ShardedKeyspace::router);
  }

  /** The router to one generation, which forwards nothing; empty if it is not here. Thread-safe. */
  public Optional<ShardRouter> routerOf(ShardGeneration generation) {
    return sharded.values().stream()
        .flatMap(keyspace -> keyspace.router().shardsOf(generation).stream())
        .findFirst();
  }

  private Optional<ShardedKeyspace> shardsOf(int id) {
    return Optional.ofNullable(sharded.get(id));
  }

  private List<KeyspaceShards> generations() {
    return sharded.values().stream().flatMap(keyspace -> keyspace.note().stream()).toList();
  }

  /** Applies the quotas of the configured keyspaces, which are given by name. */
  public void limit(Map<String, Quota> quotas) {
    for (Keyspace keyspace : configured.keyspaces().inOrder()) {
      shardsOf(keyspace.first())
          .ifPresent(shards -> shards.limit(quotas.getOrDefault(keyspace.name(), Quota.NONE)));
    }
  }

  /** This node's list, if it has generations that a catalog of that origin has not numbered. */
  Optional<CreatedKeyspaces> lostBy(String origin) {
    return Optional.of(counted)
        .filter(own -> own.isResharded() && !own.isEmpty() && !own.origin().equals(origin));
  }

  /** Whether neither a catalog nor the disk has told this node of any shards. */
  boolean hasNoList() {
    return counted.isEmpty();
  }

  /** The catalog's last list, unless this node has ignored it. Thread-safe. */
  Optional<CreatedKeyspaces> followedList() {
    return Optional.of(offered).filter(counted::equals);
  }

  /** Thread-safe. */
  ShardVote vote(int id, String origin) {
    return lostBy(origin).isPresent()
        ? ShardVote.VETO
        : shardsOf(id).map(ShardedKeyspace::vote).orElse(ShardVote.UNKNOWN);
  }

  /** All parts of the node have acted on that catalog. Returns whether any shard was started. */
  public boolean followed(ClusterCatalog catalog) {
    if (!catalog.has(parts.self().id())) {
      return false;
    }
    boolean isFirst = !hasCurrentCatalog;
    hasCurrentCatalog = true;
    boolean started = isFirst && !received.isEmpty() && update();
    sharded.values().forEach(ShardedKeyspace::catalogIsCurrent);
    return started;
  }

  /** Handles an event. Returns whether any shard was started. */
  public boolean on(Event event) {
    return switch (event) {
      case SaveAgain _ -> {
        savesAgain = false;
        yield update();
      }
      case SuccessorNamed(int id, ShardGeneration successor) ->
          shardsOf(id).map(keyspace -> keyspace.learn(successor)).orElse(false) && update();
      case ReplicaEnded(int id, int shard) -> {
        // it was dropped, it failed, or the node is stopping
        shardsOf(id).ifPresent(keyspace -> keyspace.ended(shard));
        Optional.ofNullable(running.get(id)).ifPresent(present -> present.deleting.remove(shard));
        forgetDeleted();
        yield false;
      }
    };
  }

  /**
   * The keyspaces of which this node has data, also those that the catalog does not list. Empty if
   * another catalog has numbered their shards.
   */
  public CatalogWriter.KeyspacesHeld held() {
    return offered.equals(counted)
        ? new CatalogWriter.KeyspacesHeld(
            running.values().stream()
                .filter(present -> !present.dropping)
                .map(present -> present.created)
                .toList(),
            generations())
        : new CatalogWriter.KeyspacesHeld(List.of(), List.of());
  }

  /** Thread-safe. */
  public UsableRouters routers() {
    return live;
  }

  /** The shards whose replicas have not ended. */
  public Stream<ShardSpawner.ShardActors> shards() {
    return sharded.values().stream().flatMap(ShardedKeyspace::shards);
  }

  /**
   * Starts and drops keyspaces, so that they are those of the catalog. Returns whether any was
   * started.
   */
  public boolean follow(CreatedKeyspaces catalog) {
    offered = catalog;
    if (conflict.stopsNode(catalog) || catalog.isEmpty() || catalog.equals(received)) {
      return false;
    }
    if (!counted.isContinuedBy(catalog)) { // an outdated list, or another catalog
      catalog.generations().values().stream()
          .filter(record -> !record.isResharded() && !counted.origin().equals(catalog.origin()))
          .forEach(
              record -> shardsOf(record.id()).ifPresent(ShardedKeyspace::keepConfiguredShards));
      if (!lost && !counted.origin().equals(catalog.origin())) {
        lost = true;
        context
            .getLog()
            .error(
                "the catalog has lost its list of keyspaces; this node keeps those that it has: {}",
                running.values().stream().map(each -> each.created.keyspace().name()).toList());
      }
      return false;
    }
    counted = catalog;
    received = catalog;
    for (RunningKeyspace present : List.copyOf(running.values())) {
      CreatedKeyspace created = present.created;
      if (!present.dropping
          && !catalog.lists(created.keyspace().first())
          && !catalog.mayLack(created.number())) {
        drop(present);
      }
    }
    catalog.inOrder().forEach(this::change);
    sharded.values().forEach(keyspace -> keyspace.learn(catalog));
    return update();
  }

  private boolean update() {
    List<CreatedKeyspace> added =
        received.inOrder().stream()
            .filter(created -> !running.containsKey(created.keyspace().first()))
            .filter(created -> !gone.contains(created.keyspace().first())) // in an outdated list
            // the cached catalog on disk may still list one that the last run has dropped
            .filter(created -> hasCurrentCatalog || created.number() >= noted.next())
            .filter(this::isUsable)
            .toList();
    boolean saved = save(added);
    if (saved) {
      added.forEach(this::start);
    }
    boolean started = saved && !added.isEmpty();
    boolean isDurable = saved && records.isDurable();
    if (!isDurable) {
      saveLater();
    }
    for (ShardedKeyspace keyspace : sharded.values()) {
      started |= keyspace.apply(received, isDurable);
    }
    forgetDeleted();
    show();
    return started;
  }

  /** Applies a new quota, or a new name that a rebuilt catalog has given to the keyspace. */
  private void change(CreatedKeyspace changed) {
    RunningKeyspace present = running.get(changed.keyspace().first());
    if (present != null && !present.dropping && !present.created.equals(changed)) {
      boolean isRenamed = !present.created.keyspace().name().equals(changed.keyspace().name());
      present.created = changed;
      shardsOf(changed.keyspace().first()).ifPresent(shards -> shards.changed(changed.keyspace()));
      if (isRenamed) {

        hide(present); // until it is shown with that name
        ShardedKeyspace.announce(context.getLog(), counted.serving(changed.keyspace()));
      }
      present.router.ifPresent(router -> router.changed(changed.keyspace()));
    }
  }

  private boolean isUsable(CreatedKeyspace created) {
    String name = created.keyspace().name();
    boolean usable = !configured.hasKeyspace(name);
    if (!usable) {
      context.getLog().error(KeyspaceConflict.text(name));
    }
    return usable;
  }

  /** Notes the keyspaces of this node and {@code added}. Tries again later if that fails. */
  private boolean save(List<CreatedKeyspace> added) {
    List<CreatedKeyspace> all = new ArrayList<>(added);
    running.values().forEach(present -> all.add(present.created));
    List<KeyspaceShards> generations = new ArrayList<>(generations());
    added.forEach(created -> known(created.keyspace()).ifPresent(generations::add));
    CreatedKeyspaces note =
        new CreatedKeyspaces(counted.origin(), counted.next(), all).withGenerations(generations);
    try {
      if (!note.equals(lastSaved) || !records.isDurable()) {
        records.save(note);
        lastSaved = note;
      }
      return true;
    } catch (IOException e) {
      lastSaved = CreatedKeyspaces.NONE; // the disk may have either note
      context.getLog().error("can't write the list of keyspaces to the data directory", e);
      saveLater();
      return false;
    }
  }

  private void saveLater() {
    if (!savesAgain) {
      savesAgain = true;
      events.tellAfter(PAUSE, new SaveAgain());
    }
  }

  /** The record with which a keyspace starts. */
  private Optional<KeyspaceShards> known(Keyspace initial) {
    return Optional.ofNullable(noted.generations().get(initial.first()))
        .map(own -> own.following(received))
        .or(() -> Optional.ofNullable(received.generations().get(initial.first())));
  }

  private void startShards(Keyspace initial, Optional<CreatedKeyspace> created) {
    sharded.put(initial.first(), new ShardedKeyspace(host, initial, created, known(initial)));
  }

  private void start(CreatedKeyspace created) {
    Keyspace keyspace = created.keyspace();
    if (created.leaderless().isPresent()) {
      parts.engines().starting(created);
      boolean isInitialVoter =
          created.initialVoters().stream().anyMatch(voter -> voter.id().equals(parts.self().id()));
      running.put(
          keyspace.first(),
          new RunningKeyspace(
              created, Optional.of(leaderless.start(created.leaderless().get(), isInitialVoter))));
      context.getLog().info("keyspace {} is here, without leaders", keyspace.name());
      return;
    }
    startShards(keyspace, Optional.of(created));
    running.put(keyspace.first(), new RunningKeyspace(created, Optional.empty()));
  }

  private void hide(RunningKeyspace present) {
    present.router.ifPresent(CreatedRouter::drop);
    present.router = Optional.empty();
  }

  /** Reuses the router of a dropped keyspace with the same name, since clients may have kept it. */
  private void serve(RunningKeyspace present) {
    Router shards =
        present
            .partitions
            .map(partitions -> partitions.router(present.created.leaderless().orElseThrow()))
            .orElseGet(() -> routerOf(present.created.number()).orElseThrow());
    String name = shards.keyspace().name();
    CreatedRouter router = routers.get(name);
    if (router == null || !router.serve(shards)) {
      router = new CreatedRouter(shards);
      routers.put(name, router);
    }
    present.router = Optional.of(router);
  }

  private void drop(RunningKeyspace present) {
    String name = present.created.keyspace().name();
    context.getLog().info("keyspace {} was dropped: deleting its data", name);
    present.dropping = true;
    hide(present);
    int first = present.created.keyspace().first();
    List<ActorRef<?>> deletions = present.partitions.map(leaderless::drop).orElse(List.of());
    for (int i = 0; i < deletions.size(); i++) {
      present.deleting.add(first + i);
      events.tellWhenStopped(deletions.get(i), new ReplicaEnded(first, first + i));
    }
    shardsOf(first).ifPresent(ShardedKeyspace::drop);
  }

  private void forgetDeleted() {
    boolean changed = false;
    for (ShardedKeyspace keyspace : sharded.values()) {
      changed |= keyspace.forgetDeleted();
    }
    sharded.values().removeIf(ShardedKeyspace::isDeleted);
    for (RunningKeyspace present : List.copyOf(running.values())) {
      Keyspace keyspace = present.created.keyspace();
      if (present.dropping
          && present.deleting.isEmpty()
          && !sharded.containsKey(keyspace.first())) {
        running.remove(keyspace.first());
        gone.add(keyspace.first());
        present.partitions.ifPresent(partitions -> {
          leaderless.ended(partitions);
          records.dropped().accept(keyspace);
        });
        parts.engines().dropped(present.created);
        changed = true;
      }
    }
    if (changed) {
      save(List.of());
    }
  }

  /**
   * Of two keyspaces with one name, clients use the one that the catalog lists. It may lack the
   * other, if it was rebuilt while this node was away.
   */
  private void show() {
    Map<String, RunningKeyspace> shown = new TreeMap<>();
    for (RunningKeyspace present : running.values()) {
      if (!present.dropping) {
        shown.merge(
            present.created.keyspace().name(),
            present,
            (one, other) -> counted.lists(other.created.keyspace().first()) ? other : one);
      }
    }
    running.values().stream().filter(present -> !shown.containsValue(present)).forEach(this::hide);
    shown.values().stream().filter(present -> present.router.isEmpty()).forEach(this::serve);
    live =
        UsableRouters.of(
            leaderless.configured(),
            running.values().stream().<Router>flatMap(each -> each.router.stream()).toList());
  }

  /** A created keyspace whose data this node has, or is deleting. */
  private static final class RunningKeyspace {
    CreatedKeyspace created;
    Optional<CreatedRouter> router = Optional.empty(); // while clients can use it
    final Optional<KeyspacePartitions> partitions; // if it has no leaders
    final Set<Integer> deleting = new HashSet<>(); // partitions
    boolean dropping;

    RunningKeyspace(CreatedKeyspace created, Optional<KeyspacePartitions> partitions) {
      this.created = created;
      this.partitions = partitions;
    }
  }
}
