package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Access;
import dev.memdi.access.User;
import dev.memdi.api.Clock;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.client.Tracking;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.Redirection;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.cluster.Topology;
import dev.memdi.edge.resp.pubsub.Subscriptions;
import dev.memdi.routing.ClientMemory;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The commands, clients and statistics of one port. It has shortcuts to the most used of the shared
 * {@link RespServices}.
 *
 * @param isReplicaPort whether the port answers as a Redis replica, and so refuses writes
 */
public record RespBackend(
    RespServices shared,
    Sentinels sentinels,
    CommandTable commands,
    Clients clients,
    CommandStatistics statistics,
    SlowCommands slow,
    Monitors monitors,
    Subscriptions subscriptions,
    boolean isReplicaPort) {
  /** The backend of the Sentinel port, whose clients the Redis port neither lists nor counts. */
  public RespBackend forSentinelPort(Sentinels.OwnPort port, CommandTable table) {
    Clients own = new Clients(Peers.none());
    own.setLimit(settings().node().resp().maxClients());
    return new RespBackend(
        shared,
        sentinels.at(port),
        table,
        own,
        new CommandStatistics(statistics.node(), own.errors()),
        new SlowCommands(),
        new Monitors(),
        new Subscriptions(),
        false);
  }

  /** The backend of the replica port, which shares its clients and limits with the Redis port. */
  public RespBackend forReplicaPort() {
    return new RespBackend(
        shared, sentinels, commands, clients, statistics, slow, monitors, subscriptions, true);
  }

  /** The current settings. */
  public Settings settings() {
    return live().get();
  }

  public List<User> users() {
    return access().users();
  }

  public LiveSettings live() {
    return shared.live();
  }

  public Access access() {
    return shared.access();
  }

  public Redirection redirection() {
    return shared.redirection();
  }

  public Topology topology() {
    return shared.topology();
  }

  public Outages outages() {
    return shared.outages();
  }

  public Clock clock() {
    return shared.clock();
  }

  public ClientMemory memory() {
    return shared.memory();
  }

  public Tracking tracking() {
    return shared.tracking();
  }

  public Executor worker() {
    return shared.worker();
  }
}
