package dev.memdi.placement.core;

import dev.memdi.placement.core.CatalogNode.State;
import dev.memdi.placement.core.Decision.Reassign;
import dev.memdi.placement.core.ShardAssignment.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * A cluster in virtual time, from a seed: the real plan, and a model of nodes, shards, moves and
 * reports. One step is a second. Nothing is random but what {@link PlacementFaults} does, and when
 * reports arrive.
 */
final class PlacementSimulation {
  static final long COPIED_EACH_SECOND = 64L << 20;
  private static final int LATEST_PLAN_SECONDS = 20;
  private static final long REST_MILLIS = 12 * 60_000;
  private static final long MAX_MILLIS = 6 * 3_600_000;

  final Random random;
  final PlacementBug bug;
  final Map<String, ModelNode> nodes = new TreeMap<>();
  final Map<Integer, ModelShard> shards = new TreeMap<>();
  final Map<String, CatalogNode> catalogNodes = new TreeMap<>();
  final Map<Integer, CatalogShard> catalogShards = new TreeMap<>();
  final List<Reassign> decisions = new ArrayList<>();

  final ModelReports reports = new ModelReports(this);

  /** Shards that may have a step to take. */
  private final Map<Integer, ModelShard> busy = new TreeMap<>();

  private Optional<ModelBalancer> deposed = Optional.empty();
  PlacementSettings settings = DefaultPlacement.SETTINGS;
  ModelBalancer balancer;

  /** How often the balancer asks for a plan. */
  int askSeconds = 1;

  long now = 3_600_000;
  long copiedBytes;
  long changedAt = now;

  PlacementSimulation(long seed, PlacementBug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    this.balancer = new ModelBalancer(this);
  }

  ModelNode addNode(String name, String zone, long capacity) {
    Space space = new Space(capacity, 0);
    ModelNode node = new ModelNode(name, nodes.size(), space);
    node.changedAt = now;
    nodes.put(name, node);
    catalogNodes.put(name, new CatalogNode(name, zone, space, State.IN, now, 0));
    return node;
  }

  /** A shard whose voters are those nodes; the balancer has not seen it yet. */
  void addShard(int number, List<String> voters, long size, boolean onDisk) {
    ModelShard shard = new ModelShard(number, voters.size(), onDisk, size);
    shard.voters.addAll(voters);
    shard.elect(nodes, voters.get(number % voters.size()));
    voters.forEach(voter -> nodes.get(voter).held.put(number, size));
    shards.put(number, shard);
    catalogShards.put(
        number,
        new CatalogShard(number, voters.size(), onDisk, ShardAssignment.undecided(now), ""));
  }

  /** Assigns every shard to its voters, as the first balancer would. */
  void adoptAll() {
    catalogShards.replaceAll((number, entry) -> {
      List<String> voters = shards.get(number).voters.stream().sorted().toList();
      String lead = shards.get(number).leader.orElseThrow();
      return new CatalogShard(
          number,
          entry.replicas(),
          entry.onDisk(),
          new ShardAssignment(voters, lead, List.of(), Reason.ADOPTED, 0),
          "");
    });
  }

  /** A keyspace is dropped. */
  void dropShard(int number) {
    shards.remove(number);
    busy.remove(number);
    catalogShards.remove(number);
    nodes
        .values()
        .forEach(node -> {
          node.held.remove(number);
          node.leads.remove(number);
        });
  }

  void kill(String name) {
    ModelNode node = nodes.get(name);
    node.alive = false;
    node.changedAt = now;
    for (ModelShard shard : shards.values()) {
      if (!shard.onDisk && node.held.remove(shard.number) != null) {
        if (shard.voters.contains(name)) {
          shard.blank.add(name);
        }
      }
      if (!shard.onDisk && shard.learner.filter(name::equals).isPresent()) {
        shard.learner = shard.learner.filter(l -> !l.equals(name));
      }
      wake(shard);
    }
  }

  void start(String name) {
    ModelNode node = nodes.get(name);
    node.alive = true;
    node.hasLeftovers = true;
    node.changedAt = now;
    CatalogNode entry = catalogNodes.get(name);
    if (!entry.state().givesReplicasAway() || entry.state() == State.REPLACED) {
      set(name, State.IN);
    }
    shards.values().forEach(this::wake);
  }

  void set(String name, State state) {
    CatalogNode entry = catalogNodes.get(name);
    catalogNodes.put(name, new CatalogNode(name, entry.zone(), entry.capacity(), state, now, 0));
  }

  /**
   * Nothing more can move away from a node. One that an operator removes ends now, unless a shard
   * needs it.
   */
  void letGo(String name) {
    boolean leaves = catalogNodes.get(name).state() == State.LEAVING;
    DrainChecks.check(this, name, leaves);
    boolean goes = leaves && canLose(name);
    set(name, goes ? State.REPLACED : State.DRAINED);
    if (goes) {
      kill(name);
    }
    changedAt = now;
  }

  /** Whether every shard has two more replicas that are alive, and a majority. */
  boolean canLose(String name) {
    for (ModelShard shard : shards.values()) {
      if (shard.voters.contains(name)) {
        boolean counts = shard.isLiving(nodes, name);
        long left = shard.living(nodes) - (counts ? 1 : 0);
        if (left < 2 || 2 * left <= shard.voters.size()) {
          return false;
        }
      }
    }
    return true;
  }

  void wake(ModelShard shard) {
    busy.put(shard.number, shard);
  }

  List<String> assigned(int shard) {
    return catalogShards.get(shard).assignment().nodes();
  }

  PlacementCatalog catalog() {
    return new PlacementCatalog(
        settings, List.copyOf(catalogNodes.values()), List.copyOf(catalogShards.values()));
  }

  void run(long seconds) {
    for (long i = 0; i < seconds; i++) {
      second();
    }
  }

  void second() {
    now += 1_000;
    for (ModelShard shard : List.copyOf(busy.values())) {
      step(shard);
    }
    copy();
    balancer.hear(reports.second());
    // Once all is quiet, most of the plans would say what the last one said.
    if (now % (now - changedAt < 60_000 ? 1_000L * askSeconds : 10_000) == 0) {
      balancer.act();
      deposed.ifPresent(ModelBalancer::actAfterwards);
    }
  }

  /** Forgets what was moved so far. */
  void countAnew() {
    decisions.clear();
    copiedBytes = 0;
  }

  /** Another node becomes the balancer; the old one does not know that yet. */
  void changeBalancer() {
    balancer.depose(1 + random.nextInt(LATEST_PLAN_SECONDS));
    deposed = Optional.of(balancer);
    balancer = new ModelBalancer(this);
  }

  /** Whether a shard has not carried out yet what the catalog says. */
  boolean isMoving() {
    return busy.values().stream()
        .anyMatch(shard -> !shard.voters.containsAll(assigned(shard.number)));
  }

  /** Runs until nothing has changed for longer than a shard rests; returns how long it took. */
  long runToRest() {
    long from = now;
    changedAt = Math.max(changedAt, now);
    while (now - changedAt < REST_MILLIS) {
      second();
      PlacementCheck.EACH_RUN_COMES_TO_REST.that(
          now - from < MAX_MILLIS, "%d moves, at last %s", decisions.size(), balancer.last);
    }
    deposed = Optional.empty();
    return (changedAt - from) / 1_000;
  }

  private void step(ModelShard shard) {
    ShardAssignment placement = catalogShards.get(shard.number).assignment();
    shard.elect(nodes, placement.lead());
    List<String> assigned = placement.nodes();
    boolean stepped =
        shard.leader.isPresent() && !assigned.isEmpty() && shard.step(nodes, assigned, bug, now);
    boolean whole =
        shard.learner.isEmpty() && shard.voters.size() == assigned.size() && shard.blank.isEmpty();
    if (stepped) {
      changedAt = now;
    } else if (whole && shard.voters.containsAll(assigned)) {
      busy.remove(shard.number);
    }
  }

  private void copy() {
    Map<String, Integer> sending = new HashMap<>();
    for (ModelShard shard : busy.values()) {
      if (isCopying(shard)) {
        sending.merge(shard.leader.orElseThrow(), 1, Integer::sum);
      }
    }
    for (ModelShard shard : busy.values()) {
      if (isCopying(shard)) {
        String receiver = shard.learner.orElseThrow();
        long part = COPIED_EACH_SECOND / sending.get(shard.leader.orElseThrow());
        long more = Math.min(part, shard.size - shard.copied);
        shard.copied += more;
        copiedBytes += more;
        shard.gainedAt = now;
        changedAt = now;
        ModelNode node = nodes.get(receiver);
        node.held.put(shard.number, shard.copied);
        PlacementCheck.NO_MOVE_OVERFILLS_A_NODE.that(
            node.used() <= node.capacity.memory() * 0.95,
            "%s holds %d of %d bytes",
            receiver,
            node.used(),
            node.capacity.memory());
      }
    }
  }

  private boolean isCopying(ModelShard shard) {
    return shard.leader.isPresent()
        && shard.copied < shard.size
        && shard.learner.map(nodes::get).filter(l -> l.alive && !l.takesNothing).isPresent();
  }

  /** The catalog takes a change if the assignment is still the one that the balancer read. */
  void write(Reassign change) {
    CatalogShard entry = catalogShards.get(change.shard());
    if (entry == null || (bug.conditionalWrites() && !entry.assignment().equals(change.before()))) {
      return;
    }
    AssignmentChecks.check(this, entry, change);
    ModelShard shard = shards.get(change.shard());
    catalogShards.put(
        change.shard(),
        new CatalogShard(entry.number(), entry.replicas(), entry.onDisk(), change.after(), ""));
    shard.gainedAt = now;
    changedAt = now;
    if (change.after().why() != Reason.ADOPTED) {
      decisions.add(change);
    }
    wake(shard);
  }
}
