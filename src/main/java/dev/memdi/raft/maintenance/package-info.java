/**
 * Plans a leader's periodic work: membership changes, leadership transfers, index skips and the
 * closing of dead sessions. These classes only propose. The core checks each proposal.
 */
@NullMarked
package dev.memdi.raft.maintenance;

import org.jspecify.annotations.NullMarked;
