package dev.memdi.api;

import java.util.List;

/**
 * The space that the storage engines of a node take, in bytes.
 *
 * @param memory their caches and buffers
 * @param disk all their stores
 * @param free the free space of their disk
 * @param reserve the part of the disk that must stay free
 * @param full whether the disk has only its reserve left
 */
@Internal
public record EngineUsage(
    String node,
    long memory,
    long disk,
    long free,
    long reserve,
    boolean full,
    List<Stored> keyspaces) {
  public EngineUsage {
    keyspaces = List.copyOf(keyspaces);
  }

  /** The engine of a keyspace on the node, and the size of its stores there. */
  public record Stored(String keyspace, String engine, long disk) {}
}
