/**
 * Checks the sizes of keys and values and the user's rights before a request reaches its router,
 * and audits writes.
 */
@NullMarked
package dev.memdi.routing.guard;

import org.jspecify.annotations.NullMarked;
