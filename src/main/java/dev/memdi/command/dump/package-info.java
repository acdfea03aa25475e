/** {@code DUMP} and {@code RESTORE}: the value of a key in Redis' RDB format. */
@NullMarked
package dev.memdi.command.dump;

import org.jspecify.annotations.NullMarked;
