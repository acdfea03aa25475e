/**
 * Keeps the router of a keyspace valid while the keyspace is resharded, dropped or created again.
 *
 * <pre>
 *   CreatedRouter ─► KeyspaceRouter ─► GenerationSwitch ─► GenerationRouter ─► ShardRouter
 *   only if it can                     chooses, queues     one for each
 *   be dropped                         during a switch     generation
 * </pre>
 */
@NullMarked
package dev.memdi.routing.generation;

import org.jspecify.annotations.NullMarked;
