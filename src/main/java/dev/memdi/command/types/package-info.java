/** The list of data types. It is apart from the list of commands, because DUMP needs it. */
@NullMarked
package dev.memdi.command.types;

import org.jspecify.annotations.NullMarked;
