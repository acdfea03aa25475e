/**
 * The storage engines of a node. {@link dev.memdi.node.engine.NodeEngines} gives each replica its
 * stores, and {@code EngineLoader} creates an engine from its name.
 */
@NullMarked
package dev.memdi.node.engine;

import org.jspecify.annotations.NullMarked;
