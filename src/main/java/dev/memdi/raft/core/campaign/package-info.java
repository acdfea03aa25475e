/**
 * A candidate's count of votes, and its waits between elections. Safety does not depend on them.
 */
@NullMarked
package dev.memdi.raft.core.campaign;

import org.jspecify.annotations.NullMarked;
