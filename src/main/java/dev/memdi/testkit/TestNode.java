package dev.memdi.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.Memdi;
import dev.memdi.link.LinkGate;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;

/** A node that is running or stopped. It keeps its name, ports and directory when it restarts. */
final class TestNode {
  private static final String SYSTEM_NAME = "memdi";

  final String name;
  final Sandbox sandbox = new Sandbox();

  private final Map<Protocol, InetSocketAddress> clientAddresses = new EnumMap<>(Protocol.class);
  private final Set<Protocol> open = EnumSet.noneOf(Protocol.class);
  private String address = "127.0.0.1:0";
  private Config config = ConfigFactory.empty();
  private Optional<Memdi> incarnation = Optional.empty();
  private boolean isolated;

  TestNode(String name) {
    this.name = name;
  }

  /** The node since its last start, also if it has since ended by itself. */
  Memdi memdi() {
    return incarnation.orElseThrow(() -> new IllegalStateException(name + " does not run"));
  }

  /** A node may end by itself, for example when a split brain resolver marks it as down. */
  boolean isRunning() {
    return incarnation.filter(node -> !node.system().whenTerminated().isCompleted()).isPresent();
  }

  boolean isIsolated() {
    return isolated;
  }

  /** Starts the node's actor system, and does not wait until the node is ready. */
  void launch(Config settings, List<TestNode> seeds, boolean fullyEquipped) {
    int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    Config identity =
        ConfigFactory.parseMap(
            Map.ofEntries(
                Map.entry("memdi.node.name", name),
                Map.entry("memdi.cluster.host", "127.0.0.1"),
                Map.entry("memdi.cluster.port", port),
                Map.entry("memdi.cluster.seeds", seeds.stream().map(seed -> seed.address).toList()),
                Map.entry(LinkGate.TEST_MODE, true)));
    config = sandbox.configure(identity.withFallback(settings), fullyEquipped);
    open.clear();
    isolated = false;
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.<Void>empty(), SYSTEM_NAME, Memdi.configure(config));
    try {
      Memdi memdi = Memdi.get(system);
      address = memdi.address();
      incarnation = Optional.of(memdi);
    } catch (RuntimeException e) { // the system holds the port and the data directory
      system.terminate();
      MemdiTestKit.await(system.getWhenTerminated());
      throw e;
    }
  }

  /** Terminates the actor system, if it still runs, and waits for that. */
  void end() {
    ActorSystem<?> system = memdi().system();
    incarnation = Optional.empty();
    system.terminate();
    MemdiTestKit.await(system.getWhenTerminated());
  }

  /** The port that the test has set for a protocol, unless that is 0. */
  OptionalInt explicitPort(Protocol protocol) {
    String key = Sandbox.key(protocol.listener(), "port");
    return Sandbox.isExplicit(config, key) && config.getInt(key) != 0
        ? OptionalInt.of(config.getInt(key))
        : OptionalInt.empty();
  }

  /** Opens a protocol's port, unless it is open or disabled. */
  void serve(Protocol protocol) {
    if (!open.contains(protocol)) {
      protocol
          .serve(memdi())
          .ifPresent(bound -> {
            open.add(protocol);
            clientAddresses.put(protocol, bound);
            sandbox.keepPort(protocol.listener(), bound.getPort());
          });
    }
  }

  /** The URI of a port that is open, or that the restart of the node will open. */
  URI uri(Protocol protocol, String scheme) {
    InetSocketAddress bound = clientAddresses.get(protocol);
    int port = config.getInt(Sandbox.key(protocol.listener(), "port"));
    if (bound == null
        && port != 0
        && config.getBoolean(Sandbox.key(protocol.listener(), "enabled"))) {
      bound =
          new InetSocketAddress(config.getString(Sandbox.key(protocol.listener(), "host")), port);
    }
    if (bound == null) {
      throw new IllegalStateException(
          isRunning()
              ? "%s has no such port: pass %s = on to the test kit"
                  .formatted(name, Sandbox.key(protocol.listener(), "enabled"))
              : name + " does not run");
    }
    boolean usesTls =
        !config.getString("memdi.tls.cert-file").isBlank()
            && !config.getString("memdi.tls.clients").equalsIgnoreCase("off");
    String host = bound.getAddress().isAnyLocalAddress() ? "127.0.0.1" : bound.getHostString();
    return URI.create(
        "%s%s://%s:%s"
            .formatted(
                scheme,
                usesTls ? "s" : "",
                host.contains(":") ? "[" + host + "]" : host,
                bound.getPort()));
  }

  /** Drops all traffic from and to the other nodes, or lets it pass again. */
  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of classic remoting
  void setIsolated(boolean isolate, List<TestNode> all) {
    ActorSystem<?> system = memdi().system();
    isolated = isolate;
    LinkGate.of(system).setClosed(isolate);
    var remoting =
        (RemoteActorRefProvider) ((ExtendedActorSystem) Adapter.toClassic(system)).provider();
    var mode =
        isolate
            ? ThrottlerTransportAdapter.blackholeThrottleMode()
            : ThrottlerTransportAdapter.unthrottledThrottleMode();
    for (TestNode other : all) {
      if (!other.equals(this)) {
        var command =
            new ThrottlerTransportAdapter.SetThrottle(
                AddressFromURIString.parse("pekko://" + SYSTEM_NAME + "@" + other.address),
                ThrottlerTransportAdapter.bothDirection(),
                mode);
        var _ = remoting.transport().managementCommand(command); // takes effect before it returns
      }
    }
  }
}
