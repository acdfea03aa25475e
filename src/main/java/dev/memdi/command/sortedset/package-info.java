/** Sorted sets and their commands. */
@NullMarked
package dev.memdi.command.sortedset;

import org.jspecify.annotations.NullMarked;
