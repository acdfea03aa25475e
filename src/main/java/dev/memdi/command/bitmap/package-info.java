/** Commands on the bits of strings. */
@NullMarked
package dev.memdi.command.bitmap;

import org.jspecify.annotations.NullMarked;
