package dev.memdi.sim;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.cluster.admission.AdmissionRules;
import dev.memdi.linearizability.CheckerRules;
import dev.memdi.linearizability.ClientHistory;
import dev.memdi.linearizability.HistoryRecorder;
import dev.memdi.linearizability.Linearizability;
import dev.memdi.linearizability.Verdict;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.routing.Router;
import dev.memdi.sim.disk.SimDisk;
import dev.memdi.sim.engine.DiskFaultKind;
import dev.memdi.sim.engine.DiskFaultPlan;
import dev.memdi.sim.engine.DiskFaultScript;
import dev.memdi.sim.engine.DiskNemesis;
import dev.memdi.sim.engine.FaultKind;
import dev.memdi.sim.engine.FaultPlan;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.RunTrace;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * One simulated run: the cluster starts, clients work under faults, the faults are healed, and the
 * cluster must recover in time. Then every key is read and the history is checked. A violation is
 * thrown, and the seed alone reproduces it.
 */
final class Simulation implements AutoCloseable {
  private static final Duration BOOTSTRAP_WITHIN = Duration.ofSeconds(20);

  /** Once all faults are over, the cluster must be whole again and serve within this. */
  private static final Duration RECOVERY_WITHIN = Duration.ofSeconds(60);

  /** The statistics of a run that passed. */
  record Report(
      long seed,
      long steps,
      String trace,
      Map<FaultKind, Integer> faults,
      Map<DiskFaultKind, Integer> diskFaults,
      Coverage coverage,
      Verdict.Statistics history,
      int done,
      int unknown) {}

  private final Scenario scenario;
  private final World world;
  private final Coverage coverage = new Coverage();
  private final Watchers watchers;
  private final boolean hasCatalog;
  private final Cluster cluster;
  private final HistoryRecorder recorder;
  private final Nemesis nemesis;
  private final Nemesis links;
  private final Optional<SimDirectories> directories;
  private final DiskNemesis disks;
  private final Optional<RandomReshardings> resharder;
  private Optional<FieldWriters> fieldWriters = Optional.empty();
  private Optional<SickNodes> sickNodes = Optional.empty();
  private Optional<ExtraClients> extra = Optional.empty();
  private Optional<SimTransactions> transactions = Optional.empty();

  Simulation(long seed, Scenario scenario) {
    this(seed, scenario, RunTrace.ofHash());
  }

  Simulation(long seed, Scenario scenario, RunTrace trace) {
    this(seed, scenario, trace, ConfigFactory.empty(), Optional.empty(), false);
  }

  Simulation(long seed, Scenario scenario, Config settings) {
    this(seed, scenario, RunTrace.ofHash(), settings, Optional.empty(), false);
  }

  /**
   * Adds an operator who starts nodes with wrong directories. The nodes check them by these rules.
   */
  static Simulation withMixedUpDisks(long seed, Scenario scenario, AdmissionRules rules) {
    return new Simulation(
        seed,
        scenario,
        RunTrace.ofHash(),
        ConfigFactory.empty(),
        Optional.of(new SimDirectories(rules, 0)),
        false);
  }

  /** Adds an operator who reshards the first keyspace, and the clients that this concerns. */
  static Simulation withReshardings(long seed, Scenario scenario) {
    Config settings = ConfigFactory.parseString(ReshardingRun.SETTINGS + ReshardingLoad.SETTINGS);
    return new Simulation(seed, scenario, RunTrace.ofHash(), settings, Optional.empty(), true)
        .with(ReshardingClients::new);
  }

  private Simulation(
      long seed,
      Scenario scenario,
      RunTrace trace,
      Config settings,
      Optional<SimDirectories> directories,
      boolean reshards) {
    this.directories = directories;
    this.scenario = scenario;
    this.world = new World(seed, trace);
    this.watchers = new Watchers(world, coverage, scenario.bug().lossRules());
    this.hasCatalog = reshards || runsAsProduction(seed, scenario);
    this.cluster = new Cluster(world, scenario, watchers, hasCatalog, settings, directories);
    if (hasCatalog) {
      cluster.requireCatalog();
    }
    this.resharder =
        reshards ? Optional.of(new RandomReshardings(world, cluster, watchers)) : Optional.empty();
    this.recorder = HistoryRecorder.plain(world::nanos);
    this.nemesis =
        new Nemesis(world, cluster::start)
            .target(() -> cluster.leaderOf(cluster.anyShard()))
            .mayCrash(cluster::mayDie);
    this.links = new Nemesis(world, cluster::start).target(() -> cluster.leaderOf(0));
    this.disks =
        new DiskNemesis(world, cluster::start)
            .target(() -> cluster.leaderOf(cluster.anyShard()))
            .mayLosePower(cluster::mayDie)
            .mayAllLosePower(!scenario.needsMemory());
  }

  /**
   * Half of the seeds have a catalog and an orderly start, as real nodes do. In the others, and
   * with a planted bug, all initial voters compete. The golden ratio splits every series of seeds
   * evenly, also if a test takes each third or tenth one.
   */
  private static boolean runsAsProduction(long seed, Scenario scenario) {
    return scenario.bug().equals(Bug.NONE) && seed * 0x9E3779B97F4A7C15L < 0;
  }

  /** Others write fields of hashes meanwhile. */
  Simulation withFieldWriters() {
    fieldWriters = Optional.of(new FieldWriters(world, cluster));
    return this;
  }

  Simulation with(BiFunction<World, Cluster, ExtraClients> clients) {
    extra = Optional.of(clients.apply(world, cluster));
    return this;
  }

  /** Others use keys of several shards together meanwhile. */
  Simulation withTransactions(TransactionClients.Checked checked) {
    transactions = Optional.of(new SimTransactions(world, cluster, scenario, coverage, checked));
    return this;
  }

  /** Nodes also fall sick, judge their health, and believe in false verdicts. */
  Simulation withSickNodes() {
    sickNodes = Optional.of(new SickNodes(world, cluster));
    return this;
  }

  Report run() {
    cluster.remind();
    await(() -> cluster.isWhole(voters()), BOOTSTRAP_WITHIN, "the shards do not bootstrap");
    Workload workload = new Workload(world, cluster, scenario, recorder, coverage);
    fieldWriters.ifPresent(FieldWriters::play);
    extra.ifPresent(ExtraClients::play);
    transactions.ifPresent(SimTransactions::play);
    resharder.ifPresent(RandomReshardings::play);
    playFaults();
    sickNodes.ifPresent(sick -> sick.play(scenario.trouble()));
    disturbLeadership();
    if (!hasCatalog) { // the catalog never takes a removed process back
      new Removals(world, cluster, scenario, coverage).play();
    }
    Balancers balancers = new Balancers(world, cluster, watchers, scenario, coverage);
    if (scenario.nodes() > scenario.replicas() && resharder.isEmpty()) {
      balancers.play();
      new Moves(world, cluster, scenario, coverage, balancers).play();
    }
    if (scenario.isOnDisk()) {
      rot(world.nodes().getFirst());
    }
    if (scenario.hasEngines()) {
      disturbEngines();
    }
    if ((scenario.has(Durability.ASYNC) || scenario.hasEngines())
        && !scenario.has(Durability.MEMORY)) {
      restartGracefully();
    }
    Optional<MixedUpDisks> mixUps =
        directories.map(all -> new MixedUpDisks(world, cluster, all, coverage, scenario.trouble()));
    mixUps.ifPresent(MixedUpDisks::play);
    world.run(scenario.trouble());
    mixUps.ifPresent(operator -> await(operator::isOver, RECOVERY_WITHIN, "disks stay mixed up"));
    await(balancers::isOver, RECOVERY_WITHIN, "no balancer dies");
    nemesis.heal();
    links.heal();
    disks.heal();
    world.network().heal();
    resharder.ifPresent(RandomReshardings::finish);
    await(
        () -> cluster.isWhole(voters()) && cluster.matchesAssignments(),
        RECOVERY_WITHIN,
        "the cluster does not recover");
    workload.stop();
    fieldWriters.ifPresent(FieldWriters::stop);
    transactions.ifPresent(SimTransactions::stop);
    extra.ifPresent(ExtraClients::finish);
    transactions.ifPresent(clients -> clients.finish(watchers));
    world.run(Duration.ofSeconds(6)); // whatever is in flight ends or times out
    readEverything(workload);
    findNothingElsewhere(workload);
    fieldWriters.ifPresent(FieldWriters::check);
    checkNothingIsQuarantined();
    await(cluster.engines()::areTidy, RECOVERY_WITHIN, "stores or views are left over");
    await(this::holdsNoTransientMemory, RECOVERY_WITHIN, "an idle node holds reservations");
    watchers.countLosses();
    Verdict.Statistics statistics = judge(recorder.history());
    return new Report(
        world.seed(),
        world.tasks(),
        world.trace().hash(),
        nemesis.counts(),
        disks.counts(),
        coverage,
        statistics,
        workload.done(),
        workload.unknown());
  }

  private void disturbEngines() {
    EngineFaults faults = new EngineFaults(world, cluster, scenario, coverage);
    watchers.checkAlso(faults.transfers());
    faults.play();
    if (resharder.isEmpty()) { // these clients know only the initial shards
      Backups backups = new Backups(world, cluster, scenario, coverage);
      watchers.checkAlso(backups);
      backups.play();
    }
  }

  private void playFaults() {
    FaultPlan plan =
        FaultPlan.of(scenario.trouble())
            .clockRateBound(Scenario.DRIFT)
            .lasting(Duration.ofMillis(10), Duration.ofMillis(300 + world.random().nextInt(4_000)));
    nemesis.play(
        FaultScript.draw(
            // after all are down at once, the wall clocks alone know for how long
            scenario.isOnDisk() ? plan.without(FaultKind.CLOCK_STEP) : plan,
            world.nodes().stream().map(SimNode::name).toList(),
            world.random().split()));
    if (hasCatalog) { // only then do nodes find broken links
      links.play(
          FaultScript.draw(
              FaultPlan.ofBrokenLinks(scenario.trouble()),
              world.nodes().stream().map(SimNode::name).toList(),
              world.random().split()));
    }
    if (scenario.isOnDisk()) {
      disks.play(
          DiskFaultScript.draw(
              diskFaults(),
              world.nodes().stream().map(SimNode::name).toList(),
              world.random().split()));
    }
  }

  /** A failed log restarts from its disk, which is equivalent to a crash. */
  private DiskFaultPlan diskFaults() {
    DiskFaultPlan all = DiskFaultPlan.of(scenario.trouble());
    return scenario.has(Durability.ASYNC)
        ? all.without(DiskFaultKind.DISK_FULL, DiskFaultKind.FORCE_FAILS, DiskFaultKind.WRITE_FAILS)
        : all;
  }

  /** Periodically stops a node gracefully and restarts it, even while other nodes are down. */
  private void restartGracefully() {
    world.schedule(
        Duration.ofMillis(500 + world.random().nextInt(4_000)),
        () -> {
          if (world.nanos() < scenario.trouble().toNanos()) {
            SimNode node = world.nodes().get(world.random().nextInt(scenario.nodes()));
            cluster.stop(
                node,
                () -> {
                  coverage.count("graceful stop");
                  world.schedule(
                      Duration.ofMillis(50 + world.random().nextInt(1_000)),
                      () -> {
                        if (!node.alive()) {
                          cluster.start(node);
                        }
                      });
                });
            restartGracefully();
          }
        });
  }

  /** From time to time, corrupts the disk of one node, which then restarts from it. */
  private void rot(SimNode node) {
    world.schedule(
        Duration.ofMillis(2_000 + world.random().nextInt(10_000)),
        () -> {
          if (world.nanos() < scenario.trouble().toNanos()) {
            if (node.alive() && cluster.mayDie(node) && node.disks().rot()) {
              coverage.count("bit rot");
              node.kill();
              world.schedule(
                  Duration.ofMillis(50),
                  () -> {
                    if (!node.alive()) {
                      cluster.start(node);
                    }
                  });
            }
            rot(node);
          }
        });
  }

  private boolean holdsNoTransientMemory() {
    return cluster.lives().stream()
        .map(life -> MemoryAccount.of(life.machine().system()))
        .allMatch(
            account -> Accounts.TRANSIENT.stream().allMatch(use -> account.child(use).used() == 0));
  }

  private int voters() {
    return Math.min(scenario.nodes(), scenario.replicas());
  }

  private void await(
      java.util.function.BooleanSupplier condition, Duration within, String otherwise) {
    if (!world.runUntil(condition, within)) {
      throw new AssertionError(
          otherwise + " within " + within + " of virtual time\n" + cluster.describe());
    }
  }

  /** Injects leadership transfers and false alarms, in addition to the other faults. */
  private void disturbLeadership() {
    world.schedule(
        Duration.ofMillis(200 + world.random().nextInt(2500)),
        () -> {
          if (world.nanos() < scenario.trouble().toNanos()) {
            int shard = cluster.anyShard();
            Optional<SimNode> leader = cluster.leaderOf(shard);
            if (world.random().nextBoolean()) {
              leader.flatMap(cluster::life).ifPresent(life -> transfer(life, shard));
            } else {
              leader.ifPresent(cluster::hangUp);
            }
            disturbLeadership();
          }
        });
  }

  private void transfer(Cluster.Life leader, int shard) {
    List<Cluster.Life> lives = List.copyOf(cluster.lives());
    Optional<NodeId> target =
        world.random().nextBoolean()
            ? Optional.empty()
            : cluster.replicaOn(shard, lives.get(world.random().nextInt(lives.size())).id().name());
    cluster.transferLeadership(leader, shard, target);
  }

  /** Reads every key, so that the history shows any acknowledged write that was lost. */
  private void readEverything(Workload workload) {
    List<Operation> reads = workload.finalReads();
    List<Outcome> answers = new ArrayList<>();
    int asked = 0;
    for (Cluster.Life life : new ArrayList<>(cluster.lives())) {
      for (Operation read : reads) {
        workload.submit(
            life,
            1_000 + asked++,
            new Request(read, Ack.QUORUM, Consistency.LINEARIZABLE, Duration.ofSeconds(5)),
            answers::add);
      }
    }
    int expected = asked;
    await(
        () -> answers.size() == expected,
        Duration.ofSeconds(10),
        "the last reads are not answered");
    for (Outcome outcome : answers) {
      if (!(outcome instanceof Outcome.Done)) {
        throw new AssertionError("one of the last reads was not answered: " + outcome);
      }
    }
  }

  /** Checks that no keyspace has a key of another one. */
  private void findNothingElsewhere(Workload workload) {
    Cluster.Life life = cluster.lives().iterator().next();
    List<Outcome> answers = new ArrayList<>();
    int asked = 0;
    for (Router router : life.routers().inOrder()) {
      for (Key key : workload.keys()) {
        if (router != life.router(key)) {
          asked++;
          router.submit(
              new Request(
                  new Operation.Get(key),
                  Ack.QUORUM,
                  Consistency.LINEARIZABLE,
                  Duration.ofSeconds(5)),
              answers::add);
        }
      }
    }
    int expected = asked;
    await(
        () -> answers.size() == expected,
        Duration.ofSeconds(10),
        "the other keyspaces do not answer");
    for (Outcome outcome : answers) {
      if (!(outcome instanceof Outcome.Done(Result.Missing _, var _))) {
        boolean found = outcome instanceof Outcome.Done;
        throw new AssertionError(
            (found ? "a key of another keyspace was found: " : "no answer of another keyspace: ")
                + outcome);
      }
    }
  }

  /** Whatever was damaged is healed by now. A machine that was refused with a copy is left out. */
  private void checkNothingIsQuarantined() {
    for (SimNode node : world.nodes().subList(0, scenario.nodes())) {
      node.disks().all().stream()
          .flatMap(disk -> disk.names().stream())
          .filter(name -> name.startsWith("damaged-"))
          .findFirst()
          .ifPresent(name -> {
            throw new AssertionError(
                node.name() + " still has " + name + "\n" + cluster.describe());
          });
    }
  }

  private Verdict.Statistics judge(ClientHistory history) {
    CheckerRules rules =
        CheckerRules.STRICT
            .withShards(
                resharder.isPresent() ? HashSlot::of : cluster.lives().iterator().next()::shardOf)
            .withSlack(Duration.ofSeconds(1), 4 * Scenario.DRIFT);
    Verdict verdict = Linearizability.check(history, rules);
    if (verdict instanceof Verdict.Violation violation) {
      throw new AssertionError("Linearizability: " + violation.explanation());
    }
    return verdict.orFail();
  }

  /** Returns the trace so far, for debugging a failure. */
  String trace() {
    return world.trace().dump();
  }

  /** All files on the nodes' disks, by their places and names. */
  Map<String, byte[]> files() {
    Map<String, byte[]> files = new TreeMap<>();
    for (SimNode node : world.nodes()) {
      for (SimDisk disk : node.disks().all()) {
        disk.names().forEach(name -> files.put(node.name() + ": " + name, disk.content(name)));
      }
    }
    return files;
  }

  @Override
  public void close() {
    world.close();
  }
}
