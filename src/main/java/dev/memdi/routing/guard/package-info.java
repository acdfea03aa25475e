/**
 * Checks the sizes of keys and values and the user's permissions before a request reaches its
 * router, and audits writes.
 */
@NullMarked
package dev.memdi.routing.guard;

import org.jspecify.annotations.NullMarked;
