package dev.memdi.api;

import java.util.Optional;

/**
 * How a keyspace keeps its data at present. An optional part is empty if a node of a later release
 * names a value that this client does not know.
 *
 * @param ack what a write waits for, unless it chooses that itself
 */
public record KeyspaceInfo(
    boolean leaderless,
    Ack ack,
    Optional<Durability> durability,
    Optional<EvictionPolicy> eviction) {}
