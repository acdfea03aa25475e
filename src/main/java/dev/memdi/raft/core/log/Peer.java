package dev.memdi.raft.core.log;

import dev.memdi.api.NodeId;

/** A replica's identity and the {@code host:port} of its node. */
public record Peer(NodeId id, String address) {}
