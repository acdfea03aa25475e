/**
 * Adapters for Pekko applications. They use only the public Java API, and work with the node of
 * their actor system or with a separate cluster.
 *
 * <ul>
 *   <li>{@link dev.memdi.pekko.MemdiNode} starts a node by configuration.
 *   <li>{@link dev.memdi.pekko.MemdiJournal}, {@link dev.memdi.pekko.MemdiSnapshotStore}, {@link
 *       dev.memdi.pekko.MemdiDurableStateStore} and {@link dev.memdi.pekko.MemdiReadJournal} are
 *       plugins of Pekko Persistence. {@code EventLog} has the journal's rules.
 *   <li>{@link dev.memdi.pekko.MemdiEntities} erases and imports entities, and {@link
 *       dev.memdi.pekko.MemdiProjection} stores the offsets of Pekko Projections.
 *   <li>{@link dev.memdi.pekko.MemdiLease}, {@link dev.memdi.pekko.MemdiSources}, {@link
 *       dev.memdi.pekko.MemdiRoutes} and {@link dev.memdi.pekko.MemdiReadinessCheck} serve Pekko
 *       Coordination, Streams, HTTP and Management.
 * </ul>
 *
 * <p>The artifact memdi-pekko has all that needs no node. So these classes must compile for Java 21
 * and Pekko 1.1.
 */
@NullMarked
package dev.memdi.pekko;

import org.jspecify.annotations.NullMarked;
