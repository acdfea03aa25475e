/** Reads that bypass the actor of a partition: local reads, and quorum reads by digests. */
@NullMarked
package dev.memdi.leaderless.read;

import org.jspecify.annotations.NullMarked;
