package dev.memdi.leaderless.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.Durability;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.Page;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.RendezvousHashing;
import dev.memdi.leaderless.core.ReplicaLog;
import dev.memdi.leaderless.core.StoredChange;
import dev.memdi.leaderless.core.TestValues;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * The replicas of a partition whose assignment changes, without actors. Messages arrive late, or
 * not at all. Nodes learn of assignments late, restart without memory, and are removed. With disks,
 * any number of them loses power at once.
 */
final class AssignedCluster {
  private static final Key KEY = Key.utf8("k");
  private static final int COPIES = 3;
  private static final int MEMBERS = 5;

  private record Message(String from, String to, Consumer<Node> arrival) {
    /** Between two nodes, messages stay in order. */
    private boolean isOnSameWay(Message other) {
      return from.equals(other.from) && to.equals(other.to);
    }
  }

  private record Read(DotSet before, Set<String> answered) {}

  /** One incarnation of a node. */
  private final class Node {
    private final String name;
    private final PartitionState state;
    private final OtherReplicas others;
    private final StoredWrites stored;
    private final ReplicaLog log;
    private final ReplicaLog.Writer toLog;
    private final List<DotSet> unanswered = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private PartitionAssignment assignment = PartitionAssignment.UNKNOWN;
    private TargetAssignment target = new TargetAssignment(List.of(), Set.of());
    private List<String> replicas = List.of();

    /**
     * @param forgets whether the replica has nothing, whatever the log has
     */
    private Node(String name, long writer, ReplicaLog log, boolean forgets) {
      this.name = name;
      this.log = log;
      state = new PartitionState(writer, () -> 350, new TreeKeyTable(), rules);
      toLog = forgets ? log.reset(state) : log.read(state);
      stored = new StoredWrites(durability);
      stored.set(state.versionVector());
      others = new OtherReplicas(state, false, 0, stored);
      learn(assignment, target);
    }

    /** Makes the replica's state durable, if it has a disk. */
    private void store() {
      if (durability == Durability.MEMORY || full.contains(name)) {
        return;
      }
      toLog.store(new StoredChange.Complete(others.isComplete(), assignment.epoch()));
      stored.set(state.versionVector());
      accepted = accepted.union(state.versionVector());
      others.forgetWhatAllHave();
      review();
    }

    private boolean isWhole() {
      return others.isComplete() && stored.keeps(state.versionVector());
    }

    private void learn(PartitionAssignment now, TargetAssignment where) {
      long completeAt = others.isComplete() ? assignment.epoch() : 0;
      completeAt = assignment.isKnown() ? completeAt : log.completeAt();
      assignment = now;
      target = where;
      Set<String> all = new TreeSet<>(assignment.nodes());
      all.addAll(assignment.former());
      all.remove(name);
      replicas = List.copyOf(all);
      others.assignmentChanged(new AssignedReplicas(name, assignment, target, rules, completeAt));
      others.changed(replicas, nodes.keySet(), Math.max(1, assignment.nodes().size()), true);
    }

    private void write() {
      Dot dot = TestValues.set(state, KEY, ++stamps, Version.NO_DEADLINE, Bytes.EMPTY);
      assertThat(dots.add(dot)).as("DotsAreUnique: %s is new", dot).isTrue();
      toLog.wrote(KEY, dot);
      accepted = durability == Durability.MEMORY ? accepted.union(dot) : accepted;
      unanswered.add(DotSet.of(dot));
      sendStates(state.statesOf(List.of(KEY)), DotSet.of(dot), replicas);
    }

    private void sendStates(Put put, DotSet brings, List<String> to) {
      Put.Item item = put.items().getFirst();
      Put whole =
          new Put(put.versionVector(), List.of(new Put.Item(item.key(), item.state(), brings)));
      to.forEach(node -> send(whole, node));
    }

    private void send(Put put, String to) {
      ReplicaStatus own = others.ownStatus();
      transport(
          to,
          node -> {
            node.toLog.merge(put);
            node.status(name, own);
            node.tell(name);
          });
    }

    private void transport(String to, Consumer<Node> arrival) {
      network.add(new Message(name, to, arrival));
    }

    private void tell(String to) {
      ReplicaStatus own = others.ownStatus();
      transport(to, node -> node.status(name, own));
    }

    private void status(String from, ReplicaStatus status) {
      others.onStatus(from, status);
      review();
    }

    private void review() {
      unanswered.removeIf(writes -> {
        boolean done = others.holders(writes, false) >= others.quorum();
        acknowledged = done ? acknowledged.union(writes) : acknowledged;
        return done;
      });
    }

    private void read() {
      Read read = new Read(acknowledged, new TreeSet<>());
      reads.add(read);
      replicas.forEach(to -> transport(to, node -> node.look(name, read)));
    }

    private void look(String from, Read read) {
      Put put = state.statesOf(List.of(KEY));
      ReplicaStatus own = others.ownStatus();
      transport(
          from,
          node -> {
            node.toLog.merge(put);
            node.status(name, own);
            if (node.reads.contains(read) && own.complete() && node.others.counts(name, own)) {
              read.answered().add(name);
              node.answer(read);
            }
          });
    }

    private void answer(Read read) {
      if (others.countWithThis(read.answered()) >= others.quorum()) {
        reads.remove(read);
        answers++;
        assertThat(state.seen(KEY).containsAll(read.before()))
            .as(
                "QuorumsMeet: %s, which has seen %s, after %s",
                name, state.seen(KEY), read.before())
            .isTrue();
      }
    }

    private void tick() {
      for (String to : replicas) {
        tell(to);
        transport(to, node -> node.tell(name));
        others
            .repair(to, 100)
            .ifPresent(repair -> {
              switch (repair) {
                case Repair.Send(Put put) -> send(put, to);
                case Repair.SyncAll _ -> {
                  Page page = state.fullSync().next(100);
                  ReplicaStatus own = others.ownStatus();
                  transport(
                      to,
                      node -> {
                        node.toLog.merge(page);
                        node.status(name, own);
                        node.tell(name);
                      });
                }
              }
            });
      }
      if (assignment.isKnown()) {
        AssignmentMoves.next(name, assignment, target, nodes.keySet(), others)
            .ifPresent(next -> {
              if (agreed.epoch() == assignment.epoch()) {
                agreed =
                    new PartitionAssignment(
                        agreed.epoch() + 1, next.nodes(), next.former(), next.after());
                moves++;
              }
            });
      }
      if (isOutside() && !state.versionVector().isEmpty() && others.assignedHaveAll()) {
        reset();
      }
    }

    private boolean isOutside() {
      return assignment.isKnown()
          && !assignment.nodes().contains(name)
          && !assignment.former().contains(name);
    }

    private void reset() {
      network.removeIf(message -> message.from().equals(name));
      Node next = new Node(name, rules.nextWriter(state.writer()), log, true);
      nodes.put(name, next);
      next.learn(assignment, target);
    }
  }

  private final SplittableRandom random;
  private final LeaderlessRules rules;
  private final Durability durability;
  private final TreeMap<String, Node> nodes = new TreeMap<>();
  private final List<Message> network = new ArrayList<>();
  private final Set<Dot> dots = new HashSet<>();
  private DotSet accepted = DotSet.NONE; // by nodes that have not crashed since
  private DotSet acknowledged = DotSet.NONE;
  private PartitionAssignment agreed;
  private TargetAssignment wanted;
  private Optional<String> crashed = Optional.empty(); // and has not got back what it had
  private String late = ""; // the node that does not learn of new assignments
  private final Set<String> cutOff = new TreeSet<>(); // these reach only each other
  private final Set<String> full = new TreeSet<>(); // disks
  private boolean zonesChange;
  private int names;
  private long stamps;
  private int answers;
  private int moves;

  AssignedCluster(long seed, LeaderlessRules rules) {
    this(seed, rules, Durability.MEMORY);
  }

  AssignedCluster(long seed, LeaderlessRules rules, Durability durability) {
    this.random = new SplittableRandom(seed);
    this.rules = rules;
    this.durability = durability;
    for (int i = 0; i < MEMBERS; i++) {
      start("n" + ++names);
    }
    wanted = draw();
    agreed = new PartitionAssignment(1, wanted.nodes(), List.of());
  }

  private void start(String name) {
    start(name, new ReplicaLog());
  }

  private void start(String name, ReplicaLog log) {
    nodes.put(name, new Node(name, random.nextLong(1L << 40), log, false));
  }

  /** The nodes start again with what they have on disk. */
  void losePower(Iterable<String> names) {
    for (String name : names) {
      network.removeIf(message -> message.from().equals(name));
      start(name, nodes.get(name).log);
    }
  }

  /** The node starts again without its log. */
  void forget(String name) {
    network.removeIf(message -> message.from().equals(name));
    start(name);
  }

  /** From now on, the disks of these nodes accept no writes. */
  void disksAreFull(String... names) {
    full.addAll(List.of(names));
  }

  private TargetAssignment draw() {
    List<String> all = new ArrayList<>(nodes.keySet());
    while (all.size() > COPIES) {
      all.remove(random.nextInt(all.size()));
    }
    return new TargetAssignment(all, nodes.keySet());
  }

  /** Until the end of a run, nodes disagree on whether zones count, and on the zones. */
  AssignedCluster whileZonesChange() {
    zonesChange = true;
    return this;
  }

  private TargetAssignment withAnyZones() {
    Map<String, String> zones = new TreeMap<>();
    if (random.nextBoolean()) {
      nodes.keySet().forEach(name -> zones.put(name, "z" + random.nextInt(3)));
    }
    return new TargetAssignment(
        RendezvousHashing.of("carts", 1, COPIES, nodes.keySet(), zones).getFirst(),
        nodes.keySet(),
        zones);
  }

  private Node any() {
    return List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
  }

  void run(int steps) {
    for (int step = 0; step < steps; step++) {
      Node node = any();
      switch (random.nextInt(40)) {
        case 0 -> node.write();
        case 1, 2 -> {
          if (node.others.isComplete()) {
            node.read();
          }
        }
        case 3, 4, 5, 6 -> node.tick();
        case 7, 8, 9 -> {
          if (!node.name.equals(late)) {
            node.learn(agreed, zonesChange ? withAnyZones() : wanted);
          }
        }
        case 10 -> wanted = AssignmentMoves.isOver(agreed, wanted) ? draw() : wanted;
        case 11 -> {
          if (random.nextInt(5) == 0) {
            late = node.name;
            cutOff.clear();
            nodes.keySet().stream().filter(_ -> random.nextInt(4) == 0).forEach(cutOff::add);
          }
        }
        case 12 -> {
          if (random.nextInt(5) == 0) {
            crash(node);
          }
        }
        case 13, 14, 15, 16 -> node.store();
        case 17 -> {
          if (durability != Durability.MEMORY && random.nextInt(5) == 0) {
            int counter = random.nextInt(1, 4);
            losePower(nodes.keySet().stream().filter(_ -> random.nextInt(3) < counter).toList());
          }
        }
        default -> {
          deliver();
          deliver();
        }
      }
    }
    comeToRest();
  }

  private void deliver() {
    if (!network.isEmpty()) {
      Message any = network.get(random.nextInt(4) == 0 ? random.nextInt(network.size()) : 0);
      Message message = network.stream().filter(any::isOnSameWay).findFirst().orElseThrow();
      network.remove(message);
      if (random.nextInt(20) > 0) {
        arrive(message);
      }
    }
  }

  private void arrive(Message message) {
    Node to = nodes.get(message.to());
    if (to != null && cutOff.contains(message.from()) == cutOff.contains(message.to())) {
      message.arrival().accept(to);
    }
  }

  /** All nodes but the late one learn of the present assignment, and all messages arrive. */
  private void exchange() {
    for (Node node : List.copyOf(nodes.values())) {
      if (!node.name.equals(late)) {
        node.learn(agreed, wanted);
      }
    }
    List.copyOf(nodes.values()).forEach(Node::tick);
    while (!network.isEmpty()) {
      arrive(network.removeFirst());
    }
    List.copyOf(nodes.values()).forEach(Node::store);
  }

  AssignedCluster exchange(int rounds) {
    for (int i = 0; i < rounds; i++) {
      exchange();
    }
    return this;
  }

  AssignedCluster assignment(String... names) {
    wanted = new TargetAssignment(List.of(names), nodes.keySet());
    return this;
  }

  void isLate(String name) {
    late = name;
  }

  void cutOff(String... names) {
    cutOff.clear();
    cutOff.addAll(List.of(names));
  }

  void write(String name) {
    nodes.get(name).write();
  }

  void read(String name) {
    nodes.get(name).read();
  }

  DotSet acknowledged() {
    return acknowledged;
  }

  /** A replica loses its data. No other replica does until this one has caught up. */
  private void crash(Node node) {
    crashed = crashed.filter(name -> !isWhole(name));
    if (crashed.isPresent()
        || agreed.nodes().size() < COPIES
        || !agreed.nodes().stream().allMatch(this::isWhole)) {
      return;
    }
    network.removeIf(message -> message.from().equals(node.name));
    if (durability == Durability.MEMORY) {
      for (Dot dot : dots) {
        if (dot.writer() == node.state.writer() && !acknowledged.contains(dot)) {
          accepted = accepted.without(DotSet.of(dot));
        }
      }
    } else {
      DotSet left = acknowledged;
      for (Node other : nodes.values()) {
        left = other == node ? left : left.union(other.log.vector());
      }
      accepted = accepted.intersect(left);
    }
    if (random.nextInt(3) == 0) { // for good, and another node joins
      nodes.remove(node.name);
      start("n" + ++names);
      wanted = draw();
    } else {
      crashed = Optional.of(node.name);
      start(node.name);
      nodes.get(node.name).learn(agreed, wanted);
    }
  }

  private boolean isWhole(String name) {
    Node node = nodes.get(name);
    return !agreed.nodes().contains(name) || (node != null && node.isWhole());
  }

  private void comeToRest() {
    late = "";
    cutOff.clear();
    for (int round = 0; round < 200 && !isAtRest(); round++) {
      exchange();
    }
    assertThat(isAtRest()).as("ComesToRest: %s become %s", agreed, wanted).isTrue();
    for (String name : agreed.nodes()) {
      assertThat(nodes.get(name).state.versionVector().containsAll(accepted.union(acknowledged)))
          .as(
              "AcceptedIsHeld: %s lacks %s, of which %s are acknowledged",
              name,
              accepted.union(acknowledged).without(nodes.get(name).state.versionVector()),
              acknowledged.without(nodes.get(name).state.versionVector()))
          .isTrue();
    }
  }

  private boolean isAtRest() {
    return AssignmentMoves.isOver(agreed, wanted)
        && nodes.values().stream()
            .allMatch(node ->
                node.assignment.epoch() == agreed.epoch()
                    && (agreed.nodes().contains(node.name)
                        ? node.others.isComplete() && node.others.areInSync()
                        : node.state.versionVector().isEmpty()));
  }

  int answers() {
    return answers;
  }

  int moves() {
    return moves;
  }
}
