package dev.memdi.sim;

import static dev.memdi.api.EngineNames.MEMORY;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.admin.MembershipActions;
import dev.memdi.admin.StoredData;
import dev.memdi.admin.StubReport;
import dev.memdi.api.Bytes;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.NodeId;
import dev.memdi.api.Seats;
import dev.memdi.api.Sickness;
import dev.memdi.api.Status;
import dev.memdi.catalog.entry.CatalogFile;
import dev.memdi.catalog.entry.ClusterCatalog;
import dev.memdi.catalog.entry.CreatedKeyspaces;
import dev.memdi.cluster.transport.DirectTransport;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.MemoryRules;
import dev.memdi.node.NodeGuardian;
import dev.memdi.node.catalog.CatalogActors;
import dev.memdi.node.parts.NodeParts;
import dev.memdi.node.storage.CatalogFiles;
import dev.memdi.node.storage.KeyspaceRecords;
import dev.memdi.node.storage.StoredKeyspaces;
import dev.memdi.raft.ReplicaRefs;
import dev.memdi.raft.Replicator;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.TailState;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.MembershipChange;
import dev.memdi.raft.core.log.Peer;
import dev.memdi.routing.ClusterLimits;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.sim.engine.NodeDisks;
import dev.memdi.sim.engine.SimConfig;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import dev.memdi.sim.invariant.Invariant;
import dev.memdi.store.StateMachine;
import dev.memdi.store.capacity.DataMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Simulated machines that run memdi, with a replacement for Pekko Cluster. Each node learns of the
 * other processes late, and at its own time.
 */
final class Cluster {
  /** One incarnation of a node. */
  record Life(
      SimNode machine,
      NodeId id,
      ActorRef<NodeGuardian.Command> guardian,
      Routers routers,
      Optional<CatalogActors> catalog) {
    /**
     * Returns the router of the key's keyspace. Each key of the workload is in one keyspace only.
     */
    Router router(Key key) {
      List<Router> all = routers.inOrder();
      return all.get(Workload.keyspaceOf(key) % all.size());
    }

    /** The number of a key's shard in the cluster. */
    int shardOf(Key key) {
      Router router = router(key);
      return router.keyspace().first() + router.shardOf(key);
    }
  }

  /** Tiny segments, so that they are often created and deleted. */
  private static final Config PEKKO =
      ConfigFactory.parseString(
          """
          pekko.loglevel = OFF
          memdi-journal { directory = "/data", segment-bytes = 8KiB, unforced-flush-interval = 400ms }
          memdi-snapshot-store.directory = "/data"
          """);

  private static final Duration REMOVAL_IS_KNOWN = Duration.ofMillis(200);

  private static final long MEMORY_BYTES = 1L << 50;

  private final World world;
  private final Scenario scenario;
  private final Config config;
  private final Settings settings;
  private final Watchers watchers;
  private final SimEngines engines;
  private final boolean hasCatalog;
  private final SimLinks links;
  private final ObservedResponses responses;
  private final Optional<SimDirectories> directories;
  private final TreeMap<NodeId, SimNode> machines = new TreeMap<>();
  private final TreeMap<String, Boolean> withoutData = new TreeMap<>(); // and whether others know
  private final TreeMap<NodeId, Integer> levels = new TreeMap<>();
  private final TreeMap<String, Settings> ownSettings = new TreeMap<>();
  private final TreeMap<String, CatalogFiles> catalogFiles = new TreeMap<>();
  private final Map<CatalogFiles, CreatedKeyspaces> notes = new HashMap<>(); // on the same disk
  private final TreeMap<String, DataMemory> memories = new TreeMap<>();
  private final TreeMap<String, MemoryAccount> lenders = new TreeMap<>();
  private final TreeMap<String, Life> lives = new TreeMap<>();
  private final TreeSet<NodeId> stoppedGracefully = new TreeSet<>();
  private final TreeMap<NodeId, Boolean> members = new TreeMap<>(); // and whether each is reachable
  private final TreeSet<NodeId> unwanted = new TreeSet<>();
  private final Map<String, Map<String, Sickness>> claimed = new TreeMap<>(); // by observer
  private final List<Consumer<Life>> deathListeners = new ArrayList<>();
  private Map<Integer, Seats> assignments = new TreeMap<>();
  private final Map<String, ClusterCatalog> comparedCatalogs = new HashMap<>();
  private ClusterCatalog catalog = ClusterCatalog.NONE;
  private CreatedKeyspaces recorded = CreatedKeyspaces.NONE;
  private Optional<SimHealth> health = Optional.empty();
  private long removalsSettledAt;
  private long incarnations;
  private boolean requiresCatalog;
  private boolean viewsInOrder;

  Cluster(World world, Scenario scenario, Watchers watchers) {
    this(world, scenario, watchers, false);
  }

  /** With {@code hasCatalog}, the nodes also share a catalog. */
  Cluster(World world, Scenario scenario, Watchers watchers, boolean hasCatalog) {
    this(world, scenario, watchers, hasCatalog, ConfigFactory.empty());
  }

  /** The settings in {@code others} replace those of the scenario. */
  Cluster(World world, Scenario scenario, Watchers watchers, boolean hasCatalog, Config others) {
    this(world, scenario, watchers, hasCatalog, others, Optional.empty());
  }

  /** With {@code directories}, the nodes check each other's data directories. */
  Cluster(
      World world,
      Scenario scenario,
      Watchers watchers,
      boolean hasCatalog,
      Config others,
      Optional<SimDirectories> directories) {
    this.directories = directories;
    this.incarnations = directories.map(SimDirectories::firstIncarnation).orElse(0L);
    this.world = world;
    this.scenario = scenario;
    // leaders gather only with a catalog, and then in half of the seeds
    String leaders = world.seed() % 4 < 2 ? "primary" : "spread";
    this.config =
        others
            .withFallback(scenario.config(world.random()))
            .withFallback(ConfigFactory.parseString("memdi.cluster.leaders = " + leaders));
    this.settings = SimConfig.read(config, Settings::from);
    this.watchers = watchers;
    this.engines = new SimEngines(world, scenario, watchers, settings.cluster().keyspaces());
    this.hasCatalog = hasCatalog;
    this.links = new SimLinks(world);
    this.responses = new ObservedResponses(world);
    if (hasCatalog) {
      watchLinks();
    }
    for (int i = 1; i <= scenario.nodes(); i++) {
      start(addMachine("n" + i));
    }
  }

  SimNode addMachine(String name) {
    SimNode machine = world.addNode(name);
    machine.onKill(() -> life(machine).ifPresent(this::died));
    return machine;
  }

  /**
   * Adds a machine whose node holds no data.
   *
   * @param isKnown false if the other nodes take it for one that does
   */
  SimNode addWithoutData(String name, boolean isKnown) {
    withoutData.put(name, isKnown);
    return addMachine(name);
  }

  /** The next processes of that node have further settings. */
  void restartsWith(String node, String more) {
    ownSettings.put(
        node, SimConfig.read(ConfigFactory.parseString(more).withFallback(config), Settings::from));
  }

  private Settings settingsOf(String node) {
    String off = "memdi { node.holds-data = off, cluster.seeds = [\"n1:1\"] }";
    return withoutData.containsKey(node)
        ? SimConfig.read(ConfigFactory.parseString(off).withFallback(config), Settings::from)
        : ownSettings.getOrDefault(node, settings);
  }

  /** Starts a node blank, with a new incarnation. */
  void start(SimNode machine) {
    if (directories.isPresent() && !claim(directories.get(), machine)) {
      return;
    }
    String name = directories.map(all -> all.options(machine.name()).node).orElse(machine.name());
    long incarnation = scenario.bug().keepsIncarnation() ? 1 : ++incarnations;
    NodeId id = new NodeId(name, incarnation << 32); // as far apart as real ones
    machines.put(id, machine);
    boolean isOld =
        directories.filter(all -> all.options(machine.name()).isEarlierRelease).isPresent();
    levels.put(id, isOld ? 0 : ClusterView.Node.LATEST);
    run(machine, id, parts(machine, id));
  }

  /** Lets a running node announce another feature level. */
  void setLevel(SimNode machine, int level) {
    levels.put(life(machine).orElseThrow().id(), level);
    spread();
  }

  private NodeParts parts(SimNode machine, NodeId id) {
    String name = id.name();
    String address = machine.address().host().get() + ":" + machine.address().port().get();
    Clock clock = new SimClock(machine);
    DataMemory memory = new DataMemory(MEMORY_BYTES);
    memories.put(machine.name(), memory);
    if (!lenders.isEmpty()) {
      lend(machine.name());
    }
    return new NodeParts(
        new Peer(id, address),
        LiveSettings.fixed(settingsOf(name)),
        clock,
        machine.random(),
        scenario.bug().rules(),
        scenario.bug().storeRules(),
        watchers.replicaListener(name, machine.name(), clock::nanos),
        shard -> watchers.storeListener(name, shard),
        (StubReport) () -> new Status.Node(id, "", Duration.ZERO, true, "", List.of()),
        () -> new Status.NodeLosses(id, 0, 0, List.of()),
        memory,
        ClusterLimits.none(),
        /* cpuLoad= */ () -> -1,
        new NoMembership(),
        DirectTransport.NONE,
        records(storedCatalog(machine)),
        /* orderlyStart= */ hasCatalog, // otherwise all initial voters compete, which is harder
        hasCatalog,
        storedCatalog(machine),
        scenario.bug().generations(),
        Optional.empty(),
        engines.start(machine));
  }

  private void run(SimNode machine, NodeId id, NodeParts parts) {
    machine.start(
        Behaviors.<NodeGuardian.Sessions>setup(context -> {
          ActorRef<NodeGuardian.Command> guardian =
              context
                  .getSystem()
                  .systemActorOf(NodeGuardian.create(parts), NodeGuardian.NAME, Props.empty());
          directories.ifPresent(all ->
              all.guard(
                  machine,
                  context.getSystem(),
                  parts.self(),
                  settings.cluster().expect(),
                  guardian,
                  () -> leave(machine),
                  this::down));
          guardian.tell(new NodeGuardian.DescribeSessions(context.getSelf()));
          return Behaviors.receiveMessage(sessions -> {
            lives(new Life(machine, id, guardian, sessions.routers(), sessions.catalog()));
            return Behaviors.same();
          });
        }),
        config
            .withOnlyPath("pekko.remote")
            .withFallback(config.withOnlyPath("memdi-journal"))
            .withFallback(PEKKO));
  }

  /** Several faults may want to start a machine that is down. */
  private boolean claim(SimDirectories all, SimNode machine) {
    return !machine.alive() && all.claim(machine, settings.cluster().keyspaces().layout());
  }

  /** The process on that machine is no member any more. */
  void leave(SimNode machine) {
    members.keySet().removeIf(member -> machines.get(member) == machine);
    spread();
  }

  /** The failure detector finds that the process on that machine does not answer. */
  void fallsSilent(SimNode machine) {
    members.replaceAll((member, reachable) -> reachable && machines.get(member) != machine);
    spread();
  }

  void answersAgain(SimNode machine) {
    members.replaceAll((member, reachable) -> reachable || machines.get(member) == machine);
    spread();
  }

  boolean isMember(SimNode machine) {
    return members.keySet().stream().anyMatch(member -> machines.get(member) == machine);
  }

  private void down(NodeId member) {
    members.remove(member);
    spread();
  }

  private Optional<CatalogFiles> storedCatalog(SimNode machine) {
    return scenario.isOnDisk() && !withoutData.containsKey(machine.name())
        ? Optional.of(catalogFiles(machine.name()))
        : Optional.empty();
  }

  /** Without a catalog, a test gives a restarted node its keyspaces. */
  private KeyspaceRecords records(Optional<CatalogFiles> files) {
    Optional<CatalogFiles> disk = files.filter(_ -> hasCatalog);
    var stored =
        new StoredKeyspaces(
            disk.map(
                it -> keyspaces -> notes.put(it, CreatedKeyspaces.parse(keyspaces.toString()))),
            disk.map(notes::get).orElse(CreatedKeyspaces.NONE),
            Optional.empty(),
            Optional.empty());
    return new KeyspaceRecords(stored, StoredData.Source.NONE, _ -> {}, _ -> {});
  }

  /** These files survive restarts of the node, as long as its disk does. */
  private CatalogFiles catalogFiles(String node) {
    return catalogFiles.computeIfAbsent(
        node, name -> new CatalogFiles(new KeptBytes(), new KeptBytes()));
  }

  void replaceCachedCatalog(SimNode machine, Bytes content) {
    ((KeptBytes) catalogFiles(machine.name()).cached()).write(content);
  }

  /** The disk contents of a machine that is down. */
  record Disks(NodeDisks.Contents journal, CatalogFiles catalog) {}

  /** Takes the disks out of a machine that is down. It gets empty ones. */
  Disks takeOut(SimNode machine) {
    CatalogFiles files = catalogFiles(machine.name());
    catalogFiles.remove(machine.name());
    watchers.forgotten(machine.name());
    return new Disks(machine.disks().takeOut(), files);
  }

  void putIn(SimNode machine, Disks disks) {
    machine.disks().putIn(disks.journal());
    catalogFiles.put(machine.name(), disks.catalog());
  }

  private static final class KeptBytes implements CatalogFile {
    private Bytes content = Bytes.EMPTY;

    @Override
    public Bytes read() {
      return content;
    }

    @Override
    public void write(Bytes changed) {
      content = changed;
    }
  }

  private void lives(Life life) {
    lives.put(life.machine().name(), life);
    members.keySet().removeIf(member -> machines.get(member) == life.machine());
    members.put(life.id(), true);
    health.ifPresent(judges -> judges.started(life.machine()));
    spread();
  }

  /**
   * Handles a crash. The other nodes may see the connection close at once, and learn of the crash
   * later.
   */
  private void died(Life life) {
    lives.remove(life.machine().name());
    deathListeners.forEach(listener -> listener.accept(life));
    watchers.died(life.id().name());
    if (!scenario.isOnDisk()) {
      watchers.forgotten(life.id().name());
    }
    world.schedule(
        soon(5_000),
        () -> {
          if (members.containsKey(life.id())) {
            members.put(life.id(), false);
            spread();
          }
        });
    for (Life other : lives.values()) {
      if (world.random().nextInt(3) > 0) { // a hint, and so it may be missing
        later(other, soon(20), new NodeGuardian.ConnectionLost(life.id()));
        if (hasCatalog) {
          later(other, soon(350).plusMillis(350), new NodeGuardian.NodeCrashed(life.id()));
        }
      }
    }
  }

  /** Sends the cluster view to all running nodes, each with its own delay. */
  private void spread() {
    ClusterView view = view();
    for (Life life : lives.values()) {
      life.machine().schedule(soon(500), () -> show(life, viewsInOrder ? view() : view));
    }
  }

  /** No view overtakes another, as in a real membership. So no node sees a live one leave. */
  void keepViewsInOrder() {
    viewsInOrder = true;
  }

  private void show(Life life, ClusterView members) {
    Map<String, Sickness> claims = claimed.getOrDefault(life.machine().name(), Map.of());
    ClusterView view =
        new ClusterView(members.nodes(), links.reachOf(life.id()))
            .withSick(claims.isEmpty() ? verdicts() : claims);
    if (directories.filter(all -> all.show(life.machine(), view)).isEmpty()) {
      life.guardian().tell(new NodeGuardian.ViewChanged(view));
    }
  }

  /** From now on the nodes judge their health. Without that, none is sick. */
  void judgeHealth() {
    SimHealth judges = new SimHealth(world, () -> lives.values().forEach(this::showNow));
    health = Optional.of(judges);
    lives.values().forEach(life -> judges.started(life.machine()));
  }

  Map<String, Sickness> verdicts() {
    return health.map(SimHealth::verdicts).orElse(Map.of());
  }

  private void showNow(Life life) {
    life.machine().schedule(Duration.ZERO, () -> show(life, view()));
  }

  /** From now on that node has these verdicts on all nodes, or the true ones if they are none. */
  void claimSick(SimNode observer, Map<String, Sickness> verdicts) {
    claimed.put(observer.name(), verdicts);
    life(observer).ifPresent(this::showNow);
  }

  /** Unlike the membership, a node's own links report without a further delay. */
  private void watchLinks() {
    TreeMap<NodeId, SimNode> present = new TreeMap<>(machines);
    present.keySet().retainAll(members.keySet());
    List<NodeId> changed = links.check(present);
    for (Life life : lives.values()) {
      if (changed.contains(life.id())) {
        showNow(life);
      }
    }
    world.schedule(SimLinks.INTERVAL, this::watchLinks);
  }

  /** Resends the cluster's state periodically, because an older update may overtake a newer one. */
  void remind() {
    spread();
    spreadUnwanted();
    if (!assignments.isEmpty()) {
      spreadAssignments();
    }
    world.schedule(Duration.ofSeconds(2), this::remind);
  }

  private void later(Life life, Duration delay, NodeGuardian.Command command) {
    life.machine().schedule(delay, () -> life.guardian().tell(command));
  }

  private ClusterView view() {
    List<ClusterView.Node> nodes = new ArrayList<>();
    members.forEach((id, reachable) -> {
      SimNode machine = machines.get(id);
      nodes.add(
          new ClusterView.Node(
              id,
              machine.address().host().get() + ":" + machine.address().port().get(),
              Optional.empty(),
              Optional.empty(),
              reachable,
              false,
              Long.MAX_VALUE,
              false,
              levels.get(id),
              !withoutData.getOrDefault(id.name(), false),
              settingsOf(id.name()).limits().commandMemory()));
    });
    return new ClusterView(nodes);
  }

  private Duration soon(int maxMillis) {
    return Duration.ofMillis(1 + world.random().nextInt(maxMillis));
  }

  /** The replicas of a shard belong on the nodes with these names. */
  void assign(int shard, SortedSet<String> names) {
    assignments = new TreeMap<>(assignments);
    assignments.put(shard, new Seats(names));
    spreadAssignments();
  }

  /** Sets the replica assignment of all shards. */
  void assign(Map<Integer, Seats> all) {
    assignments = all;
    spreadAssignments();
  }

  private void spreadAssignments() {
    for (Life life : lives.values()) {
      later(
          life,
          soon(500),
          new NodeGuardian.AssignmentsChanged(assignments, Collections.emptySortedSet()));
    }
  }

  /** Whether each shard's replicas are where they belong. */
  boolean matchesAssignments() {
    return assignments.entrySet().stream()
        .allMatch(entry -> voters(entry.getKey()).equals(entry.getValue().nodes()));
  }

  /** The names of the nodes whose replicas vote, as the shard's leader sees it. */
  SortedSet<String> voters(int shard) {
    TreeSet<String> names = new TreeSet<>();
    for (Invariant.Replica replica : watchers.of(shard)) {
      if (replica.core().isLeader()) {
        names.clear();
        replica.core().log().configuration().voters().forEach(v -> names.add(v.id().name()));
      }
    }
    return names;
  }

  /** Returns the number of committed entries of a shard. */
  long committed(int shard) {
    return watchers.committedCount(shard);
  }

  /** The index of the last change of a shard's members, as its leader sees it. */
  long membersChangedAt(int shard) {
    long changed = 0;
    for (Invariant.Replica replica : watchers.of(shard)) {
      if (replica.core().isLeader()) {
        changed = Math.max(changed, replica.core().log().configurationIndex());
      }
    }
    return changed;
  }

  /** An operator removes this incarnation from every shard. */
  void unwant(NodeId id) {
    unwanted.add(id);
    removalsSettledAt = Long.MAX_VALUE;
    spreadUnwanted();
  }

  /** Cancels the removal, so the node may hold replicas again. */
  void wantAgain(NodeId id) {
    unwanted.remove(id);
    removalsSettledAt = world.nanos() + REMOVAL_IS_KNOWN.toNanos();
    spreadUnwanted();
  }

  private void spreadUnwanted() {
    for (Life life : lives.values()) {
      later(life, soon(50), new NodeGuardian.RemoveNodes(new TreeSet<>(unwanted)));
    }
  }

  /** Closes a connection although no node has died. This false alarm must do no harm. */
  void hangUp(SimNode machine) {
    life(machine)
        .ifPresent(life -> {
          for (Life other : lives.values()) {
            if (world.random().nextBoolean()) {
              later(other, soon(20), new NodeGuardian.ConnectionLost(life.id()));
            }
          }
        });
  }

  /** From now on, tables count in their nodes' memory. Real nodes have their board for that. */
  void countTablesInMemory() {
    countTablesInMemory(StateMachine::footprint);
  }

  /** From now on, that many keys fill a node's data, which may take half of its heap. */
  void lendMemory(int keys) {
    memories.keySet().forEach(this::lend);
    countTablesInMemory(state -> state.keys() * (MEMORY_BYTES / keys));
    releaseDroppedTables(new TreeSet<>());
  }

  private void releaseDroppedTables(Set<Integer> seen) {
    List<Integer> listed = listedShards().boxed().toList();
    seen.addAll(listed);
    for (int shard : seen) {
      if (!listed.contains(shard)) {
        memories.values().forEach(it -> it.share(shard).changed(-it.tableBytes(shard)));
      }
    }
    world.schedule(Duration.ofMillis(100), () -> releaseDroppedTables(seen));
  }

  private void lend(String node) {
    var rules = new MemoryRules(2 * MEMORY_BYTES, MEMORY_BYTES, MemoryRules.NO_CAP);
    MemoryAccount account = new MemoryAccount(rules, (_, _) -> {});
    NodeParts.count(Objects.requireNonNull(memories.get(node)), account, /* ownsHeap= */ true);
    lenders.put(node, account);
  }

  /** The account that decides a node's loan after {@link #lendMemory}. */
  MemoryAccount lender(SimNode machine) {
    return Objects.requireNonNull(lenders.get(machine.name()));
  }

  private void countTablesInMemory(ToLongFunction<StateMachine> size) {
    watchers.checkAlso(
        new Invariant() {
          @Override
          public void applied(int shard, String node, long index, StateMachine state) {
            DataMemory memory = memories.get(node);
            memory.share(shard).heldBy(true, _ -> true);
            memory.share(shard).changed(size.applyAsLong(state) - memory.tableBytes(shard));
          }
        });
  }

  void checkAlso(Invariant invariant) {
    watchers.checkAlso(invariant);
  }

  /** Other data fill the memory of a node for a while, unless it restarts. */
  void fillMemory(SimNode machine, Duration lasting) {
    DataMemory memory = memories.get(machine.name());
    // Real nodes learn this from their status board.
    listedShards().forEach(shard -> memory.share(shard).heldBy(true, _ -> true));
    DataMemory.Share others = memory.share(Integer.MAX_VALUE);
    others.changed(MEMORY_BYTES);
    world.schedule(lasting, () -> others.changed(-MEMORY_BYTES));
  }

  /** Registers a listener for the end of any process. */
  void onDeath(Consumer<Life> listener) {
    deathListeners.add(listener);
  }

  Collection<Life> lives() {
    return lives.values();
  }

  Optional<Life> life(SimNode machine) {
    return Optional.ofNullable(lives.get(machine.name()));
  }

  SimLinks links() {
    return links;
  }

  ObservedResponses responses() {
    return responses;
  }

  /** The keyspaces and their generations, in the latest catalog that any node has had. */
  CreatedKeyspaces keyspaces() {
    for (Life life : lives.values()) {
      ClusterCatalog cached = life.catalog().map(actors -> actors.cached().get()).orElse(catalog);
      if (comparedCatalogs.put(life.id().name(), cached) == cached) {
        continue; // tests ask after each step, and a comparison parses entries
      }
      if (cached.generation() > catalog.generation()
          || (cached.generation() == catalog.generation() && cached.epoch() > catalog.epoch())) {
        catalog = cached;
        recorded = cached.keyspaces();
      }
    }
    return recorded;
  }

  /** The shards of the configured keyspaces, including the loading and the retired ones. */
  private IntStream listedShards() {
    CreatedKeyspaces all = keyspaces();
    if (all.generations().isEmpty()) {
      return IntStream.range(0, shards());
    }
    return settings.cluster().keyspaces().inOrder().stream()
        .flatMap(keyspace -> all.shardsOf(keyspace).listed().stream())
        .flatMapToInt(generation -> IntStream.range(generation.first(), generation.end()));
  }

  int anyShard() {
    int[] all = listedShards().toArray();
    return all[world.random().nextInt(all.length)];
  }

  /** Asks a shard's leader to transfer its leadership, to any voter if there is no target. */
  void transferLeadership(Life leader, int shard, Optional<NodeId> target) {
    var address = leader.machine().address();
    Peer peer = new Peer(leader.id(), address.host().get() + ":" + address.port().get());
    new ReplicaRefs(leader.machine().system(), shard)
        .replicator(peer)
        .tell(new Replicator.TransferLeadership(target));
  }

  /** The keyspaces and generations that a machine has noted on its disk. */
  CreatedKeyspaces notes(SimNode machine) {
    return records(Optional.of(catalogFiles(machine.name()))).load();
  }

  Bug bug() {
    return scenario.bug();
  }

  SimEngines engines() {
    return engines;
  }

  Settings settings() {
    return settings;
  }

  /** Returns the number of shards in all keyspaces. */
  int shards() {
    return settings.cluster().keyspaces().shards();
  }

  /** From now on, the catalog counts like any shard in {@link #mayDie} and {@link #isWhole}. */
  void requireCatalog() {
    requiresCatalog = true;
  }

  private int[] requiredShards() {
    IntStream system = requiresCatalog ? IntStream.of(Keyspaces.SYSTEM_SHARD) : IntStream.empty();
    return IntStream.concat(listedShards(), system).toArray();
  }

  private Durability durability(int shard) {
    Keyspaces keyspaces = settings.cluster().keyspaces();
    return keyspaces.inOrder().stream()
        .filter(each -> recorded.shardsOf(each).listed().stream().anyMatch(it -> it.holds(shard)))
        .findAny()
        .orElseGet(keyspaces::system)
        .durability();
  }

  /** The node that leads a shard in the highest term. */
  Optional<SimNode> leaderOf(int shard) {
    RaftCore best = null;
    for (Invariant.Replica replica : watchers.of(shard)) {
      if (replica.core().isLeader() && (best == null || best.term() < replica.core().term())) {
        best = replica.core();
      }
    }
    return best == null ? Optional.empty() : Optional.of(world.node(best.self().name()));
  }

  /**
   * Whether a node may die. On disk it always may. In memory, a majority of each shard's voters
   * must remain, since data that a majority loses at once is gone.
   */
  boolean mayDie(SimNode machine) {
    for (int shard : requiredShards()) {
      boolean may =
          switch (durability(shard)) {
            case SYNC -> true;
            case ASYNC -> othersRemember(shard, machine) && !engines.haveJustFailed();
            case MEMORY -> majorityLives(shard, machine);
          };
      if (!may) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether a leader may be about to remove a voter: it does not know yet of one that dies now, and
   * could leave a shard with that one.
   */
  private boolean isRemoving(int shard) {
    for (Invariant.Replica replica : watchers.of(shard)) {
      Configuration members = replica.core().log().configuration();
      if (replica.core().isLeader()
          && unwanted.stream().anyMatch(id -> isMember(id.name(), members))) {
        return true;
      }
    }
    return unwanted.isEmpty() && world.nanos() < removalsSettledAt;
  }

  private static boolean isMember(String node, Configuration members) {
    return members.members().stream().anyMatch(member -> member.id().name().equals(node));
  }

  private boolean majorityLives(int shard, SimNode without) {
    if (isRemoving(shard)) {
      return false;
    }
    for (Invariant.Replica replica : watchers.of(shard)) {
      RaftCore core = replica.core();
      boolean known = core.commit() >= core.log().configurationIndex();
      if (core.isLeader() && !(known && survives(shard, core.log().configuration(), without))) {
        return false; // or it is not known yet which of two configurations will apply
      }
    }
    return leaderOf(shard).isPresent(); // without a leader, the membership is unknown
  }

  /**
   * Whether, in every replica's configuration, a majority of the voters has all entries that it
   * acknowledged.
   */
  private boolean othersRemember(int shard, SimNode without) {
    TreeSet<NodeId> remembering = new TreeSet<>();
    for (Invariant.Replica replica : watchers.of(shard)) {
      if (replica.core().tailState() instanceof TailState.Complete
          && !replica.core().self().name().equals(without.name())) {
        remembering.add(replica.core().self());
      }
    }
    boolean known = false; // while all replicas restart, it is unknown which have their full log
    for (Invariant.Replica replica : watchers.of(shard)) {
      Configuration members = replica.core().log().configuration();
      known |= !members.voters().isEmpty();
      if (!members.voters().isEmpty() && !members.majority(remembering::contains)) {
        return false;
      }
    }
    return known;
  }

  /**
   * Stops a node gracefully, unless it is already stopping. Calls {@code whenDown} when it is down.
   */
  void stop(SimNode machine, Runnable whenDown) {
    Optional<Life> stopping = life(machine);
    if (stopping.isEmpty() || !stoppedGracefully.add(stopping.get().id())) {
      return;
    }
    Life life = stopping.get();
    life.guardian().tell(new NodeGuardian.StepAside());
    ActorRef<Done> settled =
        machine
            .system()
            .systemActorOf(
                Behaviors.receiveMessage(done -> {
                  world.schedule(
                      Duration.ofMillis(1),
                      () -> {
                        if (life(machine).equals(stopping)) {
                          machine.kill();
                          whenDown.run();
                        }
                      });
                  return Behaviors.stopped();
                }),
                "settled",
                Props.empty());
    later(life, soon(200), new NodeGuardian.Settle(settled));
  }

  /**
   * Whether a majority remains, even if the leader promotes a learner before it learns of the
   * crash.
   */
  private boolean survives(int shard, Configuration configuration, SimNode without) {
    return hasMajority(shard, configuration, without)
        && configuration.members().stream()
            .filter(member -> !member.voter())
            .map(learner -> configuration.with(new MembershipChange.Promote(learner.id())))
            .allMatch(promoted -> hasMajority(shard, promoted, without));
  }

  private boolean hasMajority(int shard, Configuration configuration, SimNode without) {
    return configuration.majority(id -> !id.name().equals(without.name()) && isThere(shard, id));
  }

  private boolean isThere(int shard, NodeId replica) {
    return replicaOn(shard, replica.name()).filter(replica::equals).isPresent();
  }

  /** Every shard has a leader whose members are this many voters, all of them alive. */
  boolean isWhole(int voters) {
    for (int shard : requiredShards()) {
      boolean whole = false;
      for (Invariant.Replica replica : watchers.of(shard)) {
        Configuration configuration = replica.core().log().configuration();
        whole |=
            replica.core().isLeader()
                && configuration.voterCount() == voters
                && configuration.members().size() == voters
                && isAlive(shard, configuration);
      }
      if (!whole) {
        return false;
      }
    }
    return true;
  }

  /** Describes the state of each replica in a line. */
  String describe() {
    StringBuilder lines = new StringBuilder();
    for (int shard : requiredShards()) {
      for (Invariant.Replica replica : watchers.of(shard)) {
        RaftCore core = replica.core();
        lines.append(
            "  shard %d: %s in term %d, log %s, commit %d, members %s, %s%n"
                .formatted(
                    shard,
                    core.self(),
                    core.term(),
                    core.log(),
                    core.commit(),
                    core.configuration().members(),
                    core.role()));
      }
    }
    return lines + "  assignments " + assignments + "\n";
  }

  private boolean isAlive(int shard, Configuration configuration) {
    return configuration.voters().stream().allMatch(voter -> isThere(shard, voter.id()));
  }

  /** The identity of a node's replica of a shard, as others know it. */
  Optional<NodeId> replicaOn(int shard, String node) {
    return watchers.replicaOn(shard, node);
  }

  /** Simulated nodes are in no Pekko cluster. */
  private static final class NoMembership implements MembershipActions {
    @Override
    public void leave() {}

    @Override
    public void stop() {}

    @Override
    public void stopAsUnfit(String why) {}

    @Override
    public void remove(String address) {}
  }
}
