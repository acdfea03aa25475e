/** Decides what other replicas lack, when a quorum has a write, and how replicas move. */
@NullMarked
package dev.memdi.leaderless.core.replication;

import org.jspecify.annotations.NullMarked;
