/** Erases deleted and overwritten values from the files of all nodes. */
@NullMarked
package dev.memdi.node.erasure;

import org.jspecify.annotations.NullMarked;
