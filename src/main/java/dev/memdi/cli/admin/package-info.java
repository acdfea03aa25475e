/** Operators' commands, such as {@code memdi status} and {@code memdi drain}. */
@NullMarked
package dev.memdi.cli.admin;

import org.jspecify.annotations.NullMarked;
