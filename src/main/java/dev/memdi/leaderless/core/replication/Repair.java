package dev.memdi.leaderless.core.replication;

import dev.memdi.leaderless.core.Put;

/** What to do for a replica that lacks something. */
public sealed interface Repair {
  /** Send these states. */
  record Send(Put put) implements Repair {}

  /** Compare all keys. */
  record SyncAll() implements Repair {}
}
