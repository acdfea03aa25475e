/** Commands on a HyperLogLog, which estimates the number of distinct elements. */
@NullMarked
package dev.memdi.command.hyperloglog;

import org.jspecify.annotations.NullMarked;
