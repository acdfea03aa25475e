package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.Put;

/** The next step of anti-entropy for a replica that lacks writes. */
public sealed interface Repair {
  /** Send these states. */
  record Send(Put put) implements Repair {}

  /** Start a full sync. */
  record SyncAll() implements Repair {}
}
