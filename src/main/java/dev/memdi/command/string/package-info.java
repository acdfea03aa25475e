/** Commands on strings and numbers. */
@NullMarked
package dev.memdi.command.string;

import org.jspecify.annotations.NullMarked;
