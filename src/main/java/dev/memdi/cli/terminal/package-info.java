/** Input and output of commands: tables, progress, confirmations and safe text. */
@NullMarked
package dev.memdi.cli.terminal;

import org.jspecify.annotations.NullMarked;
