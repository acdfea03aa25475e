/** The patterns and options of scans, which the Redis protocol and scripts share. */
@NullMarked
package dev.memdi.command.scan;

import org.jspecify.annotations.NullMarked;
