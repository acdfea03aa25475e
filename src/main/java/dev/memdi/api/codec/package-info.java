/**
 * Compact binary encoding of operations, results and status, written by hand and without libraries.
 * An edge encodes a write once. The same bytes then go to every replica's log and journal.
 *
 * <p>Numbers are varints (LEB128), signed ones with zigzag. The length of a byte string or text
 * precedes it.
 *
 * <pre>
 *   BurstEncoder  --(Burst)-->  log, network, disk  --(Burst)-->  BurstDecoder --> LoggedCommand
 *        |                                                             |
 *        +-- OperationCodec, OutcomeCodec, ChangesCodec, StatusCodec --+
 *                          ByteWriter, ByteReader
 * </pre>
 *
 * <p>A {@link dev.memdi.api.Burst}, which is stored on disk, and a {@link
 * dev.memdi.api.codec.CopyStream} have a format version of their own. For all other values, the
 * enclosing message or file has the version. Malformed bytes cause a {@link
 * dev.memdi.api.codec.MalformedBytesException}.
 */
@Internal
@NullMarked
package dev.memdi.api.codec;

import dev.memdi.api.Internal;
import org.jspecify.annotations.NullMarked;
