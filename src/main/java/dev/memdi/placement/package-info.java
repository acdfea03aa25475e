/**
 * Moves replicas to where there is free capacity. {@link dev.memdi.placement.Balancer} runs on
 * every node. The one whose node leads the catalog's shard asks the others what they hold, has
 * {@link dev.memdi.placement.core.PlacementPlan} decide, and writes the decision to the catalog.
 * The leaders of the shards carry it out.
 *
 * <pre>
 *   Balancer ── Describe ──► Balancer of each node ── Described ──► Balancer
 *      │                                                              │ PlacementPlan.next
 *      ▼                                                              ▼
 *   node/n4  zone=b memory=…                        shard/3  seats=n1,n2,n4 lead=n4 why=space
 * </pre>
 *
 * <p>{@link dev.memdi.placement.PrimaryMonitor} chooses the node that clients should use, and at
 * which leaders may gather.
 */
@NullMarked
package dev.memdi.placement;

import org.jspecify.annotations.NullMarked;
