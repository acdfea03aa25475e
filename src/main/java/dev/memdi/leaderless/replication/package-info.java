/** Replication: fan-out of writes, quorum reads, read repair, anti-entropy and hinted handoff. */
@NullMarked
package dev.memdi.leaderless.replication;

import org.jspecify.annotations.NullMarked;
