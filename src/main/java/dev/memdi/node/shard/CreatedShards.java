package dev.memdi.node.shard;

import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.ClusterSettings;
import dev.memdi.coordination.CoordinatorActor;
import dev.memdi.node.partition.KeyspacePartitions;
import dev.memdi.node.partition.LeaderlessPartitions;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.storage.KeyspaceConflict;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.raft.ShardReplica;
import dev.memdi.routing.CreatedRouter;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.Router;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.ShardSession;
import dev.memdi.store.capacity.KeyspaceUse;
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
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Starts and ends the shards of keyspaces that are created and dropped at run time, as the catalog
 * says. A node that was away starts with those that it had, and learns the rest from the catalog.
 *
 * <pre>
 *   created:  noted on disk ──► replicas start ──► requests are routed to them
 *   dropped:  requests are refused ──► replicas end, logs are deleted ──► noted on disk
 * </pre>
 */
public final class CreatedShards {
  public sealed interface Event {}

  /** The replica of a shard, or a partition, has stopped. */
  public record ReplicaEnded(int firstOfKeyspace, int shard) implements Event {}

  /** It is time for another attempt to write the list of keyspaces. */
  public record SaveAgain(CreatedKeyspaces keyspaces) implements Event {}

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final EventContext<?, Event> events;
  private final ActorContext<?> context;
  private final ShardSpawner spawner;
  private final LeaderDirectory leaders;
  private final LeaderlessPartitions leaderless;
  private final KeyspaceRecords records;
  private final ClusterSettings configured;
  private final KeyspaceConflict conflict;
  private final NodeParts parts;
  private final Map<Integer, RunningKeyspace> running = new TreeMap<>(); // by the first shard
  private final Set<Integer> gone = new HashSet<>(); // the first shards of dropped keyspaces
  private final Map<String, CreatedRouter> routers = new HashMap<>(); // also of dropped keyspaces
  private CreatedKeyspaces counted; // the catalog's latest list
  private boolean unsaved;
  private boolean lost;
  private volatile UsableRouters live;

  public CreatedShards(
      EventContext<?, Event> events,
      NodeParts parts,
      ShardSpawner spawner,
      LeaderDirectory leaders,
      LeaderlessPartitions leaderless) {
    this.events = events;
    this.context = events.actor();
    this.parts = parts;
    this.spawner = spawner;
    this.leaders = leaders;
    this.leaderless = leaderless;
    this.live = UsableRouters.of(leaderless.configured(), List.of());
    this.records = parts.keyspaceRecords();
    this.configured = parts.settings().cluster();
    this.conflict = new KeyspaceConflict(configured::hasKeyspace, parts.membership()::stopAsUnfit);
    this.counted = records.load();
    counted.inOrder().forEach(this::start);
    show();
  }

  /**
   * The keyspaces of which this node has data, also those that the catalog does not list. Empty if
   * another catalog has numbered their shards.
   */
  public List<CreatedKeyspace> held(CreatedKeyspaces catalog) {
    return running.values().stream()
        .filter(present -> !present.dropping && catalog.equals(counted))
        .map(present -> present.created)
        .toList();
  }

  /** Thread-safe. */
  public UsableRouters routers() {
    return live;
  }

  /** The shards whose replicas have not ended. */
  public Stream<ShardSpawner.ShardActors> shards() {
    return running.values().stream()
        .flatMap(keyspace ->
            keyspace.shards.stream().filter(shard -> keyspace.left.contains(shard.number())));
  }

  /**
   * Starts and drops keyspaces, so that they are those of the catalog. Returns whether any was
   * started.
   */
  public boolean follow(CreatedKeyspaces catalog) {
    if (conflict.stopsNode(catalog) || catalog.isEmpty() || (catalog.equals(counted) && !unsaved)) {
      return false;
    }
    if (!counted.isContinuedBy(catalog)) { // an outdated list, or another catalog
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
    for (RunningKeyspace present : List.copyOf(running.values())) {
      CreatedKeyspace created = present.created;
      if (!present.dropping
          && !catalog.lists(created.keyspace().first())
          && !catalog.mayLack(created.number())) {
        drop(present);
      }
    }
    catalog.inOrder().forEach(this::change);
    List<CreatedKeyspace> added =
        catalog.inOrder().stream()
            .filter(created -> !running.containsKey(created.keyspace().first()))
            .filter(created -> !gone.contains(created.keyspace().first())) // in an outdated list
            .filter(this::isUsable)
            .toList();
    boolean saved = save(added);
    if (saved) {
      added.forEach(this::start);
    }
    show();
    return saved && !added.isEmpty();
  }

  /** Applies a new quota, or a new name that a rebuilt catalog has given to the keyspace. */
  private void change(CreatedKeyspace changed) {
    RunningKeyspace present = running.get(changed.keyspace().first());
    if (present != null && !present.dropping && !present.created.equals(changed)) {
      boolean isRenamed = !present.created.keyspace().name().equals(changed.keyspace().name());
      present.created = changed;
      present.use.limit(changed.keyspace().quota());
      if (isRenamed) {
        spawner.followPolicy(changed.keyspace(), present.use);
        hide(present); // until it is shown with that name
        announce(changed.keyspace());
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
    try {
      records.save(new CreatedKeyspaces(counted.origin(), counted.next(), all));
      unsaved = false;
      return true;
    } catch (IOException e) {
      unsaved = true;
      context.getLog().error("can't write the list of keyspaces to the data directory", e);
      events.tellAfter(PAUSE, new SaveAgain(counted));
      return false;
    }
  }

  private void start(CreatedKeyspace created) {
    Keyspace keyspace = created.keyspace();
    parts.engines().starting(created);
    if (created.leaderless().isPresent()) {
      boolean isInitialVoter =
          created.initialVoters().stream().anyMatch(voter -> voter.id().equals(parts.self().id()));
      running.put(
          keyspace.first(),
          new RunningKeyspace(
              created, leaderless.start(created.leaderless().get(), isInitialVoter)));
      context.getLog().info("keyspace {} is here, without leaders", keyspace.name());
      return;
    }
    records.starting(keyspace);
    KeyspaceUse use = new KeyspaceUse(keyspace.first(), keyspace.shards(), keyspace.quota());
    List<ShardSpawner.ShardActors> shards =
        spawner.spawn(
            keyspace,
            Optional.of(ShardSpawner.initialVoters(created.initialVoters())),
            use,
            leaders::leaderChanged);
    for (ShardSpawner.ShardActors shard : shards) {
      events.tellWhenStopped(shard.replica(), new ReplicaEnded(keyspace.first(), shard.number()));
    }
    running.put(keyspace.first(), new RunningKeyspace(created, shards, use));
    announce(keyspace);
  }

  private void announce(Keyspace keyspace) {
    context
        .getLog()
        .info(
            "keyspace {} has the shards {} to {}",
            keyspace.name(),
            keyspace.first(),
            keyspace.end() - 1);
  }

  private void hide(RunningKeyspace present) {
    present.router.ifPresent(CreatedRouter::drop);
    present.router = Optional.empty();
  }

  /** Reuses the router of a dropped keyspace with the same name, since clients may have kept it. */
  private void serve(RunningKeyspace present) {
    Router shards = present.router(parts, spawner.peers());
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
      events.tellWhenStopped(deletions.get(i), new ReplicaEnded(first, first + i));
    }
    for (ShardSpawner.ShardActors shard : present.shards) {
      shard.session().tell(new ShardSession.Dropped(name));
      shard.coordinator().tell(new CoordinatorActor.Stop());
      shard.replica().tell(new ShardReplica.Drop());
    }
    finishIfOver(present);
  }

  /** A replica has ended: it was dropped, it failed, or the node is stopping. */
  public void ended(ReplicaEnded ended) {
    RunningKeyspace present = running.get(ended.firstOfKeyspace());
    // a replica that has failed leaves its log: the next run of the node deletes it
    if (present != null && (present.dropping || !present.created.keyspace().isOnDisk())) {
      present.left.remove(ended.shard());
      finishIfOver(present);
    }
  }

  private void finishIfOver(RunningKeyspace present) {
    if (present.dropping && present.left.isEmpty()) {
      running.remove(present.created.keyspace().first());
      gone.add(present.created.keyspace().first());
      present.partitions.ifPresent(leaderless::ended);
      records.dropped(present.created.keyspace());
      parts.engines().dropped(present.created);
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
    final List<ShardSpawner.ShardActors> shards;
    final Optional<KeyspacePartitions> partitions; // if it has no leaders
    final KeyspaceUse use;
    final Set<Integer> left = new HashSet<>();
    boolean dropping;

    RunningKeyspace(
        CreatedKeyspace created, List<ShardSpawner.ShardActors> shards, KeyspaceUse use) {
      this.created = created;
      this.shards = shards;
      this.partitions = Optional.empty();
      this.use = use;
      shards.forEach(shard -> left.add(shard.number()));
    }

    /** A leaderless keyspace. */
    RunningKeyspace(CreatedKeyspace created, KeyspacePartitions partitions) {
      this.created = created;
      this.shards = List.of();
      this.partitions = Optional.of(partitions);
      this.use = new KeyspaceUse(LeaderlessKeyspace.PARTITIONS, created.keyspace().quota());
      for (int i = 0; i < LeaderlessKeyspace.PARTITIONS; i++) {
        left.add(created.keyspace().first() + i);
      }
    }

    /** A new router to its shards or partitions. */
    Router router(NodeParts parts, Peers peers) {
      return partitions
          .map(present -> present.router(created.leaderless().orElseThrow()))
          .orElseGet(() ->
              ShardRouter.ofShards(
                  created.keyspace(),
                  shards.stream().map(ShardSpawner.ShardActors::session).toList(),
                  shards.stream().map(ShardSpawner.ShardActors::reads).toList(),
                  parts.settings().limits().message(),
                  parts.limits(),
                  peers));
    }
  }
}
