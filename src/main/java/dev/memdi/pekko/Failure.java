package dev.memdi.pekko;

import org.apache.pekko.actor.CoordinatedShutdown;

/** Why memdi stops an application. {@code reference.conf} gives these reasons an exit code. */
enum Failure implements CoordinatedShutdown.Reason {
  MEMDI_KEYSPACE_REFUSED,
  MEMDI_NODE_FAILED
}
