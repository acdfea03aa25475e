/**
 * Redis commands as functions of their {@link dev.memdi.command.Arguments} and of {@link
 * dev.memdi.command.Keys}. Each type has a package below this one.
 *
 * <p>Every replica runs a command that writes. So a command is deterministic: it has no clock, no
 * hash order and no floating-point function of {@code Math}. A change of what it writes needs a new
 * feature level in {@link dev.memdi.api.CommandCall}, since old logs are replayed.
 */
@NullMarked
package dev.memdi.command;

import org.jspecify.annotations.NullMarked;
