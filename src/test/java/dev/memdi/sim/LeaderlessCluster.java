package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Siblings;
import dev.memdi.api.ViewNodes;
import dev.memdi.leaderless.Partition;
import dev.memdi.leaderless.core.PartitionPlan;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.replication.CatalogMembers;
import dev.memdi.leaderless.message.PartitionCommand;
import dev.memdi.sim.engine.FaultScript;
import dev.memdi.sim.engine.Nemesis;
import dev.memdi.sim.engine.PacketFate;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Simulated nodes with the replicas of one partition, their clients, and faults. */
final class LeaderlessCluster implements AutoCloseable {
  private static final int EXPECT = 3;

  private final World world;
  private LeaderlessRun run;
  private final LeaderlessChecks checks;
  private final LeaderlessClients clients;
  private PartitionPlan plan;
  private final RandomGenerator random;
  private final Nemesis nemesis;
  private final AssignmentRegister assignment;
  private final Set<String> members = new TreeSet<>();
  private final Set<String> absent = new TreeSet<>(); // members that are in no view
  private final Set<String> removed = new TreeSet<>();
  private final Map<String, SimReplica> running = new TreeMap<>();
  private final Map<String, Long> toldAt = new TreeMap<>(); // when the last view reaches a node
  private boolean deadNodesLeave;
  private boolean hasCatalog = true;

  LeaderlessCluster(LeaderlessRun run) {
    this.run = run;
    this.world = new World(run.seed());
    this.checks = new LeaderlessChecks(run.checksEachStep(), world::fail);
    Siblings siblings =
        run.seed() % 2 == 0 ? Siblings.HIDDEN : new Siblings(true, Siblings.Blind.BESIDE);
    this.plan = new PartitionPlan("carts", 0, 1, EXPECT, run.copies(), siblings, false);
    this.random = world.random().split();
    this.clients = new LeaderlessClients(random, checks, run.disks().quorum());
    this.assignment =
        new AssignmentRegister(
            world,
            random,
            members,
            () -> running.values().stream().map(SimReplica::partition).toList());
    for (int i = 1; i <= run.nodes(); i++) {
      SimNode machine = world.addNode("n" + i);
      machine.onKill(() -> {
        running.remove(machine.name());
        checks.states().remove(machine.name());
        if (deadNodesLeave) {
          absent.add(machine.name());
          spread();
        }
      });
      if (i <= EXPECT) {
        start(machine);
      } else { // it joins later, and may take over the replica of another
        world.schedule(Duration.ofMillis(2_000 + random.nextInt(10_000)), () -> start(machine));
      }
    }
    this.nemesis =
        new Nemesis(world, this::start)
            .mayCrash(machine ->
                run.disks().isPresent()
                    || (checks.othersRemember(machine)
                        && (!run.hasAssignment() || checks.isNobodyBehind())));
  }

  void start(SimNode machine) {
    members.add(machine.name());
    absent.remove(machine.name());
    NodeId id = new NodeId(machine.name(), random.nextLong());
    machine.start(
        Behaviors.<PartitionCommand>setup(context -> {
          SimReplica node =
              SimReplica.spawn(context, machine, id, plan, run, assignment::move, checks);
          running.put(machine.name(), node);
          node.changed(view(Set.of(machine.name()))); // not in yet
          spread();
          if (run.hasAssignment()) {
            assignment.tell(node.partition());
          }
          return Behaviors.receiveMessage(message -> Behaviors.same());
        }),
        LeaderlessDisks.PEKKO);
  }

  /** The names of the nodes that have a replica. */
  Set<String> replicas() {
    return run.hasAssignment() ? new TreeSet<>(assignment.assignment().nodes()) : members;
  }

  /** The replicas belong on these nodes from now on, and move while time passes. */
  void moveTo(String... nodes) {
    assignment.moveTo(List.of(nodes));
  }

  private ClusterView view(Set<String> names) {
    return new ClusterView(
        world.nodes().stream()
            .filter(node -> names.contains(node.name()) && !absent.contains(node.name()))
            .map(node ->
                ViewNodes.of(
                    Optional.ofNullable(running.get(node.name()))
                        .map(SimReplica::id)
                        .orElse(new NodeId(node.name(), 1)),
                    node.address().host().get() + ":" + node.address().port().get(),
                    true,
                    false))
            .toList());
  }

  private void spread() {
    ClusterView view = view(members);
    CatalogMembers catalog = new CatalogMembers(members, removed);
    boolean tellsCatalog = hasCatalog && run.disks().isPresent();
    running.forEach((name, replica) ->
        tell(
            name,
            () -> {
              replica.changed(view);
              if (tellsCatalog) {
                replica.partition().tell(new Partition.MembersChanged(catalog));
              }
            }));
  }

  /** If nodes leave, each node hears of changes at its own time, but in their order. */
  private void tell(String node, Runnable news) {
    if (deadNodesLeave) {
      long at = world.nanos() + random.nextLong(Duration.ofMillis(700).toNanos());
      long inOrder = toldAt.merge(node, at, (before, next) -> Math.max(before + 1, next));
      world.schedule(Duration.ofNanos(inOrder - world.nanos()), news);
    } else {
      news.run();
    }
  }

  /** From now on a killed node leaves the views of the others, as when its end is proved. */
  void letDeadNodesLeave() {
    deadNodesLeave = true;
  }

  /** Nodes hear nothing of the catalog any more, as if it had lost its majority. */
  void loseCatalog() {
    hasCatalog = false;
  }

  /** Nodes that start from now on have this storage. */
  void useDisks(LeaderlessDisks disks) {
    run = run.on(disks);
  }

  /** Nodes that start from now on act as if they had seen the creation of the keyspace. */
  void startAsInitial() {
    plan = new PartitionPlan(plan.keyspace(), 0, 1, EXPECT, run.copies(), plan.siblings(), true);
  }

  SimReplica replica(SimNode machine) {
    return running.get(machine.name());
  }

  /** An operator removes a dead node. */
  void remove(SimNode machine) {
    members.remove(machine.name());
    removed.add(machine.name());
    spread();
  }

  /** Runs the simulation, and throws any violation. */
  void run() {
    world.run(Duration.ofSeconds(1));
    for (int client = 0; client < 5; client++) {
      next();
    }
    if (run.hasAssignment()) {
      for (int second = 2; second < run.trouble().toSeconds(); second += 3) {
        world.schedule(Duration.ofSeconds(second), assignment::draw);
      }
    }
    nemesis.play(
        FaultScript.draw(
            run.faults(Duration.ofMillis(300 + random.nextInt(4_000))),
            world.nodes().stream().map(SimNode::name).toList(),
            world.random().split()));
    run.disks().run(world, run.trouble(), this::start);
    nemesis.heal();
    world.network().heal();
    world.run(Duration.ofMinutes(1));
    assertThat(running).hasSize(run.nodes());
    for (String node : replicas()) {
      checks.promisesAreKept(checks.states().get(node));
      clients.countersAddUp(checks.states().get(node));
    }
    comeToRest();
    assertThat(assignment.assignment().epoch()).isGreaterThan(run.hasAssignment() ? 5 : 0);
    assertThat(clients.done()).isGreaterThan(50);
    assertThat(checks.quorumReads()).isPositive();
  }

  private void next() {
    world.schedule(
        Duration.ofMillis(random.nextLong(run.pause().toMillis())),
        () -> {
          if (world.nanos() < run.trouble().toNanos()) {
            List<SimReplica> nodes = List.copyOf(running.values());
            if (!nodes.isEmpty()) {
              SimReplica at = nodes.get(random.nextInt(nodes.size()));
              clients.submit(at::submit, run.collections());
            }
            next();
          }
        });
  }

  /** A further client sets a key with short TTLs, at any node. To be called before the run. */
  void setBriefly() {
    world.schedule(
        Duration.ofMillis(random.nextInt(2_000)),
        () -> {
          List<SimReplica> nodes = List.copyOf(running.values());
          if (world.nanos() < run.trouble().toNanos()) {
            if (!nodes.isEmpty()) {
              clients.setBriefly(nodes.get(random.nextInt(nodes.size()))::submit);
            }
            setBriefly();
          }
        });
  }

  /** Sends a request to a node. It answers while time passes. */
  void submit(SimNode machine, Operation operation) {
    clients.submit(running.get(machine.name())::submit, operation, run.disks().quorum(), _ -> {});
  }

  /** Sends a request to a node, and lets time pass until it is done. */
  Result ask(SimNode machine, Operation operation, Ack ack) {
    return attempt(machine, operation, ack).orElseThrow(() -> new AssertionError("no answer"));
  }

  /** Sends a request to a node, and lets time pass. Empty if it is not done in time. */
  Optional<Result> attempt(SimNode machine, Operation operation, Ack ack) {
    List<Result> results = new ArrayList<>();
    clients.submit(running.get(machine.name())::submit, operation, ack, results::add);
    world.runUntil(() -> !results.isEmpty(), Duration.ofSeconds(10));
    return results.stream().findFirst();
  }

  /** Restarts the node without its data. */
  void restart(SimNode machine) {
    machine.kill();
    start(machine);
    world.runUntil(() -> running.containsKey(machine.name()), Duration.ofSeconds(1));
  }

  World world() {
    return world;
  }

  LeaderlessChecks checks() {
    return checks;
  }

  /**
   * The first and the last node don't reach each other, but both reach the one between. The cluster
   * reports a node as unreachable if any node can't reach it.
   */
  void cutFirstFromLast() {
    List<SimNode> nodes = world.nodes();
    world.network().cut(nodes.getFirst(), nodes.getLast());
    ClusterView all = view(members);
    String between = nodes.get(1).name();
    running.forEach((name, replica) -> {
      List<ClusterView.Node> seen =
          all.nodes().stream()
              .map(node -> withReachable(node, List.of(name, between).contains(node.id().name())))
              .toList();
      replica.changed(new ClusterView(seen));
    });
  }

  /** Splits the network, and reports the unreachable nodes to all nodes. */
  void split(Set<SimNode> side) {
    world.network().heal();
    world.network().split(side);
    Set<String> names = side.stream().map(SimNode::name).collect(Collectors.toSet());
    ClusterView all = view(members);
    running.forEach((name, replica) -> {
      List<ClusterView.Node> nodes =
          all.nodes().stream()
              .map(node ->
                  withReachable(node, names.contains(node.id().name()) == names.contains(name)))
              .toList();
      replica.changed(new ClusterView(nodes));
    });
  }

  private static ClusterView.Node withReachable(ClusterView.Node node, boolean reachable) {
    return ViewNodes.of(node.id(), node.address(), reachable, false);
  }

  /** All nodes reach each other again. */
  void heal() {
    world.network().heal();
    spread();
  }

  /** How many requests were answered. */
  int done() {
    return clients.done();
  }

  /**
   * A minute after the last fault, the replicas are equal. Without requests, they send nothing and
   * keep no writes for each other.
   */
  private void comeToRest() {
    long now = world.nodes().getFirst().clock().wallMillis();
    checks.replicasAgree(replicas(), now, plan.siblings().shown());
    long before = world.network().count(PacketFate.SENT);
    world.run(Duration.ofSeconds(20));
    assertThat(world.network().count(PacketFate.SENT))
        .as("ComesToRest: messages")
        .isEqualTo(before);
    for (PartitionState state : checks.states().values()) {
      assertThat(state.recentWrites()).as("ComesToRest: recent writes").isZero();
      assertThat(state.hasTombstones()).as("ComesToRest: tombstones").isFalse();
    }
  }

  @Override
  public void close() {
    world.close();
  }
}
