/**
 * {@code memdi archive}: the process that feeds an archive, and the commands that list and verify
 * one. {@link dev.memdi.recovery.archive} has the format, and makes the decisions.
 */
@NullMarked
package dev.memdi.cli.archive;

import org.jspecify.annotations.NullMarked;
