/**
 * Redis' RDB format, for files and for the payloads of {@code DUMP}.
 *
 * <p>A key is a series of {@link dev.memdi.rdb.Piece}s, so that it may have any size. {@link
 * dev.memdi.rdb.RdbReader} passes them to a listener, and {@link dev.memdi.rdb.RdbWriter} takes
 * them. {@link dev.memdi.rdb.PieceCommands} turns them into commands.
 *
 * <p>{@code RESTORE} runs the reader on each replica, also when a log is replayed. So a change of
 * what the reader accepts needs a feature level.
 */
@NullMarked
package dev.memdi.rdb;

import org.jspecify.annotations.NullMarked;
