package dev.memdi.placement.core;

import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** A node of the {@link PlacementSimulation}. */
final class ModelNode {
  final String name;
  final int number;
  final Space capacity;
  boolean alive = true;

  /** Whether it may hold replicas that are assigned to others. */
  boolean hasLeftovers;

  /** When it last started or died. */
  long changedAt;

  /** The bytes of each replica that it holds, also of unassigned ones. */
  final Map<Integer, Long> held = new TreeMap<>();

  final TreeSet<Integer> leads = new TreeSet<>();

  /** Whether moves to it make no progress. */
  boolean takesNothing;

  /** What it claims of the size and load of its shards, beside the truth. */
  double exaggerates = 1;

  ModelNode(String name, int number, Space capacity) {
    this.name = name;
    this.number = number;
    this.capacity = capacity;
  }

  long used() {
    return held.values().stream().mapToLong(Long::longValue).sum();
  }

  Space space() {
    return new Space(used(), 0);
  }
}
