/**
 * The dependencies that all actors of a node share, such as its clock. A simulation replaces them.
 */
@NullMarked
package dev.memdi.node.parts;

import org.jspecify.annotations.NullMarked;
