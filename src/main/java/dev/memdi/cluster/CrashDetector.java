package dev.memdi.cluster;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.actor.TimedActor;
import dev.memdi.cluster.transport.ProbeConnection;
import dev.memdi.config.Address;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Detects crashed nodes by an idle connection to each of them. When a node's process ends in any
 * way, its operating system closes the connection. That is seconds faster than a heartbeat timeout.
 * It is only a hint: a connection also breaks for other reasons, and a machine that loses power
 * closes nothing.
 *
 * <pre>
 *   connecting ──opened──► open ──lost──► [report lost] ──┐
 *       ▲  └──failed──► [refused 3 times: report dead]    │
 *       └──────────── after a pause ◄─────────────────────┘
 * </pre>
 *
 * <p>A refused connection alone does not prove that a process has ended: a firewall that rejects
 * connections looks the same. So a node counts as dead only if its last connection ended as well.
 */
public final class CrashDetector extends TimedActor<CrashDetector.Command> {
  public sealed interface Command {}

  public record ViewChanged(ClusterView view) implements Command {}

  record Heard(NodeId node, long attempt, ProbeConnection.Event event) implements Command {}

  private record Connect(NodeId node) implements Command {}

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration MIN_PAUSE = Duration.ofMillis(100);
  private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

  /**
   * Two refusals can fall into a restart: one while the old process ends, one while the new one
   * starts.
   */
  private static final int REFUSALS_OF_A_DEAD_NODE = 3;

  private final NodeId self;
  private final RandomGenerator random;
  private final Consumer<NodeId> opened;
  private final Consumer<NodeId> lost;
  private final Consumer<NodeId> dead;
  private final Map<NodeId, Probe> probes = new TreeMap<>();
  private ClusterView view = ClusterView.EMPTY;
  private long attempts;

  /** The connection to one node. */
  private static final class Probe {
    final Address address;
    Optional<ActorRef> connection = Optional.empty();
    long attempt;
    int failures; // since it was last open
    int refusals; // how many of the latest failures were refusals
    boolean ended; // whether the last open connection has ended

    Probe(Address address) {
      this.address = address;
    }
  }

  private CrashDetector(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      NodeId self,
      RandomGenerator random,
      Consumer<NodeId> opened,
      Consumer<NodeId> lost,
      Consumer<NodeId> dead) {
    super(context, timers);
    context.setLoggerName(CrashDetector.class); // a timer would set a wrong name
    this.self = self;
    this.random = random;
    this.opened = opened;
    this.lost = lost;
    this.dead = dead;
  }

  /**
   * Has no connections until it receives a view.
   *
   * @param opened called with a node that has accepted a connection
   * @param lost called with a node whose connection ended, once for each connection
   * @param dead called with a node whose connection ended and that has refused several new ones
   *     since: this incarnation is over
   */
  public static Behavior<Command> create(
      NodeId self,
      RandomGenerator random,
      Consumer<NodeId> opened,
      Consumer<NodeId> lost,
      Consumer<NodeId> dead) {
    return TimedActor.setup(
        (context, timers) -> new CrashDetector(context, timers, self, random, opened, lost, dead));
  }

  @Override
  protected Behavior<Command> on(Command command) {
    switch (command) {
      case ViewChanged changed -> follow(changed.view());
      case Connect(NodeId node) -> connect(node);
      case Heard heard -> {
        Probe probe = probes.get(heard.node());
        if (probe != null && probe.attempt == heard.attempt()) {
          hear(heard.node(), probe, heard.event());
        }
      }
    }
    return this;
  }

  private void follow(ClusterView latest) {
    view = latest;
    probes
        .entrySet()
        .removeIf(entry -> {
          boolean gone = view.node(entry.getKey()).isEmpty();
          if (gone) {
            timers.cancel(entry.getKey());
            entry.getValue().connection.ifPresent(Adapter.toClassic(context)::stop);
          }
          return gone;
        });
    for (ClusterView.Node node : view.nodes()) {
      if (node.id().equals(self) || probes.containsKey(node.id())) {
        continue;
      }
      Address.parse(node.address())
          .ifPresent(address -> {
            probes.put(node.id(), new Probe(address));
            connect(node.id());
          });
    }
  }

  private void connect(NodeId node) {
    Probe probe = probes.get(node);
    if (probe == null) {
      return;
    }
    long attempt = ++attempts;
    ActorRef connection =
        Adapter.actorOf(
            context,
            ProbeConnection.lasting(
                probe.address,
                CONNECT_TIMEOUT,
                event -> tellSelf(new Heard(node, attempt, event))));
    probe.connection = Optional.of(connection);
    probe.attempt = attempt;
  }

  private void hear(NodeId node, Probe probe, ProbeConnection.Event event) {
    switch (event) {
      case ProbeConnection.Event.Opened _ -> {
        probe.failures = 0;
        probe.refusals = 0;
        probe.ended = false;
        opened.accept(node);
      }
      case ProbeConnection.Event.Lost _ -> {
        probe.connection = Optional.empty();
        probe.ended = true;
        lost.accept(node);
        connectLater(node, 0);
      }
      case ProbeConnection.Event.Failed(var failure) -> {
        probe.connection = Optional.empty();
        probe.failures++;
        probe.refusals = failure == ProbeConnection.Failure.REFUSED ? probe.refusals + 1 : 0;
        if (probe.refusals >= REFUSALS_OF_A_DEAD_NODE) {
          refused(node, probe);
        }
        connectLater(node, probe.failures);
      }
    }
  }

  private void refused(NodeId node, Probe probe) {
    if (probe.ended) {
      dead.accept(node);
    }
    if (probe.refusals > REFUSALS_OF_A_DEAD_NODE || isLeaving(node) || isLeaving(self)) {
      return; // logged already, or a planned stop
    }
    if (probe.ended) {
      context
          .getLog()
          .warn(
              "node {} ({}) has crashed or was killed: its process ended without leaving the"
                  + " cluster; start it again",
              node,
              probe.address);
    } else {
      context
          .getLog()
          .warn(
              "node {} refuses connections at {}, but its process was not seen to end: does a"
                  + " firewall reject them? Other nodes may be unable to join or leave until it"
                  + " answers; if it is dead, start it again",
              node,
              probe.address);
    }
  }

  private boolean isLeaving(NodeId node) {
    return view.node(node).filter(ClusterView.Node::leaving).isPresent();
  }

  private void connectLater(NodeId node, int failures) {
    timers.startSingleTimer(node, new Connect(node), pause(failures, random));
  }

  /**
   * Doubles with every failure up to a limit. It is random, so that not all nodes connect at once.
   */
  static Duration pause(int failures, RandomGenerator random) {
    Duration doubled = MIN_PAUSE.multipliedBy(1L << Math.min(failures, 16));
    Duration bounded = doubled.compareTo(MAX_PAUSE) < 0 ? doubled : MAX_PAUSE;
    return bounded.dividedBy(2).plusNanos(random.nextLong(bounded.toNanos() / 2));
  }
}
