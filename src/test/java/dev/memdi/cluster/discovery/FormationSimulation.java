package dev.memdi.cluster.discovery;

import dev.memdi.cluster.discovery.Formation.Answer;
import dev.memdi.cluster.discovery.Formation.Standing;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Nodes that start, are killed and start again while they look for each other through registries,
 * in virtual time, or through a name service with old answers. Messages are late or lost,
 * registries restart, and some nodes can't reach some of them for a while. The nodes run {@link
 * ClusterSearch}, and the registries {@link NodeRegistry}; joining is a model of what Pekko Cluster
 * does.
 */
final class FormationSimulation {
  /** Everything goes wrong until then, and nothing after it. */
  private static final Duration TROUBLE = Duration.ofSeconds(60);

  private static final Duration END = Duration.ofSeconds(120);
  private static final Duration STEADY = Duration.ofSeconds(5);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static final Duration MAX_LAG = Duration.ofSeconds(15);

  private record Event(Duration at, long number, Runnable action) {}

  private final Random random;
  private final FormationBug bug;
  private final int expect;
  private final boolean wasACluster;

  /** Whether each of two groups has a registry of its own, until the trouble is over. */
  private final boolean isSplit;

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparing(Event::at).thenComparing(Event::number));
  private final List<NodeRegistry> registries = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();

  /** The nodes that ran from each time on, for the name service. */
  private final TreeMap<Duration, List<Address>> running = new TreeMap<>();

  private Duration now = Duration.ZERO;
  private long scheduled;
  private int clusters;
  private Optional<String> violation = Optional.empty();

  FormationSimulation(long seed, FormationBug bug) {
    this.random = new Random(seed);
    this.bug = bug;
    int size = 2 + random.nextInt(5);
    int majority = size / 2 + 1;
    int enough = majority + random.nextInt(size - majority + 1);
    this.wasACluster = random.nextInt(4) == 0;
    this.expect = bug == FormationBug.NEEDS_NO_MAJORITY ? 1 : wasACluster ? 2 : enough;
    IntStream.range(0, random.nextInt(3)).forEach(_ -> registries.add(new NodeRegistry(List::of)));
    boolean wasStopped = wasACluster && random.nextBoolean();
    this.isSplit = wasStopped && registries.size() == 2;
    List<FormerCluster> former =
        wasStopped
            ? StoppedCluster.disks(random, size)
            : wasACluster ? sizes(size) : Collections.nCopies(size, FormerCluster.NONE);
    for (int i = 0; i < size; i++) {
      Node node = new Node(new Address("n" + i, 1), bug.understood(former.get(i)));
      if (isSplit) {
        node.cutFrom.add(random.nextInt(2));
      }
      nodes.add(node);
    }
  }

  /** The first may have been away since the cluster had fewer nodes, or more. */
  private List<FormerCluster> sizes(int size) {
    List<FormerCluster> all =
        new ArrayList<>(Collections.nCopies(size, new FormerCluster(10, size, Optional.empty())));
    all.set(0, new FormerCluster(9, 1 + random.nextInt(2 * size), Optional.empty()));
    return all;
  }

  /** What went wrong: two clusters at a time, or no common one in the end. */
  Optional<String> run() {
    boolean together = random.nextBoolean();
    for (Node node : nodes) {
      after(together ? random(SECOND) : random(TROUBLE.dividedBy(4)), node::start);
    }
    after(random(SECOND), this::makeTrouble);
    while (violation.isEmpty() && !events.isEmpty() && events.element().at().compareTo(END) < 0) {
      Event next = events.remove();
      now = next.at();
      next.action().run();
      checkClusters();
    }
    return violation.or(() ->
        nodes.stream().allMatch(node -> node.cluster.isPresent())
            ? Optional.empty()
            : Optional.of("not all are in a cluster in the end: " + nodes));
  }

  private void noteRunning() {
    running.put(now, nodes.stream().filter(node -> node.runs).map(node -> node.address).toList());
  }

  private void checkClusters() {
    if (nodes.stream().flatMap(node -> node.cluster.stream()).distinct().count() > 1) {
      violation = Optional.of("two clusters after " + now + ": " + nodes);
    }
  }

  private void after(Duration pause, Runnable action) {
    events.add(new Event(now.plus(pause), scheduled++, action));
  }

  private Duration random(Duration max) {
    return Duration.ofNanos(random.nextLong(1 + max.toNanos()));
  }

  private boolean isTrouble() {
    return now.compareTo(TROUBLE) < 0;
  }

  private void makeTrouble() {
    if (!isTrouble()) {
      nodes.forEach(node -> node.cutFrom.clear());
      nodes.stream().filter(node -> !node.runs).forEach(Node::start);
      return;
    }
    Node node = nodes.get(random.nextInt(nodes.size()));
    int registry = random.nextInt(2);
    switch (random.nextInt(isSplit ? 3 : registries.size() > registry ? 5 : 2)) {
      case 0, 1 -> {
        node.kill();
        after(random(SECOND.multipliedBy(8)), node::start);
      }
      case 2 -> registries.set(registry, new NodeRegistry(List::of));
      case 3 -> {
        if (isReachable(1 - registry)) {
          node.cutFrom.add(registry);
        }
      }
      default -> node.cutFrom.remove(registry);
    }
    after(random(SECOND.multipliedBy(6)), this::makeTrouble);
  }

  /**
   * Any two nodes have a registry in common: without one, they can't know of each other. Nodes that
   * were in a cluster before need none.
   */
  private boolean isReachable(int registry) {
    return wasACluster
        || (registry < registries.size()
            && nodes.stream().noneMatch(node -> node.cutFrom.contains(registry)));
  }

  /** Delivers a message, perhaps late or never. */
  private void send(Runnable arrival) {
    if (isTrouble() && random.nextInt(10) == 0) {
      return;
    }
    boolean late = isTrouble() && random.nextInt(10) == 0;
    after(random(late ? SECOND.multipliedBy(2) : SECOND.dividedBy(20)), arrival);
  }

  private final class Node {
    private final Address address;
    private final TreeSet<Integer> cutFrom = new TreeSet<>();
    private ClusterSearch search;
    private final FormerCluster former;
    private Optional<Integer> cluster = Optional.empty();
    private Duration started = Duration.ZERO;
    private boolean runs;
    private int life;
    private int joinRequest;

    /** How old the answers of its name service are. */
    private final Duration lag = random(MAX_LAG);

    Node(Address address, FormerCluster former) {
      this.address = address;
      this.former = former;
      this.search = search();
    }

    private ClusterSearch search() {
      return new ClusterSearch(
          new Formation(
              address, expect, bug == FormationBug.DOES_NOT_WAIT ? Duration.ZERO : STEADY, false));
    }

    void start() {
      if (!runs) {
        runs = true;
        search = search();
        started = now;
        noteRunning();
        Duration reading = random.nextInt(8) == 0 ? random(MAX_LAG) : Duration.ZERO;
        after(reading, inThisLife(() -> search.remembers(former)));
        inThisLife(this::report).run();
        inThisLife(this::round).run();
      }
    }

    void kill() {
      runs = false;
      life++;
      cluster = Optional.empty();
      noteRunning();
    }

    private Duration age() {
      return now.minus(started);
    }

    private Runnable inThisLife(Runnable action) {
      int current = life;
      return () -> {
        if (life == current) {
          action.run();
        }
      };
    }

    private void report() {
      if (registries.isEmpty()) {
        Map.Entry<Duration, List<Address>> then = running.floorEntry(now.minus(lag));
        search.found("dns", then == null ? List.of() : then.getValue(), age());
      }
      Optional<String> name = cluster.map(String::valueOf);
      for (int i = 0; i < registries.size(); i++) {
        String source = "registry " + i;
        NodeRegistry registry = registries.get(i);
        if (!cutFrom.contains(i)) {
          send(() -> {
            registry.report(new NodeRegistry.Entry(address.toString(), address, name, ""), now);
            List<Address> all =
                registry.list(now).stream().map(NodeRegistry.Entry::address).toList();
            send(inThisLife(() -> search.found(source, all, age())));
          });
        }
      }
      after(
          cluster.isPresent()
              ? NodeRegistry.MEMBER_REPORTS_EVERY
              : NodeRegistry.SEARCHING_REPORTS_EVERY,
          inThisLife(this::report));
    }

    private void round() {
      if (cluster.isPresent()) {
        return;
      }
      ClusterSearch.Round round = search.next(age());
      if (round.begins()) {
        cluster = Optional.of(clusters++);
        return;
      }
      if (!round.join().isEmpty()) {
        joinRequest++;
      }
      int request = joinRequest;
      for (Node other : nodes) {
        if (round.join().contains(other.address)) {
          send(() -> other.admit(this, inThisLife(() -> join(other, request))));
        }
        if (round.ask().contains(other.address)) {
          send(() ->
              other.answer(answer ->
                  send(
                      inThisLife(() ->
                          search.answered(
                              round.number(),
                              other.address,
                              bug.understood(answer, search.own(age())))))));
        }
      }
      after(SECOND, inThisLife(this::round));
    }

    /** A member lets others join, but often not at once: dead nodes have to be removed first. */
    private void admit(Node newcomer, Runnable admission) {
      boolean waits = isTrouble() && random.nextInt(4) > 0;
      if (cluster.isPresent() && newcomer.runs && !waits) {
        send(admission);
      }
    }

    /** Joins, unless it has asked others since. Then the last step, a welcome, may be late. */
    private void join(Node member, int request) {
      if (request == joinRequest) {
        send(() -> {
          Optional<Integer> joined = member.cluster;
          send(
              inThisLife(() -> {
                if (cluster.isEmpty()) {
                  cluster = joined;
                }
              }));
        });
      }
    }

    private void answer(Consumer<Answer> reply) {
      if (!runs) {
        return;
      }
      Answer own = search.own(age());
      Standing standing = cluster.isPresent() ? Standing.MEMBER : own.standing();
      reply.accept(own.as(standing));
    }

    @Override
    public String toString() {
      return address.host() + (runs ? " in " + cluster : " down");
    }
  }
}
