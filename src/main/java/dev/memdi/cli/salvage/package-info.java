/** {@code memdi salvage}: a backup from the data directories of stopped nodes. */
@NullMarked
package dev.memdi.cli.salvage;

import org.jspecify.annotations.NullMarked;
