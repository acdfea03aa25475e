/**
 * Executes commands on the store. A command makes a {@link dev.memdi.edge.resp.plan.Plan}: its
 * steps on keys, and how to reply to their outcomes. A {@link
 * dev.memdi.routing.command.CommandBatch} sends the steps of several commands together, and
 * failures become Redis errors.
 */
@NullMarked
package dev.memdi.edge.resp.plan;

import org.jspecify.annotations.NullMarked;
