/** Commands on sets. */
@NullMarked
package dev.memdi.command.set;

import org.jspecify.annotations.NullMarked;
