/** Replication among the replicas of a partition: fan-out, quorum reads and anti-entropy. */
@NullMarked
package dev.memdi.leaderless.replication;

import org.jspecify.annotations.NullMarked;
