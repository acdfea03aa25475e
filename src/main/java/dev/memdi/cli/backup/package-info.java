/** {@code memdi backup} and {@code memdi restore}. */
@NullMarked
package dev.memdi.cli.backup;

import org.jspecify.annotations.NullMarked;
