package dev.memdi.edge.resp.client;

import dev.memdi.access.Access;
import dev.memdi.config.Limits;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Routers;
import java.util.function.Supplier;

/** What this node can do, whoever asks. Commands don't see it: they get a {@link GuardedNode}. */
public record UnguardedNode(
    Routers routers,
    Administration administration,
    Channels channels,
    Access access,
    Supplier<Limits> limits) {}
