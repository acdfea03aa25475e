/**
 * The pipeline of {@code FT.AGGREGATE}. {@code AggregatePlan} has the parsed steps, and {@code
 * Aggregation} binds them to an index. Rows stream through its stages, so only groups, the best
 * rows of a sort and the reply take memory.
 */
@NullMarked
package dev.memdi.search.aggregate;

import org.jspecify.annotations.NullMarked;
