package dev.memdi.edge.resp.client;

import dev.memdi.access.Access;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.config.Limits;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.Routers;
import java.util.function.Supplier;

/**
 * The services of this node, without checks of permissions. Commands only get a {@link
 * GuardedNode}.
 */
public record UnguardedNode(
    Routers routers,
    ClusterAdministration administration,
    Channels channels,
    Access access,
    Supplier<Limits> limits) {}
