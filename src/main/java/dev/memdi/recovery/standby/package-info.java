/** Decides what a standby must write, so that it equals a point of its source. It does no I/O. */
@NullMarked
package dev.memdi.recovery.standby;

import org.jspecify.annotations.NullMarked;
