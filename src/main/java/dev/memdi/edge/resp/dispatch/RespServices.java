package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Access;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.command.scan.Cursors;
import dev.memdi.config.LiveSettings;
import dev.memdi.edge.resp.client.SessionNumbers;
import dev.memdi.edge.resp.client.Tracking;
import dev.memdi.edge.resp.cluster.MinReplicas;
import dev.memdi.edge.resp.cluster.Outages;
import dev.memdi.edge.resp.cluster.Redirection;
import dev.memdi.edge.resp.cluster.Topology;
import dev.memdi.edge.resp.pubsub.KeyspaceEvents;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.guard.SetRuns;
import dev.memdi.routing.search.AggregateCursors;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;

/**
 * The services and settings that the Redis, replica and Sentinel ports of a node share. The store,
 * the cluster and the channels are not among them: a command reaches those through the {@code
 * GuardedNode} of its client.
 *
 * @param worker runs what takes too long for an event loop
 */
public record RespServices(
    NodeId self,
    String version,
    LiveSettings live,
    Access access,
    DenialLog denials,
    Topology topology,
    MinReplicas minReplicas,
    Redirection redirection,
    Outages outages,
    Clock clock,
    ClientMemory memory,
    KeyspaceEvents events,
    Tracking tracking,
    NodeParameters parameters,
    Cursors cursors,
    AggregateCursors aggregateCursors,
    SessionNumbers sessions,
    ConcurrentMap<Executor, SetRuns> setRuns,
    Executor worker) {}
