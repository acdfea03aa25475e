/** Commands on places, which are members of sorted sets. */
@NullMarked
package dev.memdi.command.geo;

import org.jspecify.annotations.NullMarked;
