package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Access;
import dev.memdi.api.Clock;
import dev.memdi.api.NodeId;
import dev.memdi.config.LiveSettings;
import dev.memdi.config.Settings;

/**
 * The services and settings that all commands share. The store, the cluster and the channels are
 * not among them: a command reaches those through the {@link GuardedNode} of its client.
 */
public record RespBackend(
    NodeId self,
    String version,
    LiveSettings live,
    Access access,
    DenialLog denials,
    Topology topology,
    Redirection redirection,
    Clock clock,
    CommandTable commands,
    Clients clients,
    Subscriptions subscriptions,
    KeyspaceEvents events,
    Cursors cursors,
    SessionNumbers sessions) {
  /** Those in force at the moment. */
  public Settings settings() {
    return live.get();
  }
}
