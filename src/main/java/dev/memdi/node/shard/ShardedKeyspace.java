package dev.memdi.node.shard;

import dev.memdi.admin.ShardState;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Finding;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Quota;
import dev.memdi.api.resharding.ReshardingRules;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.catalog.entry.CreatedKeyspace;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.catalog.entry.KeyspaceShards;
import dev.memdi.node.parts.EventContext;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.raft.DirectReads;
import dev.memdi.routing.LeaderDirectory;
import dev.memdi.routing.ShardRouter;
import dev.memdi.routing.ShardSession;
import dev.memdi.routing.generation.KeyspaceRouter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The generations of a keyspace with leaders on this node, whether it is configured or created.
 * Each change has three steps: {@link #learn} it, save the {@link #note}, and {@link #apply} it.
 */
public final class ShardedKeyspace {
  /**
   * The parts of the node that all keyspaces share. {@code retry} has {@link #apply} called soon.
   */
  record Host(
      EventContext<?, NodeKeyspaces.Event> events,
      NodeParts parts,
      ShardSpawner spawner,
      LeaderDirectory leaders,
      Runnable retry) {}

  private static final Comparator<ShardGeneration> BY_AGE =
      Comparator.comparingInt(ShardGeneration::first);

  private final Host host;
  private final NodeParts parts;
  private final Optional<CreatedKeyspace> created;
  private final Map<ShardGeneration, RunningGeneration> running =
      new ConcurrentSkipListMap<>(BY_AGE);
  private final Set<ShardGeneration> dropped = new TreeSet<>(BY_AGE);
  private final KeyspaceRouter router;
  private volatile Keyspace initial;
  private Quota quota;
  private volatile KeyspaceShards record;
  private volatile boolean isRecorded;
  private volatile boolean
      mayBeNew; // with shards = auto, until the configured shards are confirmed
  private boolean hasCurrentCatalog;
  private boolean isDropped;

  /**
   * Starts the serving generation. {@link #apply} starts the others.
   *
   * @param created empty for a configured keyspace
   */
  ShardedKeyspace(
      Host host,
      Keyspace initial,
      Optional<CreatedKeyspace> created,
      Optional<KeyspaceShards> known) {
    this.host = host;
    this.parts = host.parts();
    this.initial = initial;
    this.created = created;
    this.quota = initial.quota();
    this.record = known.orElse(KeyspaceShards.initial(initial));
    this.isRecorded = known.isPresent();
    this.mayBeNew = created.isEmpty() && mayBeginWithOneShard(parts, initial);
    this.router =
        new KeyspaceRouter(
            start(record.serving()),
            ShardGeneration.of(initial),
            parts.storeRules().resharding(),
            parts.clock(),
            new LoopScheduler(host.events().actor())::schedule,
            successor ->
                host.events().tell(new NodeKeyspaces.SuccessorNamed(initial.first(), successor)));
    if (created.isEmpty() && held().noneMatch(ShardGeneration.of(initial)::equals)) {
      // the board begins with the configured shards
      parts.board().shardStates().set(initial, ShardState.DROPPED);
      parts.keyspaceRecords().dropped().accept(initial);
    }
  }

  /** A storage engine serves one cache miss of a shard at a time, so it keeps eight shards. */
  public static boolean mayBeginWithOneShard(NodeParts parts, Keyspace configured) {
    return parts.hasCatalog()
        && parts.settings().cluster().hasAutoShards(configured.name())
        && parts.settings().engines().of(configured.name()).equals(EngineNames.MEMORY);
  }

  /** Thread-safe. */
  ShardVote vote() {
    if (isRecorded) {
      return record.isResharded() ? ShardVote.VETO : ShardVote.KEEP;
    }
    if (!mayBeNew || parts.keyspaceRecords().hadKeyspace(initial.name())) {
      return ShardVote.KEEP;
    }
    return Optional.ofNullable(running.get(ShardGeneration.of(initial)))
        .flatMap(RunningGeneration::exists)
        .map(exists -> exists ? ShardVote.KEEP : ShardVote.NEW)
        .orElse(ShardVote.UNKNOWN);
  }

  /** Lets the configured shards start without a record, since this node can't get one. */
  void keepConfiguredShards() {
    mayBeNew = false;
    updateGates();
  }

  KeyspaceRouter router() {
    return router;
  }

  /** The record for this node's disk; empty if there is nothing to note. */
  Optional<KeyspaceShards> note() {
    return Optional.of(record).filter(_ -> isRecorded);
  }

  private void hold(Stream<ShardGeneration> generations) {
    KeyspaceShards next = record.holding(generations);
    record = next;
  }

  private Stream<ShardGeneration> held() {
    return Stream.concat(record.listed().stream(), record.unlisted().stream());
  }

  Stream<ShardSpawner.ShardActors> shards() {
    return running.values().stream().flatMap(RunningGeneration::present);
  }

  void limit(Quota changed) {
    quota = changed;
    running.values().forEach(generation -> generation.use.limit(changed));
  }

  /** Applies a new quota or name of a created keyspace. */
  void changed(Keyspace keyspace) {
    initial = keyspace;
    limit(keyspace.quota());
    running.values().forEach(generation -> host.spawner().followPolicy(keyspace, generation.use));
    router.changed(keyspace);
  }

  void learn(CreatedKeyspaces catalog) {
    if (!isDropped) {

      KeyspaceShards next = record.following(catalog);
      // an outdated catalog may still list a cancelled generation
      record =
          next.loading().filter(dropped::contains).isPresent()
              ? next.cancelled().holding(held())
              : next;
      if (catalog.generations().containsKey(record.id())) {
        isRecorded = true;
      }
    }
  }

  /** A retired shard has named its successor. Returns whether that is new to this node. */
  boolean learn(ShardGeneration successor) {
    if (isDropped
        || !successor.isAfter(record.serving())
        || dropped.contains(successor)
        || running.containsKey(successor)) {
      return false;
    }
    hold(Stream.concat(held(), Stream.of(successor)));
    isRecorded = true;
    return true;
  }

  /**
   * Starts, routes to and drops generations. Returns whether any was started. They start even if
   * the note is not on disk, since a node with a failing disk must still forward requests.
   *
   * @param catalog as this run of the node has received it
   * @param isSaved whether the note is on disk. Before that nothing is deleted, since a restarted
   *     node would take the missing shards for new ones
   */
  boolean apply(CreatedKeyspaces catalog, boolean isSaved) {
    if (isDropped) {
      return false;
    }
    List<ShardGeneration> added =
        held().filter(each -> !running.containsKey(each)).sorted(BY_AGE).toList();
    added.forEach(generation -> router.add(start(generation)));
    router.serve(record.serving());
    // first, so that the node is never ready for lack of any serving shard
    parts.board().shardStates().set(record.serving().applyTo(initial), ShardState.SERVING);
    if (record.id() == 0) {
      host.leaders().firstShardIs(record.serving().first());
    }
    // the serving one last, or both would count for a moment, and a cache would evict
    running.keySet().stream()
        .sorted(Comparator.comparing(record.serving()::equals))
        .forEach(this::markStandby);
    running.forEach((generation, actors) -> {
      if (record.isObsolete(generation, catalog) && dropped.add(generation)) {
        router.remove(generation);
      }
      parts.board().shardStates().set(actors.keyspace, stateOf(generation));
      if (isSaved && dropped.contains(generation) && !mayHaveForeignData(actors)) {
        actors.delete();
      }
    });
    updateGates();
    return !added.isEmpty();
  }

  /**
   * Shards that this cluster has never used were not copied, so their data is that of another
   * cluster. A directory of an early release has no cluster ID that would have stopped the node.
   */
  private boolean mayHaveForeignData(RunningGeneration actors) {
    if (!record.skipsInitial()
        || actors.keyspace.first() != record.id()
        || !initial.isOnDisk()
        || !parts.settings().node().holdsData()) {
      return false;
    }
    Optional<Boolean> exists = actors.exists();
    if (exists.isEmpty()) {
      host.retry().run();
    } else if (exists.get()) {
      parts
          .board()
          .findings()
          .raise(
              "foreign-shards/" + initial.name(),
              new Finding(
                  Finding.Kind.UNUSED_DATA,
                  "keyspace %s has data on disk in shards that this cluster has never used. Start all nodes with their earlier data, or this node without it"
                      .formatted(initial.name())));
    }
    return exists.orElse(true);
  }

  private void markStandby(ShardGeneration generation) {
    boolean borrows = parts.storeRules().resharding().follows(ReshardingRules.Rule.COPY_BORROWS);
    for (int shard = generation.first(); shard < generation.end(); shard++) {
      parts.memory().share(shard).retired(record.retired().contains(generation));
      parts.memory().share(shard).standsBy(borrows && !generation.equals(record.serving()));
    }
  }

  private ShardState stateOf(ShardGeneration generation) {
    if (dropped.contains(generation)) {
      return ShardState.DROPPED;
    }
    return generation.equals(record.serving()) ? ShardState.SERVING : ShardState.STANDBY;
  }

  /** The node has followed a catalog that was written after its start. */
  void catalogIsCurrent() {
    hasCurrentCatalog = true;
    updateGates();
  }

  private void updateGates() {
    running.forEach((generation, actors) -> actors.allowBootstrap(mayBootstrap(generation)));
  }

  /**
   * Shards in memory start empty after all nodes have restarted, and an empty shard accepts writes.
   * These would be lost if a later generation serves, so only the serving one may start again.
   */
  private boolean mayBootstrap(ShardGeneration generation) {
    boolean mayBeReplaced = held().anyMatch(other -> other.isAfter(generation));
    return generation.equals(record.serving())
        && (isRecorded || !mayBeNew)
        && (hasCurrentCatalog || !mayBeReplaced);
  }

  private ShardRouter start(ShardGeneration generation) {
    Keyspace keyspace = generation.applyTo(initial);
    RunningGeneration actors =
        new RunningGeneration(keyspace, quota, generation.first() == initial.first());
    actors.allowBootstrap(mayBootstrap(generation));
    if (!generation.equals(record.serving())) {
      markStandby(generation); // before its replicas recover their tables
    }
    // engines are found by name, which may have changed or be shared after a rebuild of the catalog
    created.ifPresent(first ->
        parts
            .engines()
            .starting(
                new CreatedKeyspace(initial, first.initialVoters()).withEngine(first.engine())));
    parts.board().shardStates().set(keyspace, stateOf(generation));
    if (keyspace.isCreated()) {
      parts.keyspaceRecords().starting().accept(keyspace);
      announce(host.events().actor().getLog(), keyspace);
    }
    host.spawner().followPolicy(initial, actors.use);
    actors.shards.addAll(
        host.spawner()
            .spawn(
                keyspace, this::initialVoters, actors, actors.use, host.leaders()::leaderChanged));
    for (ShardSpawner.ShardActors shard : actors.shards) {
      host.events()
          .tellWhenStopped(
              shard.replica(), new NodeKeyspaces.ReplicaEnded(record.id(), shard.number()));
    }
    running.put(generation, actors);
    List<DirectReads> reads = actors.shards.stream().map(ShardSpawner.ShardActors::reads).toList();
    ShardRouter shards =
        new ShardRouter(
            keyspace,
            actors.shards.stream().map(ShardSpawner.ShardActors::session).toList(),
            reads,
            parts.settings().limits().message(),
            parts.limits(),
            host.spawner().peers(),
            Optional.of(host.spawner().partMemory()));
    host.spawner().copies().started(shards, reads, actors.shards.getFirst().coordinator());
    return shards;
  }

  static void announce(Logger log, Keyspace keyspace) {
    log.info(
        "keyspace {} has the shards {} to {}",
        keyspace.name(),
        keyspace.first(),
        keyspace.end() - 1);
  }

  private List<CreatedKeyspace.InitialVoter> initialVoters(int shard) {
    return initial.holds(shard)
        ? created.map(CreatedKeyspace::initialVoters).orElse(List.of())
        : record.initialVotersOf(shard);
  }

  /** The keyspace was dropped: deletes all its generations. */
  void drop() {
    isDropped = true;
    running.forEach((generation, actors) -> {
      if (dropped.add(generation)) {
        actors.shards.forEach(
            shard -> shard.session().tell(new ShardSession.Dropped(initial.name())));
      }
      parts.board().shardStates().set(actors.keyspace, ShardState.DROPPED);
      actors.delete();
    });
  }

  void ended(int shard) {
    running.values().forEach(generation -> generation.ended(shard));
  }

  /** Forgets the generations whose data is deleted. Returns whether there were any. */
  boolean forgetDeleted() {
    List<RunningGeneration> deleted =
        running.values().stream().filter(RunningGeneration::isDeleted).toList();
    for (RunningGeneration generation : deleted) {
      running.values().remove(generation);
      hold(running.keySet().stream());
      host.leaders().forget(generation.keyspace);
      host.spawner().copies().dropped(ShardGeneration.of(generation.keyspace));
      parts.keyspaceRecords().dropped().accept(generation.keyspace);
    }
    return !deleted.isEmpty();
  }

  boolean isDeleted() {
    return running.isEmpty();
  }
}
