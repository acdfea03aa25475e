/** The scans and flushes, which the Redis protocol and scripts share. */
@NullMarked
package dev.memdi.command.scan;

import org.jspecify.annotations.NullMarked;
