/** {@code memdi cli}: the commands on keys, and the shell that runs them. */
@NullMarked
package dev.memdi.cli.keys;

import org.jspecify.annotations.NullMarked;
