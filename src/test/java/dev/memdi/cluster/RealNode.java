package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.MachineClock;
import dev.memdi.api.Clock;
import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.discovery.Joining;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.FishingOutcomes;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/** A real actor system with the server's settings, and the actors that join a cluster. */
final class RealNode {
  static final Duration PATIENCE = Duration.ofSeconds(60);

  final ActorTestKit kit;
  private final TestProbe<ClusterView> views;

  private RealNode(NodeId id, int port, Map<String, ?> settings) {
    kit = ActorTestKit.create("memdi", config(id, port, settings));
    views = kit.createTestProbe(ClusterView.class);
  }

  /** Joins through {@code seeds}. */
  static RealNode start(NodeId id, int port, List<Address> seeds, Clock clock) {
    RealNode node = new RealNode(id, port, Map.of());
    node.follow();
    node.join(seeds, clock);
    return node;
  }

  /** Joins through {@code seeds}, and has that number of replicas in its settings. */
  static RealNode start(NodeId id, List<Address> seeds, int replicas) {
    List<String> roles = List.of(role(id), "memdi-settings/replicas=" + replicas);
    RealNode node = new RealNode(id, 0, Map.of("pekko.cluster.roles", roles));
    node.follow();
    node.join(seeds, new MachineClock());
    return node;
  }

  /** Joins through {@code seeds}, with the role that release 0.1.0 publishes. */
  static RealNode startWithOldRole(String name, int port, List<Address> seeds) {
    List<String> roles = List.of("memdi/0000000000000001/" + name + "///1000000/2");
    RealNode node = new RealNode(new NodeId(name, 1), port, Map.of("pekko.cluster.roles", roles));
    node.join(seeds, new MachineClock());
    return node;
  }

  /** Joins through {@code seeds}, but tells nobody what it learns. */
  static RealNode startSilent(NodeId id, int port, List<Address> seeds, Clock clock) {
    RealNode node = new RealNode(id, port, Map.of("pekko.cluster.gossip-interval", "1h"));
    node.join(seeds, clock);
    return node;
  }

  /** Joins through {@code seeds}, and lets no restarted node in while a member is silent. */
  static RealNode startWithoutFollowing(NodeId id, int port, List<Address> seeds, Clock clock) {
    RealNode node = new RealNode(id, port, Map.of("pekko.cluster.gossip-interval", "1s"));
    node.join(seeds, clock);
    return node;
  }

  private void join(List<Address> seeds, Clock clock) {
    kit.spawn(Joining.create(clock, seeds, 3));
  }

  /** Follows the members, and so sets the pace of gossip. */
  void follow() {
    kit.spawn(Members.create(new MachineClock(), views.ref()));
  }

  private static String role(NodeId id) {
    return TestRoles.of(id, Optional.of("h:1"), Optional.empty()).encode();
  }

  private static Config config(NodeId id, int port, Map<String, ?> settings) {
    return ConfigFactory.load(
        ConfigFactory.parseMap(settings)
            .withFallback(
                ConfigFactory.parseMap(
                    Map.of(
                        "memdi.cluster.port",
                        port,
                        "pekko.cluster.roles",
                        List.of(role(id)),
                        "pekko.cluster.failure-detector.heartbeat-interval",
                        "500ms",
                        "pekko.cluster.failure-detector.acceptable-heartbeat-pause",
                        "3s",
                        "pekko.cluster.unreachable-nodes-reaper-interval",
                        "200ms",
                        "pekko.actor.testkit.typed.filter-leeway",
                        "60s",
                        "pekko.coordinated-shutdown.exit-jvm",
                        "off",
                        "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook",
                        "off",
                        "pekko.coordinated-shutdown.run-by-actor-system-terminate",
                        "off")))
            .withFallback(ConfigFactory.parseResources("memdi-server.conf")));
  }

  Address address() {
    String hostPort = Cluster.get(kit.system()).selfMember().address().hostPort();
    return Address.parse(hostPort.substring(hostPort.indexOf('@') + 1)).orElseThrow();
  }

  /** Waits until these are the nodes in view, and all answer. */
  ClusterView sees(NodeId... ids) {
    return views
        .fishForMessage(
            PATIENCE,
            view ->
                view.nodes().stream().map(ClusterView.Node::id).toList().equals(List.of(ids))
                        && view.nodes().stream().allMatch(n -> view.reaches(n.id()))
                    ? FishingOutcomes.complete()
                    : FishingOutcomes.continueAndIgnore())
        .getLast();
  }

  /** For a node that does not follow the members. */
  void awaitMembers(int count) {
    await(members -> assertThat(members).hasSize(count));
  }

  /**
   * Waits until so many members are up. One that is still joining keeps no other out when it falls
   * silent.
   */
  void awaitUp(int count) {
    await(members ->
        assertThat(members)
            .hasSize(count)
            .allMatch(member -> member.status().equals(MemberStatus.up())));
  }

  /** Waits until these are the members, such as "a2" for the second incarnation of a. */
  void awaitIncarnations(String... expected) {
    await(members ->
        assertThat(members)
            .map(member -> NodeRole.of(member).orElseThrow().id())
            .map(id -> id.name() + id.incarnation())
            .containsExactlyInAnyOrder(expected));
  }

  private void await(Consumer<Iterable<Member>> check) {
    views.awaitAssert(
        PATIENCE,
        () -> {
          check.accept(Cluster.get(kit.system()).state().getMembers());
          return null;
        });
  }

  /** Without a word to the others. */
  void die() {
    kit.system().terminate();
    kit.system().getWhenTerminated().toCompletableFuture().join();
  }
}
