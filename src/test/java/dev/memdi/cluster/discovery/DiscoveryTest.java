package dev.memdi.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.MachineClock;
import dev.memdi.Ports;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.Members;
import dev.memdi.cluster.TestRoles;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real actor systems that find each other in one of three ways, over real connections. */
@Tag("cluster")
@Tag("long")
class DiscoveryTest {
  private static final Duration PATIENCE = Duration.ofSeconds(120);

  private enum Way {
    SEEDS,
    DNS,
    REGISTRY
  }

  /**
   * Two clusters would never become one. {@code -Ddiscovery.starts=100} tries more starts, a few at
   * a time, and prints how long each of them took. {@code -Ddiscovery.first=17} begins with start
   * 17.
   */
  @Test
  void nodesThatStartLateOrAreKilledFormOneCluster() throws Exception {
    int first = Integer.getInteger("discovery.first", 0);
    int starts = Integer.getInteger("discovery.starts", Way.values().length);
    List<String> failures = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
      List<Future<Optional<String>>> all =
          IntStream.range(first, first + starts)
              .mapToObj(seed -> threads.submit(new Start(seed)::run))
              .toList();
      for (Future<Optional<String>> start : all) {
        start.get().ifPresent(failures::add);
      }
    }
    assertThat(failures).as("failures of %d starts", starts).isEmpty();
  }

  @Test
  void nodeWithoutDataAtTheFirstAddressJoinsTheClusterOfTheOthers() {
    Start start = new Start(Way.DNS.ordinal());
    start.isFirstWithoutData = true;
    try {
      start.ports.forEach(port -> start.nodes.add(start.start(port)));
      assertThat(start.awaitOneCluster()).isEmpty();
      assertThat(ClusterNodes.of(start.nodes.get(1).system()).getFirst().cluster())
          .as("the node that has started the cluster")
          .contains(start.addresses().get(1).toString());
    } finally {
      start.nodes.forEach(Start::terminate);
    }
  }

  /** One start of three nodes. */
  private static final class Start {
    private final int seed;
    private final Way way;
    private final Random random;
    private final AtomicReference<NodeRegistry> registry =
        new AtomicReference<>(new NodeRegistry(List::of));
    private final List<Integer> ports = Stream.generate(Ports::free).limit(3).sorted().toList();
    private final List<ActorTestKit> nodes = new ArrayList<>();
    private boolean isFirstWithoutData;

    Start(int seed) {
      this.seed = seed;
      this.way = Way.values()[seed % Way.values().length];
      this.random = new Random(seed);
    }

    /** Returns what went wrong. */
    Optional<String> run() {
      try {
        for (int port : ports) {
          pause(3000);
          nodes.add(start(port));
        }
        int killed = random.nextInt(3);
        if (random.nextBoolean()) {
          pause(12_000);
        } else {
          killed = awaitContact();
          pause(300);
        }
        terminate(nodes.get(killed));
        if (random.nextBoolean()) {
          registry.set(new NodeRegistry(List::of));
        }
        pause(4000);
        nodes.set(killed, start(ports.get(killed)));
        return awaitOneCluster();
      } finally {
        nodes.forEach(Start::terminate);
      }
    }

    /** Returns the node through which others join, as soon as one of them has. */
    private int awaitContact() {
      while (true) {
        for (int i = 0; i < nodes.size(); i++) {
          if (members(nodes.get(i)) > 1) {
            return i;
          }
        }
        sleep(5);
      }
    }

    private Optional<String> awaitOneCluster() {
      long begun = System.nanoTime();
      while (true) {
        boolean whole = nodes.stream().allMatch(node -> members(node) == 3);
        Duration waited = Duration.ofNanos(System.nanoTime() - begun);
        if (whole || waited.compareTo(PATIENCE) > 0) {
          String result =
              "start %d (%s): members seen after %d ms: %s"
                  .formatted(
                      seed, way, waited.toMillis(), nodes.stream().map(Start::members).toList());
          System.out.println(result);
          return whole ? Optional.empty() : Optional.of(result);
        }
        sleep(100);
      }
    }

    private static long members(ActorTestKit node) {
      return ClusterNodes.of(node.system()).size();
    }

    private void pause(int max) {
      sleep(random.nextInt(max));
    }

    private static void sleep(int millis) {
      try {
        Thread.sleep(millis);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    private ActorTestKit start(int port) {
      NodeId id = new NodeId("n" + port, System.nanoTime());
      String role = TestRoles.of(id, Optional.empty(), Optional.empty()).encode();
      ActorTestKit kit =
          ActorTestKit.create(
              "memdi",
              ConfigFactory.load(
                  ConfigFactory.parseMap(
                          Map.of(
                              "memdi.cluster.port", port,
                              "pekko.cluster.roles", List.of(role),
                              "pekko.logger-startup-timeout", "60s",
                              "pekko.coordinated-shutdown.exit-jvm", "off",
                              "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook", "off",
                              "pekko.coordinated-shutdown.run-by-actor-system-terminate", "off"))
                      .withFallback(ConfigFactory.parseResources("memdi-server.conf"))));
      kit.spawn(
          Members.create(new MachineClock(), kit.system().ignoreRef())); // sets the pace of gossip
      if (way == Way.SEEDS) {
        kit.spawn(Joining.create(new MachineClock(), addresses(), 3));
      } else {
        boolean holdsData = !isFirstWithoutData || port != ports.getFirst();
        int expect = isFirstWithoutData ? 2 : 3;
        kit.spawn(
            Discovery.create(
                new MachineClock(), source(), expect, false, holdsData, ClusterMemory.NONE),
            Discovery.NAME);
      }
      return kit;
    }

    private List<Address> addresses() {
      return ports.stream().map(port -> new Address("127.0.0.1", port)).toList();
    }

    private NodeSource source() {
      return new NodeSource() {
        @Override
        public void ask(Address address, Optional<String> cluster, Consumer<Answer> receiver) {
          if (way == Way.DNS) {
            receiver.accept(Answer.of("dns", addresses()));
            return;
          }
          Duration now = Duration.ofNanos(System.nanoTime());
          NodeRegistry current = registry.get();
          current.report(new NodeRegistry.Entry(address.toString(), address, cluster, ""), now);
          receiver.accept(
              Answer.of(
                  "registry",
                  current.list(now).stream().map(NodeRegistry.Entry::address).toList()));
        }

        @Override
        public boolean needsReports() {
          return way == Way.REGISTRY;
        }
      };
    }

    /** Without a word to the others. */
    private static void terminate(ActorTestKit node) {
      node.system().terminate();
      node.system().getWhenTerminated().toCompletableFuture().join();
    }
  }
}
