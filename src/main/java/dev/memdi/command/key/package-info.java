/** Commands on keys of any type, and on their TTLs. */
@NullMarked
package dev.memdi.command.key;

import org.jspecify.annotations.NullMarked;
