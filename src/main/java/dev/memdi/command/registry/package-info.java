/** Lists the commands of all types, and finds them by name. */
@NullMarked
package dev.memdi.command.registry;

import org.jspecify.annotations.NullMarked;
