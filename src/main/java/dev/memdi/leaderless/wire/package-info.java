/** Encodes dots, versions and contexts, for messages, the log and the table alike. */
@NullMarked
package dev.memdi.leaderless.wire;

import org.jspecify.annotations.NullMarked;
