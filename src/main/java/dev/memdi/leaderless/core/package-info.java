/**
 * The CRDT of a partition, and its merge. Plain values and functions on them: no actor, wall clock,
 * random number, logger, thread or I/O.
 *
 * <pre>
 *   version vector   the dots that a replica has merged, by writer    b41:1-812 c9f:1-77,79-90
 *   table            key → its versions, each with its dot, stamp, deadline and value
 *                    an element of a collection has a row of its own: see TableKeys
 *   recent writes    dot → its key, for writes that some replica may lack
 * </pre>
 *
 * A <i>dot</i> is the ID of a write. A <i>writer</i> is one incarnation of a replica. A key's
 * <i>open context</i> is the part of its causal context that the version vector lacks. Each
 * decision that safety depends on is one method of {@link
 * dev.memdi.leaderless.core.LeaderlessRules}.
 *
 * <p>The method is that of "Concise Server-Wide Causality Management for Eventually Consistent Data
 * Stores" (DAIS 2015), with one version vector for each partition.
 */
@NullMarked
package dev.memdi.leaderless.core;

import org.jspecify.annotations.NullMarked;
