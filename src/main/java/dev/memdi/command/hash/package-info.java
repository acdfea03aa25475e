/** Commands on hashes. */
@NullMarked
package dev.memdi.command.hash;

import org.jspecify.annotations.NullMarked;
