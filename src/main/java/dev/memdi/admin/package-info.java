/**
 * Operators' commands and the health of a cluster: one {@code Administrator} on each node asks the
 * others.
 */
@NullMarked
package dev.memdi.admin;

import org.jspecify.annotations.NullMarked;
