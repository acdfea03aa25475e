package dev.memdi.api;

import java.util.Optional;

/**
 * How a keyspace keeps its data at present. A client does not learn the optional parts from a node
 * of release 0.3 or earlier.
 *
 * @param ack what a write waits for, unless it chooses that itself
 */
public record KeyspaceInfo(
    boolean leaderless,
    Ack ack,
    Optional<Durability> durability,
    Optional<EvictionPolicy> eviction) {}
