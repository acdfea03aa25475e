/**
 * The Redis commands. Each class in the packages below has one group of commands, and declares them
 * with {@link dev.memdi.edge.resp.command.CommandRow}.
 */
@NullMarked
package dev.memdi.edge.resp.command;

import org.jspecify.annotations.NullMarked;
