package dev.memdi.edge.resp;

import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.command.ReservedChannels;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.UnguardedNode;
import dev.memdi.edge.resp.cluster.ReplicaEvents;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.command.server.SentinelPort;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Tells the clients of a port about a new primary, changed replicas, and outages of their
 * keyspaces.
 */
final class FailoverWatch {
  /** A keyspace that has failed its check for leaders gets this many checks a second. */
  private static final int CHECKS_IN_DOUBT = 5;

  private final RespBackend backend;
  private final UnguardedNode node;
  private final Runnable checkConnections;
  private final ReplicaEvents replicaEvents;
  private volatile Optional<FailoverWatch> sentinelPort = Optional.empty();

  /** {@code checkConnections} lets each connection of the port react to an outage. */
  FailoverWatch(RespBackend backend, UnguardedNode node, Runnable checkConnections) {
    this.backend = backend;
    this.node = node;
    this.checkConnections = checkConnections;
    this.replicaEvents = new ReplicaEvents(backend.sentinels().names(), this::announce);
  }

  /** The Sentinel port has no timer of its own, so the checks of the Redis port include it. */
  void addSentinelPort(FailoverWatch watch) {
    sentinelPort = Optional.of(watch);
  }

  void announceSwitch(Bytes message) {
    announce(ReservedChannels.SWITCH_MASTER, message);
  }

  /** A node that is cut off announces nothing, and catches up when it is back. */
  void announceReplicas() {
    Sentinels sentinels = backend.sentinels();
    sentinels
        .advertisedPrimary()
        .filter(_ -> backend.outages().isInTouch())
        .ifPresent(primary -> replicaEvents.update(primary, sentinels.replicas(primary)));
    sentinelPort.ifPresent(FailoverWatch::announceReplicas);
  }

  /** Jedis follows every Sentinel, so a node that may be wrong about the primary stays silent. */
  private void announce(Bytes channel, Bytes message) {
    if (!backend.outages().isInTouch()) {
      return;
    }
    if (backend.sentinels().isOwnPort()) {
      backend.clients().open().stream()
          .filter(Client::isSubscribed)
          .forEach(client -> SentinelPort.announce(client, channel, message));
    } else {
      backend.subscriptions().announce(channel, message);
    }
  }

  void watchLeaders(ActorSystem<?> system) {
    var _ =
        checkLeaders()
            .thenAccept(inDoubt -> {
              for (int i = 1; inDoubt && i < CHECKS_IN_DOUBT; i++) {
                Duration delay = Duration.ofSeconds(i).dividedBy(CHECKS_IN_DOUBT);
                system
                    .scheduler()
                    .scheduleOnce(delay, this::checkLeaders, system.executionContext());
              }
            });
  }

  private CompletionStage<Boolean> checkLeaders() {
    Routers routers = node.routers();
    List<Keyspace> used =
        routers.inOrder().size() == 1
            ? List.of(routers.inOrder().getFirst().keyspace())
            : backend.clients().open().stream()
                .map(client -> client.router().keyspace())
                .distinct()
                .toList();
    return backend
        .outages()
        .check(used, name -> routers.named(name).map(Router::keyspace))
        .thenApply(inDoubt -> {
          shed();
          sentinelPort.ifPresent(FailoverWatch::shed);
          return inDoubt;
        });
  }

  private void shed() {
    if (backend.outages().exist() || backend.outages().givesWay()) {
      checkConnections.run();
    }
  }
}
