/** Plans and submits the Redis commands of all edges. */
@NullMarked
package dev.memdi.routing.command;

import org.jspecify.annotations.NullMarked;
