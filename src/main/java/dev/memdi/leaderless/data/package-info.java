/** Reads and writes the keys of one replica of a partition. */
@NullMarked
package dev.memdi.leaderless.data;

import org.jspecify.annotations.NullMarked;
