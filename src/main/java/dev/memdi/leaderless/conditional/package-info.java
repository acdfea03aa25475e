/** Conditional writes, which a sequencer puts in order. */
@NullMarked
package dev.memdi.leaderless.conditional;

import org.jspecify.annotations.NullMarked;
