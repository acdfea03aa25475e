/** The local replica of a partition, and its log on disk. */
@NullMarked
package dev.memdi.leaderless.log;

import org.jspecify.annotations.NullMarked;
