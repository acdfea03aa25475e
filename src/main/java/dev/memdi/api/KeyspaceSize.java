package dev.memdi.api;

/**
 * The size of a keyspace.
 *
 * @param bytes the size of its keys and values, counted once, not for each replica
 */
@Internal
public record KeyspaceSize(long keys, long bytes) {}
