package dev.memdi.multijvm;

import com.typesafe.config.Config;
import dev.memdi.Memdi;
import dev.memdi.cli.server.NodeCommand;
import dev.memdi.link.LinkGate;
import dev.memdi.node.startup.PreflightChecks;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import picocli.CommandLine;

/**
 * One life of a {@link Node} in the tests' JVM, where a start costs a fraction of that of a
 * process. It takes the arguments of {@code memdi node}. A kill ends its actors without notice to
 * the other nodes, but lets them close their files: what a real kill leaves on disk needs a
 * process.
 */
final class EmbeddedNode extends Process {
  /** The node shares its JVM, and joins sooner than a server. */
  private static final List<String> SETTINGS =
      List.of(
          "pekko.coordinated-shutdown.exit-jvm=off",
          "pekko.coordinated-shutdown.run-by-jvm-shutdown-hook=off",
          "pekko.coordinated-shutdown.run-by-actor-system-terminate=off",
          "pekko.stdout-loglevel=OFF",
          "pekko.logger-startup-timeout=60s",
          "pekko.remote.artery.advanced.shutdown-flush-timeout=100ms",
          "pekko.cluster.gossip-interval=200ms",
          "pekko.cluster.leader-actions-interval=200ms",
          "pekko.cluster.periodic-tasks-initial-delay=50ms");

  private final String address;
  private final ActorSystem<?> system;

  private EmbeddedNode(Memdi memdi) {
    this.address = memdi.address();
    this.system = memdi.system();
  }

  /** Runs the node in this JVM, from its next start on. */
  static void embed(Node node) {
    node.launchWith(EmbeddedNode::start);
  }

  /** As {@link #embed}, for nodes of which one is {@linkplain #isolate isolated}. */
  static void embedWithGates(Node node) {
    embed(node);
    node.set(LinkGate.TEST_MODE, "on");
  }

  private static Process start(List<String> arguments, Path file) throws IOException {
    Config config = configOf(arguments);
    PreflightChecks.check(config);
    EmbeddedLog log = new EmbeddedLog(file);
    Memdi memdi = log.capture(() -> Memdi.start(config));
    var _ = memdi.whenTerminated().thenRun(log::close);
    return new EmbeddedNode(memdi);
  }

  /** With {@code --check}, the command only hands over the configuration. */
  private static Config configOf(List<String> arguments) {
    List<String> options = new ArrayList<>(List.of("--check"));
    SETTINGS.forEach(setting -> options.addAll(List.of("--set", setting)));
    options.addAll(arguments);
    options.removeAll(List.of("node", "--stop-with-parent"));
    List<Config> read = new ArrayList<>();
    NodeCommand.Check keep =
        config -> {
          read.add(config);
          return List.of();
        };
    try {
      new CommandLine(new NodeCommand(_ -> {}, keep))
          .setOut(new PrintWriter(Writer.nullWriter()))
          .execute(options.toArray(String[]::new));
    } finally {
      System.clearProperty("memdi.node.name"); // it would name the nodes of later tests
    }
    return read.getFirst();
  }

  /** Drops all traffic between {@code node} and the rest of {@code all}. */
  static void isolate(Node node, List<Node> all) {
    of(node).setIsolated(true, all);
  }

  static void heal(Node node, List<Node> all) {
    of(node).setIsolated(false, all);
  }

  /** Returns where the other nodes reach a node that has been started. */
  static String address(Node node) {
    return of(node).address;
  }

  private static EmbeddedNode of(Node node) {
    return (EmbeddedNode) node.process();
  }

  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of classic remoting
  private void setIsolated(boolean isolated, List<Node> all) {
    LinkGate.of(system).setClosed(isolated);
    var remoting =
        (RemoteActorRefProvider) ((ExtendedActorSystem) Adapter.toClassic(system)).provider();
    var mode =
        isolated
            ? ThrottlerTransportAdapter.blackholeThrottleMode()
            : ThrottlerTransportAdapter.unthrottledThrottleMode();
    for (Node other : all) {
      if (!address(other).equals(address)) {
        var command =
            new ThrottlerTransportAdapter.SetThrottle(
                AddressFromURIString.parse("pekko://" + system.name() + "@" + address(other)),
                ThrottlerTransportAdapter.bothDirection(),
                mode);
        var _ = remoting.transport().managementCommand(command); // takes effect before it returns
      }
    }
  }

  /** Stops the node as SIGTERM does. */
  @Override
  public void destroy() {
    var _ = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.jvmExitReason());
  }

  @Override
  public Process destroyForcibly() {
    system.terminate();
    return this;
  }

  @Override
  public boolean isAlive() {
    return !system.whenTerminated().isCompleted();
  }

  @Override
  public int waitFor() {
    return exitValue();
  }

  @Override
  public int exitValue() {
    throw new UnsupportedOperationException("only a process has an exit code");
  }

  @Override
  public OutputStream getOutputStream() {
    return OutputStream.nullOutputStream();
  }

  @Override
  public InputStream getInputStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public InputStream getErrorStream() {
    return InputStream.nullInputStream();
  }
}
