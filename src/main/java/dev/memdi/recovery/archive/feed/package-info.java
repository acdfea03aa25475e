/**
 * What a node gives to an archiver: committed entries, restore points, and bases. The archiver and
 * the node share these formats. The node keeps no state between two requests.
 */
@NullMarked
package dev.memdi.recovery.archive.feed;

import org.jspecify.annotations.NullMarked;
