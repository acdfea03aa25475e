/** Lists and their commands. */
@NullMarked
package dev.memdi.command.list;

import org.jspecify.annotations.NullMarked;
