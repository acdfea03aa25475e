package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Access;
import dev.memdi.pubsub.Channels;
import dev.memdi.routing.Administration;
import dev.memdi.routing.Routers;

/**
 * What this node can do, whoever asks. Commands don't see it: they get a {@link GuardedNode}.
 *
 * @param answerBytes limits the answer to a scan
 */
public record UnguardedNode(
    Routers routers,
    Administration administration,
    Channels channels,
    Access access,
    long answerBytes) {}
