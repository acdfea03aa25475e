/**
 * Plans a leader's periodic work: membership changes, leadership transfers, index skips, the
 * closing of dead sessions, and the entries to keep for members that lag. These classes only
 * propose. The core checks each proposal.
 */
@NullMarked
package dev.memdi.raft.maintenance;

import org.jspecify.annotations.NullMarked;
