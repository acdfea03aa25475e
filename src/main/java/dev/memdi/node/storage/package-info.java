/**
 * A node's data directory: claims it, checks it against the settings, and keeps its small files.
 */
@NullMarked
package dev.memdi.node.storage;

import org.jspecify.annotations.NullMarked;
