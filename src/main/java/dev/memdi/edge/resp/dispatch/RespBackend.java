package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Access;
import dev.memdi.access.User;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.command.scan.Cursors;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.client.LegacyPolls;
import dev.memdi.edge.resp.client.SessionNumbers;
import dev.memdi.edge.resp.client.Tracking;
import dev.memdi.edge.resp.cluster.MinReplicas;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.Redirection;
import dev.memdi.edge.resp.cluster.Sentinels;
import dev.memdi.edge.resp.cluster.Topology;
import dev.memdi.edge.resp.pubsub.KeyspaceEvents;
import dev.memdi.edge.resp.pubsub.Subscriptions;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.guard.SetRuns;
import dev.memdi.routing.search.AggregateCursors;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;

/**
 * The services and settings that all commands share. The store, the cluster and the channels are
 * not among them: a command reaches those through the {@code GuardedNode} of its client.
 *
 * @param worker runs what takes too long for an event loop
 * @param isReplicaPort whether the port answers as a Redis replica, and so refuses writes
 */
public record RespBackend(
    NodeId self,
    String version,
    LiveSettings live,
    Access access,
    DenialLog denials,
    Topology topology,
    MinReplicas minReplicas,
    Redirection redirection,
    Sentinels sentinels,
    Outages outages,
    Clock clock,
    CommandTable commands,
    Clients clients,
    ClientMemory memory,
    CommandStatistics statistics,
    SlowCommands slow,
    Monitors monitors,
    Subscriptions subscriptions,
    KeyspaceEvents events,
    Tracking tracking,
    LegacyPolls legacyPolls,
    NodeParameters parameters,
    Cursors cursors,
    AggregateCursors aggregateCursors,
    SessionNumbers sessions,
    ConcurrentMap<Executor, SetRuns> setRuns,
    Executor worker,
    boolean isReplicaPort) {
  public List<User> users() {
    return access.users();
  }

  /** The backend of the Sentinel port, whose clients the Redis port neither lists nor counts. */
  public RespBackend forSentinelPort(Sentinels.OwnPort port, CommandTable table) {
    Clients own = new Clients(Peers.none());
    own.setLimit(settings().node().resp().maxClients());
    return new RespBackend(
        self,
        version,
        live,
        access,
        denials,
        topology,
        minReplicas,
        redirection,
        sentinels.at(port),
        outages,
        clock,
        table,
        own,
        memory,
        new CommandStatistics(statistics.node(), own.errors()),
        new SlowCommands(),
        new Monitors(),
        new Subscriptions(),
        events,
        tracking,
        legacyPolls,
        parameters,
        cursors,
        aggregateCursors,
        sessions,
        setRuns,
        worker,
        false);
  }

  /** The backend of the replica port, which shares its clients and limits with the Redis port. */
  public RespBackend forReplicaPort() {
    return new RespBackend(
        self,
        version,
        live,
        access,
        denials,
        topology,
        minReplicas,
        redirection,
        sentinels,
        outages,
        clock,
        commands,
        clients,
        memory,
        statistics,
        slow,
        monitors,
        subscriptions,
        events,
        tracking,
        legacyPolls,
        parameters,
        cursors,
        aggregateCursors,
        sessions,
        setRuns,
        worker,
        true);
  }

  /** The current settings. */
  public Settings settings() {
    return live.get();
  }
}
