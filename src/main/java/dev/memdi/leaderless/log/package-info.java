/** The log of a partition on disk. */
@NullMarked
package dev.memdi.leaderless.log;

import org.jspecify.annotations.NullMarked;
