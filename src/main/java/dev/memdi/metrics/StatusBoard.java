package dev.memdi.metrics;

import dev.memdi.admin.LeaderlessBoard;
import dev.memdi.admin.LeaderlessReport;
import dev.memdi.admin.NodeReport;
import dev.memdi.admin.Readiness;
import dev.memdi.admin.ShardStates;
import dev.memdi.api.Clock;
import dev.memdi.api.EngineUsage;
import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.NodeUsage;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.Seats;
import dev.memdi.api.Status;
import dev.memdi.api.resharding.ReplicaIndexes;
import dev.memdi.api.resharding.SpaceReport;
import dev.memdi.config.ClusterSettings;
import dev.memdi.durable.DurableLog;
import dev.memdi.durable.disk.RecoveryProgress;
import dev.memdi.durable.disk.RecoveryProgress.Step;
import dev.memdi.placement.core.PlacementReport;
import dev.memdi.placement.core.Space;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.StepResult;
import dev.memdi.raft.core.loss.RemovedWrites;
import dev.memdi.raft.environment.CoordinatorEvent;
import dev.memdi.raft.environment.ReplicaListener;
import dev.memdi.raft.environment.RequestCounter;
import dev.memdi.raft.environment.UnreadyIndexes;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.Latencies;
import dev.memdi.statistics.NodeStatistics;
import dev.memdi.store.StoreListener;
import dev.memdi.store.capacity.DataMemory;
import dev.memdi.store.capacity.KeyspaceUse;
import dev.memdi.store.search.IndexStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The latest state of this node's replicas. Any thread can read it, so that status requests neither
 * delay the actors nor wait for them. Also updates the meters that {@link ShardMeters} lists.
 */
public final class StatusBoard implements ReplicaListener, NodeReport, NodeStatistics.KeyCounts {
  private final NodeId self;
  private final String version;
  private final ClusterSettings settings;
  private final DataMemory memory;
  private final ClusterLimits limits;
  private final Clock clock;
  private final long startedAt;
  private final Map<Integer, Shard> shards = new ConcurrentSkipListMap<>();
  private final Map<Integer, Shard> hashed = new ConcurrentHashMap<>(); // the same, for each step

  private final ShardStates states = new ShardStates();
  private final UnreadyIndexes unreadyIndexes = new UnreadyIndexes();
  private final List<LeaderlessReport> leaderlessKeyspaces = new CopyOnWriteArrayList<>();
  private final LeaderlessBoard leaderless = new LeaderlessBoard();
  private final Findings findings = new Findings();
  private final MeterRegistry registry;
  private final Shard catalog;
  private final LoadMeter load;
  private final LongAdder blockedClients = new LongAdder();
  private final LongAdder returnedElements = new LongAdder();
  private final LongAdder expired = new LongAdder();
  private final LongAdder evicted = new LongAdder();
  private volatile @Nullable EngineMeters engines;
  private volatile Optional<Seats> catalogAssignment = Optional.empty();
  private volatile boolean hadCatalog;

  private record Shard(Keyspace keyspace, ReplicaBoard replica, ShardMeters meters) {
    long disk() {
      return replica.space(keyspace.isOnDisk()).disk();
    }
  }

  /** Creates an empty board for all shards in {@code settings}. */
  public StatusBoard(
      NodeId self,
      String version,
      ClusterSettings settings,
      DataMemory memory,
      Clock clock,
      MeterRegistry registry) {
    this.self = self;
    this.version = version;
    this.settings = settings;
    this.memory = memory;
    this.limits = new ClusterLimits(memory::mayBeFull, memory::room);
    this.clock = clock;
    this.startedAt = clock.nanos();
    this.registry = registry;
    settings.keyspaces().inOrder().forEach(this::created);
    catalog = shard(Keyspaces.SYSTEM_SHARD, settings.keyspaces().system());
    Gauge.builder("memdi.memory.used.bytes", memory::used)
        .description(
            "Heap that data takes, without the loan of a resharding; with an engine, only the recent changes")
        .register(registry);
    Gauge.builder("memdi.memory.limit.bytes", memory::limit)
        .description("The setting memdi.limits.memory")
        .register(registry);
    Gauge.builder("memdi.blocked.clients", blockedClients::sum)
        .description("Clients that wait in a blocking command")
        .register(registry);
    FunctionCounter.builder("memdi.returned.elements", returnedElements, LongAdder::sum)
        .description(
            "Popped elements that this node has pushed back, since no client was known to have them")
        .register(registry);
    findings.watch(this::ofReplicas);
    for (Finding.Kind kind : Finding.Kind.values()) {
      Gauge.builder(kind.isProblem() ? "memdi.problems" : "memdi.warnings", () -> count(kind))
          .description(
              kind.isProblem() ? "Present problems of this node" : "Present warnings of this node")
          .tag("kind", kind.label())
          .register(registry);
    }
    load = new LoadMeter(clock, registry, LoadMeter::ofProcess);
  }

  /** The memory that the data of all shards takes. The {@link #storeListener}s update it. */
  public DataMemory memory() {
    return memory;
  }

  @Override
  public Findings findings() {
    return findings;
  }

  private long count(Finding.Kind kind) {
    return findings.current().stream().filter(finding -> finding.kind() == kind).count();
  }

  private List<Finding> ofReplicas() {
    ShardFindings found = new ShardFindings(self.name(), memory);
    shards.forEach((number, shard) -> {
      if (states.serves(number)) {
        found.add(shard.keyspace(), shard.replica());
      } else {
        found.addFaults(shard.replica());
      }
    });
    found.addStart(steps());
    found.addCatalog(catalog.replica());
    leaderlessKeyspaces.forEach(found::add);
    return found.all();
  }

  @Override
  public SpaceReport shortage() {
    return memory.shortage();
  }

  @Override
  public void onShortage(Runnable changed) {
    memory.onShortage(changed);
  }

  @Override
  public void fullNodes(Map<String, SpaceReport> byNode) {
    memory.reported(byNode);
  }

  /** Records a measurement of the engines' memory and disk. Only one thread calls it. */
  public void measured(long engineMemory, long free, long reserve) {
    Map<String, EngineUsage.Stored> stored = new TreeMap<>();
    shards.forEach((number, shard) -> addStores(stored, shard.keyspace().name(), number));
    for (LeaderlessReport keyspace : leaderlessKeyspaces) {
      keyspace.partitions().forEach(number -> addStores(stored, keyspace.keyspace(), number));
    }
    long disk = stored.values().stream().mapToLong(EngineUsage.Stored::disk).sum();
    EngineUsage now =
        new EngineUsage(
            self.name(),
            engineMemory,
            disk,
            free,
            reserve,
            memory.isDiskFullHere(),
            List.copyOf(stored.values()));
    EngineMeters meters =
        Objects.requireNonNullElseGet(engines, () -> new EngineMeters(registry, now));
    meters.show(now);
    engines = meters;
  }

  private void addStores(Map<String, EngineUsage.Stored> sums, String keyspace, int shard) {
    memory
        .stores(shard)
        .ifPresent(stores -> {
          EngineUsage.Stored before = sums.get(keyspace);
          long disk = stores.diskBytes() + (before == null ? 0 : before.disk());
          sums.put(keyspace, new EngineUsage.Stored(keyspace, stores.engineName(), disk));
        });
  }

  @Override
  public Optional<EngineUsage> engine() {
    return Optional.ofNullable(engines)
        .map(EngineMeters::usage)
        .filter(usage -> !usage.keyspaces().isEmpty());
  }

  @Override
  public void started(LeaderlessReport keyspace) {
    leaderlessKeyspaces.add(keyspace);
  }

  @Override
  public void dropped(LeaderlessReport keyspace) {
    leaderlessKeyspaces.remove(keyspace);
    keyspace.partitions().forEach(memory::forget);
  }

  @Override
  public List<LeaderlessReport> leaderless() {
    return List.copyOf(leaderlessKeyspaces);
  }

  /** The writes that the cluster refuses at the moment. */
  public ClusterLimits limits() {
    return limits;
  }

  /** The shards of that keyspace are created. Call it before they are used. */
  public void created(Keyspace keyspace) {
    for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
      Shard created = shard(shard, keyspace);
      hashed.put(shard, created);
      shards.put(shard, created);
    }
  }

  private Shard shard(int number, Keyspace keyspace) {
    ReplicaBoard replica = new ReplicaBoard(number, memory, clock, expired, evicted);
    return new Shard(
        keyspace,
        replica,
        new ShardMeters(number, keyspace, replica, () -> states.serves(number), registry));
  }

  /** The replicas of that keyspace have ended. */
  public void dropped(Keyspace keyspace) {
    for (int shard = keyspace.first(); shard < keyspace.end(); shard++) {
      Shard gone = shards.remove(shard);
      hashed.remove(shard);
      if (gone != null) {
        gone.replica().becameBlank();
      }
      memory.forget(shard);
      ShardMeters.remove(shard, registry);
    }
  }

  @Override
  public ShardStates shardStates() {
    return states;
  }

  /** Null if the shard was dropped. */
  private @Nullable Shard shard(int number) {
    return number >= Keyspaces.SYSTEM_SHARD ? catalog : hashed.get(number); // or a rebuilt one
  }

  @Override
  public Optional<Keyspace> keyspaceOf(int shard) {
    return Optional.ofNullable(shards.get(shard)).map(Shard::keyspace);
  }

  private ReplicaBoard board(int shard) {
    Shard found = shard(shard);
    return found == null
        ? new ReplicaBoard(shard, new DataMemory(0), clock, expired, evicted)
        : found.replica();
  }

  void forEachReplica(BiConsumer<Keyspace, ReplicaBoard> action) {
    shards.values().forEach(shard -> action.accept(shard.keyspace(), shard.replica()));
  }

  /** The replicas of all keyspaces, by the numbers of their shards. */
  private List<ReplicaBoard> ofKeyspaces() {
    return shards.values().stream().map(Shard::replica).toList();
  }

  @Override
  public void stepped(int shard, RaftCore before, Input input, StepResult step) {
    Shard own = shard(shard);
    if (own != null) {
      own.replica().stepped(before, input, step);
      own.meters().stepped(before, input, step);
    }
  }

  @Override
  public void coordinated(int shard, CoordinatorEvent event, int times) {
    Optional.ofNullable(shard(shard)).ifPresent(own -> own.meters().coordinated(event, times));
  }

  @Override
  public void persisted(int shard, long index) {
    board(shard).persisted(index);
  }

  @Override
  public void saving(int shard, boolean saving) {
    board(shard).saving(saving);
  }

  @Override
  public void limitedBy(int shard, KeyspaceUse use) {
    board(shard).limitedBy(use);
  }

  @Override
  public void counting(int shard, RequestCounter requests) {
    board(shard).counting(requests);
  }

  @Override
  public void blank(int shard) {
    board(shard).becameBlank();
  }

  @Override
  public void suspended(int shard, Throwable cause) {
    // other nodes heal a damaged log, so the replica waits for them, not for its disk
    board(shard).suspended(DurableLog.isDamage(cause) ? null : DurableLog.reason(cause));
  }

  @Override
  public void quarantined(int shard, Optional<String> place) {
    board(shard).faults().setAside(place.isPresent());
  }

  @Override
  public void majorityLost(int shard, boolean lost) {
    board(shard).faults().majorityLost(lost);
  }

  @Override
  public void leaderMissing(int shard, Optional<String> reason) {
    board(shard).faults().leaderMissing(reason);
  }

  @Override
  public void failed(int shard, Throwable cause) {
    board(shard).faults().failed(cause);
  }

  public StoreListener storeListener(int shard) {
    return board(shard);
  }

  /** Empty if the replica has failed. */
  public Optional<Status.Replica> replica(int shard) {
    return board(shard).replica();
  }

  /** The writes that this node's replicas had to remove from their logs since its start. */
  public Status.NodeLosses losses() {
    long lost = 0;
    long dropped = 0;
    List<Status.Loss> losses = new ArrayList<>();
    for (ReplicaBoard replica : ofKeyspaces()) {
      RemovedWrites ledger = replica.losses();
      lost += ledger.lost();
      dropped += ledger.dropped();
      losses.addAll(ledger.losses(replica.shard()));
    }
    return leaderless.and(new Status.NodeLosses(self, lost, dropped, losses));
  }

  @Override
  public LeaderlessBoard leaderlessBoard() {
    return leaderless;
  }

  @Override
  public Latencies latencies() {
    return load.latencies();
  }

  @Override
  public long expired() {
    return expired.sum();
  }

  @Override
  public boolean hasFailingDisk() {
    return count(Finding.Kind.LOG_FAILED) > 0 || memory.isDiskFullHere();
  }

  @Override
  public long usedMemory() {
    return memory.used();
  }

  @Override
  public long evicted() {
    return evicted.sum();
  }

  @Override
  public void keyExpired() {
    expired.increment();
  }

  @Override
  public long withTtl(Keyspace keyspace, int database) {
    if (keyspace.isLeaderless()) {
      return leaderless().stream()
          .filter(each -> each.keyspace().equals(keyspace.name()))
          .mapToLong(LeaderlessReport::withTtl)
          .sum();
    }
    return IntStream.range(keyspace.first(), keyspace.end())
        .mapToLong(shard -> board(shard).ttls().in(database))
        .sum();
  }

  @Override
  public LongAdder blockedClients() {
    return blockedClients;
  }

  @Override
  public LongAdder returnedElements() {
    return returnedElements;
  }

  @Override
  public long diskBytes(int shard) {
    Shard own = shards.get(shard);
    return own == null ? 0 : own.disk();
  }

  @Override
  public NodeUsage usage() {
    long disk = catalog.disk() + shards.values().stream().mapToLong(Shard::disk).sum();
    List<NodeUsage.ShardSize> leads =
        ofKeyspaces().stream().flatMap(own -> own.led().stream()).toList();
    List<ReplicaCopy> copies =
        ofKeyspaces().stream().flatMap(own -> own.copies(clock.nanos()).stream()).toList();
    return new NodeUsage(self, memoryState(), disk, leads, copies, load.look());
  }

  /**
   * The state of this node, with its readiness as far as it can be judged without other nodes.
   * Failed replicas are not listed.
   */
  @Override
  public Status.Node node() {
    List<Status.Replica> present =
        ofKeyspaces().stream().map(ReplicaBoard::replica).flatMap(Optional::stream).toList();
    Duration uptime = Duration.ofNanos(clock.nanos() - startedAt);
    return Readiness.judge(
        new Status.Node(self, version, uptime, false, "", present, memoryState()), this, settings);
  }

  private Status.Memory memoryState() {
    return new Status.Memory(memory.used(), memory.limit());
  }

  /** This node's report to the balancer. */
  public PlacementReport placement() {
    PlacementReport own = new PlacementReport(self.name(), Space.NONE, List.of());
    for (Shard each : shards.values()) {
      own = each.replica().addTo(own, each.keyspace().isOnDisk(), clock.nanos());
    }
    return catalog.replica().addTo(own, catalog.keyspace().isOnDisk(), clock.nanos());
  }

  @Override
  public boolean knowsAllKeyspaces() {
    return false;
  }

  @Override
  public void catalogCached(Seats assignment) {
    catalogAssignment = Optional.of(assignment);
  }

  @Override
  public Optional<Seats> catalogAssignment() {
    return catalogAssignment;
  }

  @Override
  public void catalogRestored() {
    hadCatalog = true;
  }

  @Override
  public boolean hasBeenInCluster() {
    return catalogAssignment.isPresent() || hadCatalog;
  }

  @Override
  public boolean votesInCatalog() {
    return replica(Keyspaces.SYSTEM_SHARD)
        .map(Status.Replica::role)
        .filter(role -> role != Status.Role.UNBORN && role != Status.Role.LEARNER)
        .isPresent();
  }

  @Override
  public UnreadyIndexes unreadyIndexes() {
    return unreadyIndexes;
  }

  @Override
  public boolean isBuildingIndex(int shard) {
    return board(shard).indexes().stream().anyMatch(it -> it.state() == IndexStatus.State.BUILDING);
  }

  @Override
  public ReplicaIndexes indexes(int shard) {
    return IndexStatus.summary(board(shard).indexes());
  }

  @Override
  public boolean isBehind(int shard) {
    return board(shard).isReplaying() || board(shard).isReceiving();
  }

  @Override
  public Optional<String> progress() {
    if (ofKeyspaces().stream().anyMatch(replica -> replica.faults().failure().isPresent())) {
      return Optional.empty(); // waiting would not help
    }
    return Step.slowest(steps())
        .or(() -> leaderless().stream().flatMap(each -> each.progress().stream()).findFirst());
  }

  private List<Step> steps() {
    return ofKeyspaces().stream()
        .filter(replica -> states.serves(replica.shard()))
        .flatMap(replica -> replica.progress().stream())
        .toList();
  }

  @Override
  public void recovered(int shard) {
    board(shard).recovered();
  }

  @Override
  public boolean hasJustRecovered(int shard) {
    return board(shard).hasJustRecovered();
  }

  @Override
  public void recovering(int shard, RecoveryProgress progress) {
    board(shard).log().recovering(progress);
  }

  @Override
  public boolean hasFailed(int shard) {
    return board(shard).faults().failure().isPresent();
  }

  @Override
  public Optional<String> leaderMissing(int shard) {
    return board(shard).faults().leaderMissing();
  }

  @Override
  public Optional<String> logFailure() {
    return ofKeyspaces().stream().flatMap(own -> own.faults().logFailure().stream()).findFirst();
  }
}
