/** Streams, their consumer groups, and their commands. */
@NullMarked
package dev.memdi.command.stream;

import org.jspecify.annotations.NullMarked;
