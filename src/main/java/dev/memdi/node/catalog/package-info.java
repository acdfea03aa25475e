/** Runs this node's replica of the catalog, and the actors that follow or change the catalog. */
@NullMarked
package dev.memdi.node.catalog;

import org.jspecify.annotations.NullMarked;
