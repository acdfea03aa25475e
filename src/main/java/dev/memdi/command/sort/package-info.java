/** The command that sorts lists, sets and sorted sets. */
@NullMarked
package dev.memdi.command.sort;

import org.jspecify.annotations.NullMarked;
