/** The {@code JSON.*} commands, and the tree of pieces in which a key stores its document. */
@NullMarked
package dev.memdi.command.document;

import org.jspecify.annotations.NullMarked;
