/**
 * {@code memdi standby}: a client that keeps a cluster at the last point of an archive, and
 * promotes it. Decision 0105 has the design.
 */
@NullMarked
package dev.memdi.cli.standby;

import org.jspecify.annotations.NullMarked;
